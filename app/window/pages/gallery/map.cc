#include "app/window/pages/gallery/map.h"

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

constexpr float kLane = 118, kTall = 42, kApart = 8, kLeastWide = 150;

MapLab::State state_of(const guide::Lab& lab, const std::map<std::string, library::LabProgress>& all) {
  const auto known = all.find(lab.name);
  if (known != all.end()) {
    const auto& progress = known->second;
    if (!lab.steps.empty() && progress.steps_done >= lab.steps.size()) return MapLab::State::done;
    if (progress.skipped) return MapLab::State::skipped;
    if (progress.steps_done > 0 || !progress.answers.empty()) return MapLab::State::begun;
  }
  return MapLab::State::later;
}

bool is_known(const MapLab& lab) { return lab.state == MapLab::State::done || lab.state == MapLab::State::skipped; }

Colour colour_of(MapLab::State state) {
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

void draw_state(ImDrawList& list, ImVec2 centre, const MapLab& lab) {
  if (lab.state == MapLab::State::skipped) {
    list.AddCircle(centre, px(7), theme().strong_line, 0, px(1.3f));
    return list.AddLine({centre.x - px(3), centre.y}, {centre.x + px(3), centre.y}, theme().muted, px(1.5f));
  }
  const bool done = lab.state == MapLab::State::done, begun = lab.state == MapLab::State::begun;
  draw_sign(list, centre, done ? StateSign::check : begun ? StateSign::filling : StateSign::open, 0.5);
}

struct MapCell {
  ImVec2 least, greatest;
  ImVec2 left() const { return {least.x, (least.y + greatest.y) / 2}; }
  ImVec2 right() const { return {greatest.x, (least.y + greatest.y) / 2}; }
};

// Computes positions relative to the top left corner.
std::vector<MapCell> cells_of(const LabMap& map, ImVec2 at, float width, std::vector<float>& lanes) {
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

void draw_way(ImDrawList& list, const MapCell& from, const MapCell& to, Colour colour) {
  const ImVec2 a = from.right(), b = to.left();
  const float bend = std::max(px(14), std::abs(b.x - a.x) / 2);
  list.AddBezierCubic(a, {a.x + bend, a.y}, {b.x - bend, b.y}, b, colour, px(1.6f));
}

void draw_lab(ImDrawList& list, const MapLab& lab, const MapCell& cell, bool faint, bool hovered) {
  const Theme& t = theme();
  const float part = faint ? 0.4f : 1;
  list.AddRectFilled(cell.least, cell.greatest, hovered ? t.raised : t.sunken, px(7));
  const bool strong = lab.state == MapLab::State::next || hovered;
  list.AddRect(cell.least, cell.greatest, faded(strong ? colour_of(lab.state) : t.line, part), px(7), 0, strong ? px(1.3f) : 1);
  const float left = cell.least.x + px(30), room = cell.greatest.x - left - px(8);
  if (!faint) draw_state(list, {cell.least.x + px(16), (cell.least.y + cell.greatest.y) / 2}, lab);
  const std::string title = shortened(lab.title, room, look().fonts.body);
  draw_text(list, {left, cell.least.y + px(4)}, title, faint ? t.faint : t.text, look().fonts.body);
  std::string note = lab.note;
  if (lab.wrong > 0) note = strings::format_count(lab.wrong, "answer") + " to review";
  draw_text(list, {left, cell.least.y + px(23)}, shortened(note, room, look().fonts.small),
            lab.wrong > 0 && !faint ? t.warn : t.faint, look().fonts.small);
}

std::string tip_of(const LabMap& map, const MapLab& lab) {
  std::string tip = lab.title + "\n" + lab.summary + "\n" + lab.note;
  for (std::size_t i = 0; i < lab.builds_on.size(); ++i)
    tip += (i == 0 ? "\nBuilds on: " : ", ") + map.labs[lab.builds_on[i]].title;
  return tip +
         (lab.state == MapLab::State::skipped ? "\nRight-click: I want to do this lab" : "\nRight-click: I know this already");
}

bool holds_words(const MapLab& lab, const std::string& search) {
  const std::string all = strings::to_lower(lab.title + " " + lab.summary + " " + lab.name);
  return all.find(strings::to_lower(search)) != std::string::npos;
}

}  // namespace

std::vector<bool> LabMap::related(std::size_t lab) const {
  std::vector<bool> all(labs.size());
  const auto follow = [&](auto&& next) {
    std::vector<std::size_t> open{lab};
    while (!open.empty()) {
      const std::size_t one = open.back();
      open.pop_back();
      all[one] = true;
      for (std::size_t i = 0; i < labs.size(); ++i)
        if (!all[i] && next(one, i)) open.push_back(i);
    }
  };
  const auto builds = [&](std::size_t one, std::size_t on) {
    return std::find(labs[one].builds_on.begin(), labs[one].builds_on.end(), on) != labs[one].builds_on.end();
  };
  follow([&](std::size_t one, std::size_t i) { return builds(one, i); });
  const std::vector<bool> before = std::exchange(all, std::vector<bool>(labs.size()));
  follow([&](std::size_t one, std::size_t i) { return builds(i, one); });
  for (std::size_t i = 0; i < labs.size(); ++i) all[i] = all[i] || before[i];
  return all;
}

LabMap course_map(const std::vector<guide::Lab>& labs, const std::map<std::string, library::LabProgress>& progress) {
  LabMap map;
  const auto depths = guide::depths_of(labs);
  std::map<std::pair<std::size_t, std::size_t>, std::size_t> used;  // (lane, column) -> rows
  for (std::size_t i = 0; i < labs.size(); ++i) {
    const guide::Lab& lab = labs[i];
    MapLab& one = map.labs.emplace_back();
    one.name = lab.name, one.title = lab.title, one.summary = lab.summary;
    one.note = lab_note(lab);
    const auto lane = std::find(map.lanes.begin(), map.lanes.end(), lab.family);
    one.lane = static_cast<std::size_t>(lane - map.lanes.begin());
    if (lane == map.lanes.end()) map.lanes.push_back(lab.family), map.rows.push_back(0);
    one.column = depths[i];
    one.row = used[{one.lane, one.column}]++;
    map.rows[one.lane] = std::max(map.rows[one.lane], one.row + 1);
    map.columns = std::max(map.columns, one.column + 1);
    one.state = state_of(lab, progress);
    if (const auto known = progress.find(lab.name); known != progress.end()) {
      one.wrong = library::wrong_answers(lab, known->second).size();
      if (one.state == MapLab::State::begun) one.step = known->second.steps_done;
    }
    for (std::size_t other = 0; other < labs.size(); ++other)
      if (std::find(lab.builds_on.begin(), lab.builds_on.end(), labs[other].name) != lab.builds_on.end())
        one.builds_on.push_back(other);
  }
  for (auto& lab : map.labs)
    if (lab.state == MapLab::State::later &&
        std::all_of(lab.builds_on.begin(), lab.builds_on.end(), [&](std::size_t i) { return is_known(map.labs[i]); }))
      lab.state = MapLab::State::next;
  return map;
}

void draw_map(const LabMap& map, const std::string& search, ActionQueue& actions) {
  const float width =
      std::max(ImGui::GetContentRegionAvail().x - px(6), px(kLane) + px(kLeastWide) * static_cast<float>(map.columns));
  const ImVec2 at = ImGui::GetCursorScreenPos();
  std::vector<float> lanes;
  const std::vector<MapCell> cells = cells_of(map, at, width, lanes);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  std::optional<std::size_t> hovered;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    ImGui::SetCursorScreenPos(cells[i].least);
    ImGui::PushID(static_cast<int>(i));
    const bool pressed = hit_area("lab", {cells[i].greatest.x - cells[i].least.x, cells[i].greatest.y - cells[i].least.y},
                                  ImGuiButtonFlags_MouseButtonLeft | ImGuiButtonFlags_MouseButtonRight);
    ImGui::PopID();
    const MapLab& lab = map.labs[i];
    if (ImGui::IsItemHovered()) hovered = i, ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
    if (pressed && ImGui::IsMouseReleased(1)) actions.want(SkipLab{lab.name, lab.state != MapLab::State::skipped});
    else if (pressed) actions.want(OpenLab{lab.name, {}, false, {}, lab.step});
    probe("map:" + lab.name, cells[i].least, cells[i].greatest);
    tooltip(tip_of(map, lab));
  }
  const std::vector<bool> near = hovered ? map.related(*hovered) : std::vector<bool>(map.labs.size(), true);
  for (std::size_t i = 0; i < map.lanes.size(); ++i) {
    if (i > 0) list.AddLine({at.x, lanes[i] - px(12)}, {at.x + width, lanes[i] - px(12)}, faded(theme().line, 0.6f));
    draw_text(list, {at.x, lanes[i] + px(12)}, shortened(map.lanes[i], px(kLane - 8)), theme().muted, look().fonts.strong);
  }
  for (std::size_t i = 0; i < cells.size(); ++i)
    for (const std::size_t before : map.labs[i].builds_on)
      draw_way(list, cells[before], cells[i],
               hovered && near[i] && near[before] ? theme().accent : faded(theme().strong_line, hovered ? 0.15f : 0.5f));
  for (std::size_t i = 0; i < cells.size(); ++i)
    draw_lab(list, map.labs[i], cells[i], !near[i] || !holds_words(map.labs[i], search), hovered == i);
  ImGui::SetCursorScreenPos(at);
  ImGui::Dummy({width, lanes.back() - at.y});
}

}  // namespace window
