// One plot: its title, its lines or role strips, and a legend with the values at a given time.
#include <algorithm>
#include <cmath>

#include "app/window/panels/plots/plots.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kTitle = 24, kLines = 66, kEntry = 17, kBelow = 6, kRow = 15, kRowGap = 3;

bool has(const std::vector<std::string>& list, const std::string& word) {
  return std::find(list.begin(), list.end(), word) != list.end();
}

}  // namespace

void Plots::draw_plot(Frame& frame, std::size_t i) {
  One& one = plots[i];
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float top = std::floor(at.y);
  one.whole = {region_least().x, top, region_greatest().x, top};
  const MetricInfo* const info = one.spec.what == PlotSpec::What::metric ? find_metric(metrics_, one.spec.name) : nullptr;
  if (info != nullptr && veiled.contains(info->name)) draw_veiled(frame, i);
  else if (one.spec.what == PlotSpec::What::roles || (info != nullptr && !info->states.empty())) draw_strips(frame, i, top, info);
  else
    draw_metric(frame, i,
                {frame.area.left, top + px(kTitle), frame.area.right,
                 top + px(kTitle) + std::floor(px(kLines) * static_cast<float>(one.spec.tall))});
  one.height = one.whole.bottom - top;
}

void Plots::draw_title(Frame& frame, std::size_t i, const std::string& title, const std::string& unit, const std::string& tip) {
  const One& one = plots[i];
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float y = one.whole.top + px(5), side = ImGui::GetFrameHeight();
  const float right = frame.area.right, left = one.whole.left + px(18);
  const float unit_width = text_size(unit, look().fonts.small).x,
              lower = look().fonts.strong->FontSize - look().fonts.small->FontSize;
  const bool unit_fits = right - side - unit_width > left + px(80);
  ImGui::SetCursorScreenPos({left, y});
  const float room = right - side - px(6) - left - (unit_fits ? unit_width + px(8) : 0);
  fitted(title, std::max(px(20), room), theme().text, look().fonts.strong);
  probe("plot:" + title, {one.whole.left, one.whole.top}, {one.whole.right, one.whole.top + px(kTitle)});
  if (!tip.empty()) tooltip(tip);
  if (unit_fits)
    draw_text(list, {right - side - px(2), y + std::round(lower * 0.75f)}, unit, theme().faint, look().fonts.small, 1);
  ImGui::SetCursorScreenPos({right - side + px(6), y - px(5)});
  if (icon_button(Icon::more, "more " + title, {}, "Log scale, CSV, picture, size, remove\u2026"))
    open_menu_ = true, menu_plot_ = i, menu_at_ = frame.view.at;
}

// As high as a plot without its legend, so that little moves when it appears.
void Plots::draw_veiled(Frame& frame, std::size_t i) {
  One& one = plots[i];
  const std::string title = title_of(one.spec, metrics_);
  one.area = {}, one.folded = {};
  draw_title(frame, i, title, "", "");
  const ImVec2 least{one.whole.left + px(18), one.whole.top + px(kTitle)}, greatest{frame.area.right, least.y + px(kLines)};
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(least, greatest, theme().sunken, px(6));
  draw_text(list, {(least.x + greatest.x) / 2, (least.y + greatest.y - look().fonts.small->FontSize) / 2},
            "Shown after your prediction", theme().muted, look().fonts.small, 0.5f);
  probe("veiled:" + one.spec.name, least, greatest);
  one.whole.bottom = greatest.y + px(12);
}

void Plots::draw_metric(Frame& frame, std::size_t i, const Area& area) {
  One& one = plots[i];
  ImDrawList& list = *ImGui::GetWindowDrawList();
  one.area = area;
  one.folded =
      plot_data(one.spec, metrics_, frame.sources, frame.time.shown, area.right - area.left, px(4.5f), one.hidden, columns_);
  const PlotData& folded = one.folded;
  const MetricInfo* const info = find_metric(metrics_, one.spec.name);
  std::string unit = folded.unit;
  if (one.spec.log) unit += unit.empty() ? "log" : " \u00b7 log";
  if (info != nullptr && info->kind == core::Metric::Kind::timing && !one.spec.samples) unit += " \u00b7 p50 p99";
  std::string tip = one.spec.name + (folded.help.empty() ? "" : "\n" + folded.help);
  if (folded.piece > core::Duration{}) tip += "\nEach value covers " + strings::format_duration(folded.piece) + ".";
  draw_title(frame, i, folded.title, unit, tip);
  handle_input(frame, "area", area, i);
  probe("area:" + folded.title, {area.left, area.top}, {area.right, area.bottom});
  DrawListPainter painter(list);
  charts::paint_plot(painter, {.data = folded,
                               .sources = frame.sources,
                               .hidden = one.hidden,
                               .bands = frame.bands,
                               .marks = frame.marks,
                               .time = frame.time,
                               .end = frame.view.end,
                               .area = area,
                               .log = one.spec.log,
                               .hues = hues});
  if (std::isnan(folded.least)) {
    const std::string words = info == nullptr      ? "This run has no metric " + one.spec.name + "."
                              : one.hidden.empty() ? "no samples in this time span"
                                                   : "all lines are hidden";
    draw_text(list, {(area.left + area.right) / 2, (area.top + area.bottom) / 2 - px(7)}, words, theme().faint,
              look().fonts.small, 0.5f);
  }
  draw_legend(frame, one);
}

// Returns true when pressed. Advances `at` to the right or to the next line.
bool Plots::legend_entry(Frame& frame, One& one, const Entry& entry, ImVec2& at) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Fonts& fonts = look().fonts;
  const float swatch = px(14), space = px(6);
  // Values change as the cursor moves, but the entries should stay in place.
  const float value_room =
      entry.value.empty() ? 0
                          : std::max(text_size(entry.value, fonts.small_mono).x, text_size("000.00", fonts.small_mono).x) + space;
  const float most = frame.area.right - frame.area.left;
  const float width = std::min(most, swatch + space + text_size(entry.name, fonts.small).x + value_room + px(10));
  if (at.x + width > frame.area.right + px(10) && at.x > frame.area.left) at = {frame.area.left, at.y + px(kEntry)};
  const bool off = has(one.hidden, entry.key);
  ImGui::SetCursorScreenPos(at);
  const std::string id = "legend " + entry.key;
  ImGui::PushID(id.data(), id.data() + id.size());
  const bool pressed = hit_area("entry", {width - px(4), px(kEntry)});
  ImGui::PopID();
  const bool hovered = ImGui::IsItemHovered();
  const float middle = std::floor(at.y + px(kEntry) / 2);
  const Colour mark = off ? theme().strong_line : entry.colour;
  const float thick = std::max(1.0f, std::round(px(1.6f)));
  const Dash dash = dash_of(entry.source);
  const float on = entry.source == 0 ? swatch : px(dash.on), step = on + px(dash.off);
  for (float x = 0; x < swatch; x += step)
    list.AddRectFilled({at.x + x, middle - thick / 2}, {at.x + std::min(swatch, x + on), middle + thick / 2}, mark);
  DrawListPainter painter(list);
  if (entry.marker != kNoMarker) charts::paint_marker(painter, entry.marker, {at.x + swatch / 2, middle}, px(3), mark);
  const float text_x = at.x + swatch + space, y = middle - fonts.small->FontSize / 2;
  const std::string name = shortened(entry.name, std::max(px(20), width - swatch - space - value_room), fonts.small);
  draw_text(list, {text_x, y}, name, off ? theme().faint : hovered ? theme().text : theme().muted, fonts.small);
  if (off) list.AddRectFilled({text_x, middle}, {text_x + text_size(name, fonts.small).x, middle + 1}, theme().faint);
  if (!entry.value.empty())
    draw_text(list, {text_x + text_size(name, fonts.small).x + space, middle - fonts.small_mono->FontSize / 2}, entry.value,
              off ? theme().faint : theme().text, fonts.small_mono);
  probe("legend:" + one.folded.title + ":" + entry.name, at, {at.x + width - px(4), at.y + px(kEntry)});
  const auto& range = frame.selection.range;
  const std::string when = range ? "from " + strings::format_time(range->first) + " to " + strings::format_time(range->second)
                                 : "at " + strings::format_time(frame.at);
  if (hovered)
    tooltip(entry.name + "  " + entry.value + (one.folded.unit.empty() ? "" : " " + one.folded.unit) + "\n" + when +
            (range ? "" : wall_below(frame.view.run, frame.at)) + "\nClick to hide it, Ctrl-click to show only this.");
  at.x += width;
  return pressed;
}

// The current run's lines, followed by the runs.
std::vector<Plots::Entry> Plots::legend_of(const Frame& frame, const One& one) {
  const PlotData& folded = one.folded;
  const MetricInfo* const info = find_metric(metrics_, one.spec.name);
  const auto& range = frame.selection.range;
  std::vector<Entry> entries;
  for (const PlotLine& line : folded.lines) {
    if (line.source > 0) continue;
    const bool whole_node = line.part < 0 && line.node != core::kNobody;
    Entry entry{line.name, line.name,
                "",        hues.empty() ? charts::line_colour(theme(), line, hues) : theme().muted,
                0,         folded.looks > 1 ? line.look : kNoMarker};
    if (range && info != nullptr && (whole_node || line.part > 0))
      entry.value = range_text(one.spec, *info, frame.sources[0], line.node, line.part, range->first, range->second, columns_);
    else entry.value = value_at(folded, line, frame.sources[0], columns_.name(frame.view.line, one.spec.name), frame.at);
    entries.push_back(std::move(entry));
  }
  for (std::size_t s = hues.empty() ? 1 : 0; s < frame.sources.size(); ++s) {
    const PlotLine* only = nullptr;
    std::size_t count = 0;
    for (const PlotLine& line : folded.lines)
      if (line.source == s) only = &line, ++count;
    if (count == 0) continue;
    // When hues identify nodes, an overlay's lines use the same hues as this run's.
    Entry entry{run_key(frame.sources[s].name),
                frame.sources[s].name,
                "",
                count == 1 || !hues.empty() ? charts::line_colour(theme(), *only, hues) : series_colour(7),
                s,
                kNoMarker};
    if (count == 1 && s > 0)
      entry.value = value_at(folded, *only, frame.sources[s], columns_.name(*frame.sources[s].line, one.spec.name), frame.at);
    entries.push_back(std::move(entry));
  }
  return entries;
}

void Plots::draw_legend(Frame& frame, One& one) {
  ImVec2 at{frame.area.left, one.area.bottom + px(4)};
  std::string pressed;
  std::vector<std::string> names;
  for (const Entry& entry : legend_of(frame, one)) {
    names.push_back(entry.key);
    if (legend_entry(frame, one, entry, at)) pressed = entry.key;
  }
  one.whole.bottom = at.y + px(kEntry) + px(kBelow);
  if (pressed.empty()) return;
  if (ImGui::GetIO().KeyCtrl) {
    const bool alone =
        std::all_of(names.begin(), names.end(), [&](const std::string& n) { return n == pressed || has(one.hidden, n); });
    one.hidden.clear();
    for (const auto& name : names)
      if (!alone && name != pressed) one.hidden.push_back(name);
  } else if (has(one.hidden, pressed)) {
    one.hidden.erase(std::find(one.hidden.begin(), one.hidden.end(), pressed));
  } else {
    one.hidden.push_back(pressed);
  }
}

// `info`: a gauge with states, or null for roles.
void Plots::draw_strips(Frame& frame, std::size_t i, float top, const MetricInfo* info) {
  One& one = plots[i];
  ImDrawList& list = *ImGui::GetWindowDrawList();
  DrawListPainter painter(list);
  const auto fold = [&](const timeline::Timeline& of, const TimeAxis& time, core::Time end) {
    return info != nullptr ? state_rows(of, *info, time, end) : role_rows(of, one.spec.name, time, end);
  };
  const auto rows = fold(frame.view.line, frame.time, frame.view.end);
  one.folded = {};
  // Copying and exporting a gauge use its values.
  if (info != nullptr)
    one.folded = plot_data(one.spec, metrics_, frame.sources, frame.time.shown, frame.area.right - frame.area.left, px(4.5f),
                           one.hidden, columns_);
  one.folded.title = title_of(one.spec, metrics_);
  const float row = std::floor(px(kRow) * static_cast<float>(one.spec.tall)), gap_below = px(kRowGap);
  one.area = {frame.area.left, top + px(kTitle), frame.area.right,
              top + px(kTitle) + static_cast<float>(rows.size()) * (row + gap_below)};
  draw_title(frame, i, one.folded.title, "",
             info != nullptr ? info->help : "Each node's role over time. A stale leader has its own colour.");
  handle_input(frame, "area", one.area, i);
  const bool hovered = ImGui::IsItemHovered();
  probe("area:" + one.folded.title, {one.area.left, one.area.top}, {one.area.right, one.area.bottom});
  const ImVec2 mouse = ImGui::GetIO().MousePos;
  float y = one.area.top;
  std::vector<std::vector<RoleRow>> others;
  for (std::size_t s = 1; s < frame.sources.size(); ++s) {
    TimeAxis own = frame.time;
    own.shown = {frame.time.shown.from - frame.sources[s].shift, frame.time.shown.to - frame.sources[s].shift};
    others.push_back(fold(*frame.sources[s].line, own, frame.sources[s].line->end()));
  }
  for (const RoleRow& line : rows) {
    draw_text(list, {one.whole.left + px(18), y + (row - look().fonts.small->FontSize) / 2}, line.name, theme().muted,
              look().fonts.small);
    const Area strip{one.area.left, y, one.area.right, y + row};
    painter.push_clip(strip);
    const float split = others.empty() ? row : std::floor(row * 0.6f);
    const Area upper{strip.left, y, strip.right, y + split};
    charts::paint_role_strip(painter, line, frame.time, upper, others.empty());
    for (const RoleBar& bar : line.bars)
      if (hovered && charts::role_area(bar, frame.time, upper).holds(mouse)) tooltip(role_text(line, bar));
    for (std::size_t s = 0; s < others.size(); ++s)
      for (const RoleRow& other : others[s]) {
        if (other.name != line.name) continue;
        const float part = (row - split - 1) / static_cast<float>(others.size());
        for (const RoleBar& bar : other.bars) {
          const PlotSource& source = frame.sources[s + 1];
          const core::Time from = std::max(bar.from + source.shift, source.from), to = bar.to + source.shift;
          const Area at{std::max(one.area.left, std::floor(frame.time.x(from))), y + split + 1 + part * static_cast<float>(s),
                        std::min(one.area.right, std::floor(frame.time.x(to))), y + split + 1 + part * static_cast<float>(s + 1)};
          if (at.right <= at.left) continue;
          charts::paint_role(painter, bar, at, false);
          if (hovered && at.holds(mouse)) tooltip(source.name + "\n" + role_text(other, bar));
        }
      }
    charts::paint_mark_lines(painter, frame.view.line, frame.marks, strip);
    painter.pop_clip();
    y += row + gap_below;
  }
  one.whole.bottom = y + px(kBelow) + px(6);
}

}  // namespace window
