#include "app/window/pages/gallery/course_map.h"

#include <algorithm>
#include <cmath>

#include "app/library/progress.h"
#include "app/window/pages/gallery/gallery.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/guide/course.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr float kLane = 118, kTall = 42, kApart = 8, kMinWide = 150;

MapLab::State lab_state(const guide::Lab& lab,
                        const std::map<std::string, library::LabProgress>& on_progress) {
  const auto it = on_progress.find(lab.name);
  if (it != on_progress.end()) {
    const auto& progress = it->second;
    if (!lab.steps.empty() && progress.steps_done >= lab.steps.size()) return MapLab::State::done;
    if (progress.skipped) return MapLab::State::skipped;
    if (progress.steps_done > 0 || !progress.answers.empty()) return MapLab::State::begun;
  }
  return MapLab::State::later;
}

bool is_done_or_skipped(const MapLab& lab) {
  return lab.state == MapLab::State::done || lab.state == MapLab::State::skipped;
}

Color color_of(MapLab::State state) {
  switch (state) {
    case MapLab::State::done:
      return theme().good;
    case MapLab::State::next:
    case MapLab::State::begun:
      return theme().accent;
    default:
      return theme().strong_line;
  }
}

void draw_progress_icon(ImDrawList& list, ImVec2 center, const MapLab& lab) {
  if (lab.state == MapLab::State::skipped) {
    list.AddCircle(center, px(7), theme().strong_line, 0, px(1.3f));
    return list.AddLine({center.x - px(3), center.y}, {center.x + px(3), center.y}, theme().muted,
                        px(1.5f));
  }
  const bool done = lab.state == MapLab::State::done, begun = lab.state == MapLab::State::begun;
  draw_status_icon(list, center,
                   done    ? StatusIcon::check
                   : begun ? StatusIcon::filling
                           : StatusIcon::open,
                   0.5);
}

struct MapCell {
  ImVec2 least, greatest;
  ImVec2 left() const { return {least.x, (least.y + greatest.y) / 2}; }
  ImVec2 right() const { return {greatest.x, (least.y + greatest.y) / 2}; }
};

// Computes positions relative to the top left corner.
std::vector<MapCell> lay_out_cells(const LabMap& map, ImVec2 at, float width,
                                   std::vector<float>& lanes) {
  const float apart = px(kApart), tall = px(kTall), gutter = px(22);
  const float columns = static_cast<float>(map.columns);
  const float wide = std::floor((width - px(kLane) - gutter * (columns - 1)) / columns);
  float y = at.y;
  for (const std::size_t rows : map.rows) {
    lanes.push_back(y);
    y += static_cast<float>(rows) * (tall + apart) + px(16);
  }
  lanes.push_back(y);
  std::vector<MapCell> cells;
  for (const auto& lab : map.labs) {
    const float x = at.x + px(kLane) + static_cast<float>(lab.column) * (wide + gutter);
    const float top = lanes[lab.lane] + static_cast<float>(lab.row) * (tall + apart);
    cells.push_back({{x, top}, {x + wide, top + tall}});
  }
  return cells;
}

void draw_prerequisite_edge(ImDrawList& list, const MapCell& from, const MapCell& to, Color color) {
  const ImVec2 a = from.right(), b = to.left();
  const float bend = std::max(px(14), std::abs(b.x - a.x) / 2);
  list.AddBezierCubic(a, {a.x + bend, a.y}, {b.x - bend, b.y}, b, color, px(1.6f));
}

void draw_lab(ImDrawList& list, const MapLab& lab, const MapCell& cell, bool faint, bool hovered) {
  const Theme& t = theme();
  const float part = faint ? 0.4f : 1;
  list.AddRectFilled(cell.least, cell.greatest, hovered ? t.raised : t.sunken, px(7));
  const bool strong = lab.state == MapLab::State::next || hovered;
  list.AddRect(cell.least, cell.greatest, faded(strong ? color_of(lab.state) : t.line, part), px(7),
               0, strong ? px(1.3f) : 1);
  const float left = cell.least.x + px(30), room = cell.greatest.x - left - px(8);
  if (!faint)
    draw_progress_icon(list, {cell.least.x + px(16), (cell.least.y + cell.greatest.y) / 2}, lab);
  const std::string title = ellipsize_to_width(lab.title, room, ui().fonts.body);
  draw_text(list, {left, cell.least.y + px(4)}, title, faint ? t.faint : t.text, ui().fonts.body);
  std::string note = lab.note;
  if (lab.wrong > 0) note = strings::format_count(lab.wrong, "answer") + " to review";
  draw_text(list, {left, cell.least.y + px(23)}, ellipsize_to_width(note, room, ui().fonts.small),
            lab.wrong > 0 && !faint ? t.warn : t.faint, ui().fonts.small);
}

std::string lab_tooltip(const LabMap& map, const MapLab& lab) {
  std::string tip = lab.title + "\n" + lab.summary + "\n" + lab.note;
  for (std::size_t i = 0; i < lab.builds_on.size(); ++i)
    tip += (i == 0 ? "\nBuilds on: " : ", ") + map.labs[lab.builds_on[i]].title;
  return tip + (lab.state == MapLab::State::skipped ? "\nRight-click: I want to do this lab"
                                                    : "\nRight-click: I know this already");
}

bool lab_matches_search(const MapLab& lab, const std::string& search) {
  const std::string haystack = strings::to_lower(lab.title + " " + lab.summary + " " + lab.name);
  return haystack.find(strings::to_lower(search)) != std::string::npos;
}

}  // namespace

std::vector<bool> LabMap::related_labs(std::size_t lab) const {
  std::vector<bool> related(labs.size());
  const auto follow = [&](auto&& next) {
    std::vector<std::size_t> open{lab};
    while (!open.empty()) {
      const std::size_t current = open.back();
      open.pop_back();
      related[current] = true;
      for (std::size_t i = 0; i < labs.size(); ++i)
        if (!related[i] && next(current, i)) open.push_back(i);
    }
  };
  const auto builds = [&](std::size_t item, std::size_t on) {
    return std::find(labs[item].builds_on.begin(), labs[item].builds_on.end(), on) !=
           labs[item].builds_on.end();
  };
  follow([&](std::size_t item, std::size_t i) { return builds(item, i); });
  const std::vector<bool> before = std::exchange(related, std::vector<bool>(labs.size()));
  follow([&](std::size_t item, std::size_t i) { return builds(i, item); });
  for (std::size_t i = 0; i < labs.size(); ++i) related[i] = related[i] || before[i];
  return related;
}

LabMap course_map(const std::vector<guide::Lab>& labs,
                  const std::map<std::string, library::LabProgress>& progress) {
  LabMap map;
  const auto depths = guide::prerequisite_depths(labs);
  std::map<std::pair<std::size_t, std::size_t>, std::size_t> used;  // (lane, column) -> rows
  for (std::size_t i = 0; i < labs.size(); ++i) {
    const guide::Lab& lab = labs[i];
    MapLab& map_lab = map.labs.emplace_back();
    map_lab.name = lab.name;
    map_lab.title = lab.title;
    map_lab.summary = lab.summary;
    map_lab.note = duration_and_level_text(lab);
    const auto lane = std::find(map.lanes.begin(), map.lanes.end(), lab.family);
    map_lab.lane = static_cast<std::size_t>(lane - map.lanes.begin());
    if (lane == map.lanes.end()) {
      map.lanes.push_back(lab.family);
      map.rows.push_back(0);
    }
    map_lab.column = depths[i];
    map_lab.row = used[{map_lab.lane, map_lab.column}]++;
    map.rows[map_lab.lane] = std::max(map.rows[map_lab.lane], map_lab.row + 1);
    map.columns = std::max(map.columns, map_lab.column + 1);
    map_lab.state = lab_state(lab, progress);
    if (const auto it = progress.find(lab.name); it != progress.end()) {
      map_lab.wrong = library::wrong_answers(lab, it->second).size();
      if (map_lab.state == MapLab::State::begun) map_lab.step = it->second.steps_done;
    }
    for (std::size_t other = 0; other < labs.size(); ++other)
      if (std::find(lab.builds_on.begin(), lab.builds_on.end(), labs[other].name) !=
          lab.builds_on.end())
        map_lab.builds_on.push_back(other);
  }
  for (auto& lab : map.labs)
    if (lab.state == MapLab::State::later &&
        std::all_of(lab.builds_on.begin(), lab.builds_on.end(),
                    [&](std::size_t i) { return is_done_or_skipped(map.labs[i]); }))
      lab.state = MapLab::State::next;
  return map;
}

void draw_map(const LabMap& map, const std::string& search, ActionQueue& actions) {
  const float width = std::max(ImGui::GetContentRegionAvail().x - px(6),
                               px(kLane) + px(kMinWide) * static_cast<float>(map.columns));
  const ImVec2 at = ImGui::GetCursorScreenPos();
  std::vector<float> lanes;
  const std::vector<MapCell> cells = lay_out_cells(map, at, width, lanes);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  std::optional<std::size_t> hovered;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    ImGui::SetCursorScreenPos(cells[i].least);
    ImGui::PushID(static_cast<int>(i));
    const bool pressed = invisible_button(
        "lab", {cells[i].greatest.x - cells[i].least.x, cells[i].greatest.y - cells[i].least.y},
        ImGuiButtonFlags_MouseButtonLeft | ImGuiButtonFlags_MouseButtonRight);
    ImGui::PopID();
    const MapLab& lab = map.labs[i];
    if (ImGui::IsItemHovered()) {
      hovered = i;
      ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
    }
    if (pressed && ImGui::IsMouseReleased(1))
      actions.enqueue(SkipLab{lab.name, lab.state != MapLab::State::skipped});
    else if (pressed) actions.enqueue(OpenLab{lab.name, {}, false, {}, lab.step});
    add_test_probe("map:" + lab.name, cells[i].least, cells[i].greatest);
    tooltip(lab_tooltip(map, lab));
  }
  const std::vector<bool> near =
      hovered ? map.related_labs(*hovered) : std::vector<bool>(map.labs.size(), true);
  for (std::size_t i = 0; i < map.lanes.size(); ++i) {
    if (i > 0)
      list.AddLine({at.x, lanes[i] - px(12)}, {at.x + width, lanes[i] - px(12)},
                   faded(theme().line, 0.6f));
    draw_text(list, {at.x, lanes[i] + px(12)}, ellipsize_to_width(map.lanes[i], px(kLane - 8)),
              theme().muted, ui().fonts.strong);
  }
  for (std::size_t i = 0; i < cells.size(); ++i)
    for (const std::size_t before : map.labs[i].builds_on)
      draw_prerequisite_edge(list, cells[before], cells[i],
                             hovered && near[i] && near[before]
                                 ? theme().accent
                                 : faded(theme().strong_line, hovered ? 0.15f : 0.5f));
  for (std::size_t i = 0; i < cells.size(); ++i)
    draw_lab(list, map.labs[i], cells[i], !near[i] || !lab_matches_search(map.labs[i], search),
             hovered == i);
  ImGui::SetCursorScreenPos(at);
  ImGui::Dummy({width, lanes.back() - at.y});
}

}  // namespace window
