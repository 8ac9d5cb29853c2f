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
constexpr float kTimeLabels = 17;  // Below a lesson's plot.

bool list_contains(const std::vector<std::string>& list, const std::string& word) {
  return std::find(list.begin(), list.end(), word) != list.end();
}

}  // namespace

void PlotsPanel::draw_plot(FrameContext& frame, std::size_t i) {
  PlotState& plot_state = plots[i];
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float top = std::floor(at.y);
  plot_state.whole = {region_min().x, top, region_max().x, top};
  const MetricInfo* const info = plot_state.spec.what == PlotSpec::Kind::metric
                                     ? find_metric(metrics_, plot_state.spec.name)
                                     : nullptr;
  const float lines = is_single()
                          ? std::max(px(30), region_max().y - top - px(kTitle) - legend_height_)
                          : px(kLines) * static_cast<float>(plot_state.spec.tall);
  if (info != nullptr && veiled.contains(info->name)) draw_spoiler_placeholder(frame, i);
  else if (plot_state.spec.what == PlotSpec::Kind::roles ||
           (info != nullptr && !info->states.empty()))
    draw_role_strips(frame, i, top, info);
  else
    draw_metric(frame, i,
                {frame.area.left, top + px(kTitle), frame.area.right,
                 top + px(kTitle) + std::floor(lines)});
  plot_state.height = plot_state.whole.bottom - top;
  legend_height_ = std::clamp(plot_state.whole.bottom - plot_state.area.bottom,
                              px(kTimeLabels + kBelow), px(kTimeLabels + 3 * kEntry + kBelow + 4));
  if (is_single() && plot_state.area.bottom > plot_state.area.top)
    draw_lesson_marks(frame, plot_state.area);
}

// The lab's own title, if it has one. A single word of a metric's name, such as "Local", says too
// little, so the metric's description replaces it.
std::string PlotsPanel::written_title(const RunView& view, const PlotSpec& spec,
                                      const std::string& usual) const {
  if (is_single()) return single_title_;
  for (const guide::LabStep& step : view.lab.steps)
    for (const guide::Direction::Item& plot : step.show.plots) {
      const PlotSpec other = charts::plot_spec_of(plot);
      if (other.name == spec.name && other.node == spec.node && other.total == spec.total)
        return plot.words;
    }
  const MetricInfo* const info = find_metric(metrics_, spec.name);
  if (info == nullptr || info->help.empty() || usual.find(' ') != usual.npos) return usual;
  return info->help.substr(0, info->help.size() - (info->help.ends_with('.') ? 1 : 0));
}

void PlotsPanel::draw_title(FrameContext& frame, std::size_t i, const std::string& usual_title,
                            const std::string& unit, const std::string& tip, bool is_value) {
  const std::string title = written_title(frame.view, plots[i].spec, usual_title);
  ImFont* const unit_font = is_value ? ui().fonts.strong : ui().fonts.small;
  const PlotState& plot_state = plots[i];
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float y = plot_state.whole.top + px(is_single() ? 1 : 5),
              side = is_single() ? 0 : ImGui::GetFrameHeight();
  const float right = frame.area.right, left = plot_state.whole.left + px(18);
  const float unit_width = text_size(unit, unit_font).x,
              lower = ui().fonts.strong->FontSize - unit_font->FontSize;
  const bool unit_fits = right - side - unit_width > left + px(80);
  ImGui::SetCursorScreenPos({left, y});
  const float room = right - side - px(6) - left - (unit_fits ? unit_width + px(8) : 0);
  fitted_text(title, std::max(px(20), room), theme().text, ui().fonts.strong);
  add_test_probe("plot:" + title, {plot_state.whole.left, plot_state.whole.top},
                 {plot_state.whole.right, plot_state.whole.top + px(kTitle)});
  if (!tip.empty()) tooltip(tip);
  if (unit_fits)
    draw_text(list, {right - side - px(2), y + std::round(lower * 0.75f)}, unit,
              is_value ? theme().accent : theme().faint, unit_font, 1);
  if (is_single()) return;
  ImGui::SetCursorScreenPos({right - side + px(6), y - px(5)});
  if (icon_button(Icon::more, "more " + usual_title, {},
                  "Log scale, CSV, picture, size, remove\u2026")) {
    open_menu_ = true;
    menu_plot_ = i;
    menu_at_ = frame.view.at;
  }
}

// As high as a plot without its legend, so that little moves when it appears.
void PlotsPanel::draw_spoiler_placeholder(FrameContext& frame, std::size_t i) {
  PlotState& plot_state = plots[i];
  const std::string title = title_of(plot_state.spec, metrics_);
  plot_state.area = {};
  plot_state.folded = {};
  draw_title(frame, i, title, "", "");
  const ImVec2 least{plot_state.whole.left + px(18), plot_state.whole.top + px(kTitle)},
      greatest{frame.area.right, is_single() ? region_max().y - px(12) : least.y + px(kLines)};
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(least, greatest, theme().sunken, px(6));
  draw_text(list,
            {(least.x + greatest.x) / 2, (least.y + greatest.y - ui().fonts.small->FontSize) / 2},
            "Shown after your prediction", theme().muted, ui().fonts.small, 0.5f);
  add_test_probe("veiled:" + plot_state.spec.name, least, greatest);
  plot_state.whole.bottom = greatest.y + px(12);
}

void PlotsPanel::draw_metric(FrameContext& frame, std::size_t i, const Area& area) {
  PlotState& plot_state = plots[i];
  ImDrawList& list = *ImGui::GetWindowDrawList();
  plot_state.area = area;
  plot_state.folded =
      plot_data(plot_state.spec, metrics_, frame.sources, frame.time.shown, area.right - area.left,
                px(is_single() ? 10 : 4.5f), plot_state.hidden, columns_);
  if (is_single()) simplify_for_lesson(plot_state.folded);
  const PlotData& folded = plot_state.folded;
  const MetricInfo* const info = find_metric(metrics_, plot_state.spec.name);
  std::string unit = folded.unit;
  if (plot_state.spec.log) unit += unit.empty() ? "log" : " \u00b7 log";
  if (info != nullptr && info->kind == core::Metric::Kind::timing && !plot_state.spec.samples &&
      !is_single())
    unit += " \u00b7 p50 p99";
  std::string tip = plot_state.spec.name + (folded.help.empty() ? "" : "\n" + folded.help);
  if (folded.piece > core::Duration{})
    tip += "\nEach value covers " + strings::format_duration(folded.piece) + ".";
  // In the list, a plot with nothing in this time span shrinks to its title.
  if (std::isnan(folded.least) && !by_hand_ && plot_state.hidden.empty() && drag_ == Drag::none) {
    draw_title(frame, i, folded.title, "not measured in this span", tip);
    plot_state.area = {};
    plot_state.whole.bottom = area.top + px(kBelow);
    return;
  }
  const std::string value = is_single() ? headline_value(frame, plot_state) : "";
  draw_title(frame, i, folded.title, value.empty() ? unit : value, tip, !value.empty());
  handle_input(frame, "area", area, i);
  add_test_probe("area:" + folded.title, {area.left, area.top}, {area.right, area.bottom});
  DrawListPainter painter(list);
  charts::paint_plot(painter, {.data = folded,
                               .sources = frame.sources,
                               .hidden = plot_state.hidden,
                               .bands = frame.bands,
                               .marks = frame.marks,
                               .time = frame.time,
                               .end = frame.view.end,
                               .area = area,
                               .log = plot_state.spec.log,
                               .hues = hues,
                               .shade_below = is_single()});
  if (std::isnan(folded.least)) {
    add_test_probe("empty plot:" + plot_state.spec.name, {area.left, area.top},
                   {area.right, area.bottom});
    const std::string text = info == nullptr
                                 ? "This run has no metric " + plot_state.spec.name + "."
                             : plot_state.hidden.empty() ? "no samples in this time span"
                                                         : "all lines are hidden";
    draw_text(list, {(area.left + area.right) / 2, (area.top + area.bottom) / 2 - px(7)}, text,
              theme().faint, ui().fonts.small, 0.5f);
  }
  if (value.empty()) draw_legend(frame, plot_state);
  else plot_state.whole.bottom = area.bottom + px(kTimeLabels + kBelow);
}

// Returns true when pressed. Advances `at` to the right or to the next line.
bool PlotsPanel::draw_legend_item(FrameContext& frame, PlotState& plot_state,
                                  const LegendItem& entry, ImVec2& at) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Fonts& fonts = ui().fonts;
  const float swatch = px(14), space = px(6);
  // Values change as the cursor moves, but the entries should stay in place.
  const float value_room =
      entry.value.empty()
          ? 0
          : std::max(text_size(entry.value, fonts.small_mono).x,
                     text_size(is_single() ? "000" : "000.00", fonts.small_mono).x) +
                space;
  const float most = frame.area.right - frame.area.left;
  const float width =
      std::min(most, swatch + space + text_size(entry.name, fonts.small).x + value_room + px(10));
  if (at.x + width > frame.area.right + px(10) && at.x > frame.area.left)
    at = {frame.area.left, at.y + px(kEntry)};
  const bool off = list_contains(plot_state.hidden, entry.key);
  ImGui::SetCursorScreenPos(at);
  const std::string id = "legend " + entry.key;
  ImGui::PushID(id.data(), id.data() + id.size());
  const bool pressed = invisible_button("entry", {width - px(4), px(kEntry)});
  ImGui::PopID();
  const bool hovered = ImGui::IsItemHovered();
  const float middle = std::floor(at.y + px(kEntry) / 2);
  const Color mark = off ? theme().strong_line : entry.color;
  const float thick = std::max(1.0f, std::round(px(1.6f)));
  const DashPattern dash = dash_for_run(entry.source);
  const float on = entry.source == 0 ? swatch : px(dash.on), step = on + px(dash.off);
  for (float x = 0; x < swatch; x += step)
    list.AddRectFilled({at.x + x, middle - thick / 2},
                       {at.x + std::min(swatch, x + on), middle + thick / 2}, mark);
  DrawListPainter painter(list);
  if (entry.marker != kNoMarker)
    charts::paint_marker(painter, entry.marker, {at.x + swatch / 2, middle}, px(3), mark);
  const float text_x = at.x + swatch + space, y = middle - fonts.small->FontSize / 2;
  const std::string name = ellipsize_to_width(
      entry.name, std::max(px(20), width - swatch - space - value_room), fonts.small);
  draw_text(list, {text_x, y}, name,
            off       ? theme().faint
            : hovered ? theme().text
                      : theme().muted,
            fonts.small);
  if (off)
    list.AddRectFilled({text_x, middle}, {text_x + text_size(name, fonts.small).x, middle + 1},
                       theme().faint);
  if (!entry.value.empty())
    draw_text(
        list,
        {text_x + text_size(name, fonts.small).x + space, middle - fonts.small_mono->FontSize / 2},
        entry.value, off ? theme().faint : theme().text, fonts.small_mono);
  add_test_probe("legend:" + plot_state.folded.title + ":" + entry.name, at,
                 {at.x + width - px(4), at.y + px(kEntry)});
  const auto& range = frame.selection.range;
  const std::string when = range ? "from " + strings::format_time(range->first) + " to " +
                                       strings::format_time(range->second)
                                 : "at " + strings::format_time(frame.at);
  if (hovered)
    tooltip(entry.name + "  " + entry.value +
            (plot_state.folded.unit.empty() ? "" : " " + plot_state.folded.unit) + "\n" + when +
            (range ? "" : wall_time_tooltip(frame.view.run, frame.at)) +
            "\nClick to hide it, Ctrl-click to show only this.");
  at.x += width;
  return pressed;
}

// The current run's lines, followed by the runs.
std::vector<PlotsPanel::LegendItem> PlotsPanel::legend_items(const FrameContext& frame,
                                                             const PlotState& plot_state) {
  const PlotData& folded = plot_state.folded;
  const MetricInfo* const info = find_metric(metrics_, plot_state.spec.name);
  const auto& range = frame.selection.range;
  std::vector<LegendItem> entries;
  for (const PlotLine& line : folded.lines) {
    if (line.source > 0) continue;
    const bool whole_node = line.part < 0 && line.node != core::kNobody;
    LegendItem entry{
        line.name, line.name,
        "",        hues.empty() ? charts::line_color(theme(), line, hues) : theme().muted,
        0,         folded.looks > 1 ? line.look : kNoMarker};
    if (range && info != nullptr && (whole_node || line.part > 0))
      entry.value = range_summary_text(plot_state.spec, *info, frame.sources[0], line.node,
                                       line.part, range->first, range->second, columns_);
    else
      entry.value =
          value_text_at(folded, line, frame.sources[0],
                        columns_.metric_id(frame.view.line, plot_state.spec.name), frame.at);
    entries.push_back(std::move(entry));
  }
  for (std::size_t s = hues.empty() ? 1 : 0; s < frame.sources.size(); ++s) {
    const PlotLine* only = nullptr;
    std::size_t count = 0;
    for (const PlotLine& line : folded.lines)
      if (line.source == s) {
        only = &line;
        ++count;
      }
    if (count == 0) continue;
    // When hues identify nodes, an overlay's lines use the same hues as this run's.
    LegendItem entry{
        hidden_run_key(frame.sources[s].name),
        frame.sources[s].name,
        "",
        count == 1 || !hues.empty() ? charts::line_color(theme(), *only, hues) : series_color(7),
        s,
        kNoMarker};
    if (count == 1 && s > 0)
      entry.value =
          value_text_at(folded, *only, frame.sources[s],
                        columns_.metric_id(*frame.sources[s].line, plot_state.spec.name), frame.at);
    entries.push_back(std::move(entry));
  }
  return entries;
}

void PlotsPanel::draw_legend(FrameContext& frame, PlotState& plot_state) {
  ImVec2 at{frame.area.left, plot_state.area.bottom + px(is_single() ? kTimeLabels + 2 : 4)};
  std::string pressed;
  std::vector<std::string> names;
  for (const LegendItem& entry : legend_items(frame, plot_state)) {
    names.push_back(entry.key);
    if (draw_legend_item(frame, plot_state, entry, at)) pressed = entry.key;
  }
  plot_state.whole.bottom = at.y + px(kEntry) + px(kBelow);
  if (pressed.empty()) return;
  if (ImGui::GetIO().KeyCtrl) {
    const bool alone = std::all_of(names.begin(), names.end(), [&](const std::string& n) {
      return n == pressed || list_contains(plot_state.hidden, n);
    });
    plot_state.hidden.clear();
    for (const auto& name : names)
      if (!alone && name != pressed) plot_state.hidden.push_back(name);
  } else if (list_contains(plot_state.hidden, pressed)) {
    plot_state.hidden.erase(std::find(plot_state.hidden.begin(), plot_state.hidden.end(), pressed));
  } else {
    plot_state.hidden.push_back(pressed);
  }
}

// `info`: a gauge with states, or null for roles.
void PlotsPanel::draw_role_strips(FrameContext& frame, std::size_t i, float top,
                                  const MetricInfo* info) {
  PlotState& plot_state = plots[i];
  ImDrawList& list = *ImGui::GetWindowDrawList();
  DrawListPainter painter(list);
  const auto fold = [&](const timeline::Timeline& of, const TimeAxis& time, core::Time end) {
    return info != nullptr ? state_gauge_rows(of, *info, time, end)
                           : role_rows(of, plot_state.spec.name, time, end);
  };
  const auto rows = fold(frame.view.line, frame.time, frame.view.end);
  plot_state.folded = {};
  // Copying and exporting a gauge use its values.
  if (info != nullptr)
    plot_state.folded =
        plot_data(plot_state.spec, metrics_, frame.sources, frame.time.shown,
                  frame.area.right - frame.area.left, px(4.5f), plot_state.hidden, columns_);
  plot_state.folded.title = title_of(plot_state.spec, metrics_);
  const float gap_below = px(kRowGap);
  const float share = (region_max().y - top - px(kTitle + kTimeLabels + kBelow)) /
                      static_cast<float>(std::max<std::size_t>(rows.size(), 1));
  const float row = std::floor(is_single() ? std::clamp(share - gap_below, px(11), px(2 * kRow))
                                           : px(kRow) * static_cast<float>(plot_state.spec.tall));
  plot_state.area = {frame.area.left, top + px(kTitle), frame.area.right,
                     top + px(kTitle) + static_cast<float>(rows.size()) * (row + gap_below)};
  std::string state;
  if (is_single() && rows.size() == 1)
    for (const RoleBar& bar : rows[0].bars)
      if (bar.from <= frame.at) state = bar.role;
  draw_title(frame, i, plot_state.folded.title, state,
             info != nullptr ? info->help
                             : "Each node's role over time. A stale leader has its own color.",
             true);
  handle_input(frame, "area", plot_state.area, i);
  const bool hovered = ImGui::IsItemHovered();
  add_test_probe("area:" + plot_state.folded.title, {plot_state.area.left, plot_state.area.top},
                 {plot_state.area.right, plot_state.area.bottom});
  const ImVec2 mouse = ImGui::GetIO().MousePos;
  float y = plot_state.area.top;
  std::vector<std::vector<RoleRow>> others;
  for (std::size_t s = 1; s < frame.sources.size(); ++s) {
    TimeAxis axis = frame.time;
    axis.shown = {frame.time.shown.from - frame.sources[s].shift,
                  frame.time.shown.to - frame.sources[s].shift};
    others.push_back(fold(*frame.sources[s].line, axis, frame.sources[s].line->end()));
  }
  for (const RoleRow& line : rows) {
    draw_text(list, {plot_state.whole.left + px(18), y + (row - ui().fonts.small->FontSize) / 2},
              ellipsize_to_width(line.name, plot_state.area.left - plot_state.whole.left - px(20),
                                 ui().fonts.small),
              theme().muted, ui().fonts.small);
    const Area strip{plot_state.area.left, y, plot_state.area.right, y + row};
    painter.push_clip(strip);
    const float split = others.empty() ? row : std::floor(row * 0.6f);
    const Area upper{strip.left, y, strip.right, y + split};
    charts::paint_role_strip(painter, line, frame.time, upper, others.empty());
    for (const RoleBar& bar : line.bars)
      if (hovered && charts::role_bar_rect(bar, frame.time, upper).contains(mouse))
        tooltip(role_text(line, bar));
    for (std::size_t s = 0; s < others.size(); ++s)
      for (const RoleRow& other : others[s]) {
        if (other.name != line.name) continue;
        const float part = (row - split - 1) / static_cast<float>(others.size());
        for (const RoleBar& bar : other.bars) {
          const PlotSource& source = frame.sources[s + 1];
          const core::Time from = std::max(bar.from + source.shift, source.from),
                           to = bar.to + source.shift;
          const Area at{std::max(plot_state.area.left, std::floor(frame.time.x(from))),
                        y + split + 1 + part * static_cast<float>(s),
                        std::min(plot_state.area.right, std::floor(frame.time.x(to))),
                        y + split + 1 + part * static_cast<float>(s + 1)};
          if (at.right <= at.left) continue;
          charts::paint_role_bar(painter, bar, at, false);
          if (hovered && at.contains(mouse)) tooltip(source.name + "\n" + role_text(other, bar));
        }
      }
    charts::paint_mark_lines(painter, frame.view.line, frame.marks, strip);
    painter.pop_clip();
    y += row + gap_below;
  }
  plot_state.whole.bottom = y + px(kBelow) + px(6);
}

}  // namespace window
