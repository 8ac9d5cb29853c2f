// One plot: its title, its lines or role strips, and a legend with the values at a given time.
#include <algorithm>
#include <cmath>

#include "app/window/panels/plots/plots.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kTitle = 24, kLines = 66, kEntry = 17, kBelow = 6;
constexpr float kTimeLabels = 17;  // Below a plot, also for the numbers of what was done.
constexpr float kSwatch = 14, kLegendSpace = 6;

bool list_contains(const std::vector<std::string>& list, const std::string& word) {
  return std::ranges::contains(list, word);
}

}  // namespace

void PlotsPanel::draw_plot(FrameContext& frame, std::size_t i) {
  PlotState& plot_state = plots[i];
  const float top = std::floor(ImGui::GetCursorScreenPos().y), bottom = region_max().y;
  plot_state.whole = {region_min().x, top, region_max().x, top};
  const float lines = is_single() ? std::max(px(30), bottom - top - px(kTitle) - legend_height_)
                                  : px(kLines) * static_cast<float>(plot_state.spec.tall);
  const Area area{frame.area.left, top + px(kTitle), frame.area.right,
                  top + px(kTitle) + std::floor(lines)};
  if (is_veiled(frame.view, plot_state.spec))
    draw_spoiler_placeholder(frame, i, is_single() ? bottom - px(12) : area.bottom);
  else if (charts::is_strip(plot_state.spec, metrics_))
    draw_role_strips(frame, i, bottom - px(kTimeLabels + kBelow));
  else draw_metric(frame, i, area);
  plot_state.height = plot_state.whole.bottom - top;
  legend_height_ = std::clamp(plot_state.whole.bottom - plot_state.area.bottom,
                              px(kTimeLabels + kBelow), px(kTimeLabels + 3 * kEntry + kBelow + 4));
  if (plot_state.area.bottom > plot_state.area.top) draw_below_axis(frame, plot_state.area);
}

bool PlotsPanel::is_veiled(const RunView& view, const PlotSpec& spec) const {
  if (spec.what == PlotSpec::Kind::metric) return veiled.contains(spec.name);
  if (spec.what != PlotSpec::Kind::outcome) return false;
  return std::ranges::any_of(veiled, [&](const std::string& name) {
    const MetricInfo* const info = find_metric(metrics_, name);
    return info != nullptr && charts::tells_the_same(view.line, spec, *info);
  });
}

// The lab's own title, if it has one. A single word of a metric's name, such as "Local", says too
// little, so the metric's description replaces it.
std::string PlotsPanel::written_title(const RunView& view, const PlotSpec& spec,
                                      const std::string& usual) const {
  if (is_single()) return single_title_;
  for (const guide::LabStep& step : view.lab.steps)
    for (const guide::Direction::Item& plot : step.show.plots) {
      const PlotSpec other = charts::plot_spec_of(plot);
      if (other.name == spec.name && other.node == spec.node && other.group == spec.group &&
          other.to == spec.to && other.total == spec.total)
        return plot.words;
    }
  const MetricInfo* const info = charts::metric_of(spec, metrics_);
  if (info == nullptr || info->key != nullptr || !info->states.empty() || info->help.empty() ||
      usual.find(' ') != usual.npos)
    return usual;
  return info->help.substr(0, info->help.size() - (info->help.ends_with('.') ? 1 : 0));
}

void PlotsPanel::draw_title(FrameContext& frame, std::size_t i, const std::string& usual_title,
                            const std::string& unit, const std::string& tip, Color value_color) {
  const bool is_value = value_color != 0, has_menu = !is_single() && !is_compact_;
  const std::string title = written_title(frame.view, plots[i].spec, usual_title);
  ImFont* const unit_font = is_value ? ui().fonts.strong : ui().fonts.small;
  const PlotState& plot_state = plots[i];
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float y = plot_state.whole.top + px(has_menu ? 5 : 1),
              side = has_menu ? ImGui::GetFrameHeight() : 0;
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
              is_value ? value_color : theme().faint, unit_font, 1);
  if (!has_menu) return;
  ImGui::SetCursorScreenPos({right - side + px(6), y - px(5)});
  if (icon_button(Icon::more, "more " + usual_title, {},
                  "Log scale, CSV, picture, size, remove\u2026")) {
    open_menu_ = true;
    menu_plot_ = i;
    menu_at_ = frame.view.at;
  }
}

// As high as a plot without its legend, so that little moves when it appears.
void PlotsPanel::draw_spoiler_placeholder(FrameContext& frame, std::size_t i, float bottom) {
  PlotState& plot_state = plots[i];
  plot_state.area = {};
  plot_state.folded = {};
  draw_title(frame, i, charts::plot_title(frame.view.line, plot_state.spec, metrics_), "", "");
  const ImVec2 least{plot_state.whole.left + px(18), plot_state.whole.top + px(kTitle)},
      greatest{frame.area.right, bottom};
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(least, greatest, theme().sunken, px(6));
  draw_text(list,
            {(least.x + greatest.x) / 2, (least.y + greatest.y - ui().fonts.small->FontSize) / 2},
            "Shown after your prediction", theme().muted, ui().fonts.small, 0.5f);
  add_test_probe("veiled:" + plot_state.spec.name, least, greatest);
  plot_state.whole.bottom = greatest.y + px(12);
}

void PlotsPanel::fold(FrameContext& frame, PlotState& plot_state) {
  // An outcome has a shortest piece of its own, and must show where an outage begins.
  const bool is_coarse =
      (is_single() || is_compact_) && plot_state.spec.what != PlotSpec::Kind::outcome;
  const float piece = is_coarse ? 10 : 4.5f;
  plot_state.folded =
      plot_data(plot_state.spec, metrics_, frame.sources, frame.time.shown,
                frame.area.right - frame.area.left, px(piece), plot_state.hidden, columns_);
  plot_state.folded.title = charts::plot_title(frame.view.line, plot_state.spec, metrics_);
  if (is_single() || is_compact_) simplify_for_lesson(plot_state.folded);
}

void PlotsPanel::draw_metric(FrameContext& frame, std::size_t i, const Area& area) {
  PlotState& plot_state = plots[i];
  plot_state.area = area;
  fold(frame, plot_state);
  const PlotData& folded = plot_state.folded;
  std::string unit = folded.unit;
  if (plot_state.spec.log) unit += unit.empty() ? "log" : " \u00b7 log";
  if (folded.kind == core::Metric::Kind::timing && !plot_state.spec.samples && !is_single())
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
  const std::string only_value = is_single() ? headline_value(frame, plot_state) : "";
  // A marked range has its own summary, and a comparison has no run that is the current one.
  const auto figure =
      frame.selection.range || !hues.empty()
          ? std::nullopt
          : charts::plot_figure(frame.view.line, plot_state.spec, metrics_, frame.view.at);
  if (figure) draw_title(frame, i, folded.title, figure->value, tip, health_color(figure->health));
  else if (only_value.empty()) draw_title(frame, i, folded.title, unit, tip);
  else draw_title(frame, i, folded.title, only_value, tip, theme().accent);
  draw_curves(frame, i, figure && !only_value.empty() ? health_color(figure->health) : 0);
  if (figure && !only_value.empty()) show_values_tooltip(frame, plot_state);
  if (only_value.empty()) draw_legend(frame, plot_state);
  else plot_state.whole.bottom = area.bottom + px(kTimeLabels + kBelow);
}

// `color` 0: each line has its own.
void PlotsPanel::draw_curves(FrameContext& frame, std::size_t i, Color color) {
  const PlotState& plot_state = plots[i];
  const Area& area = plot_state.area;
  handle_input(frame, "area", area, i);
  add_test_probe("area:" + plot_state.folded.title, {area.left, area.top},
                 {area.right, area.bottom});
  ImDrawList& list = *ImGui::GetWindowDrawList();
  DrawListPainter painter(list);
  charts::paint_plot(painter, {.data = plot_state.folded,
                               .sources = frame.sources,
                               .hidden = plot_state.hidden,
                               .bands = frame.bands,
                               .marks = frame.marks,
                               .time = frame.time,
                               .end = frame.view.end,
                               .area = area,
                               .log = plot_state.spec.log,
                               .hues = hues,
                               .shade_below = is_single() || is_compact_,
                               .is_compact = is_compact_,
                               .color = color});
  if (!std::isnan(plot_state.folded.least)) return;
  add_test_probe("empty plot:" + plot_state.spec.name, {area.left, area.top},
                 {area.right, area.bottom});
  std::string text =
      plot_state.hidden.empty() ? "no samples in this time span" : "all lines are hidden";
  if (plot_state.spec.what == PlotSpec::Kind::metric &&
      !charts::metric_of(plot_state.spec, metrics_))
    text = "This run has no metric " + plot_state.spec.name + ".";
  draw_text(list, {(area.left + area.right) / 2, (area.top + area.bottom) / 2 - px(7)}, text,
            theme().faint, ui().fonts.small, 0.5f);
}

// Values change as the cursor moves, but the entries should stay in place.
float PlotsPanel::legend_item_width(const LegendItem& entry, bool is_tight) {
  const Fonts& fonts = ui().fonts;
  const float width = px(kSwatch + kLegendSpace + 10) + text_size(entry.name, fonts.small).x;
  if (entry.value.empty()) return width;
  return width + px(kLegendSpace) +
         std::max(text_size(entry.value, fonts.small_mono).x,
                  text_size(is_tight ? "000" : "000.00", fonts.small_mono).x);
}

// Returns true when pressed. Advances `at` to the right or to the next line.
bool PlotsPanel::draw_legend_item(FrameContext& frame, PlotState& plot_state,
                                  const LegendItem& entry, ImVec2& at) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Fonts& fonts = ui().fonts;
  const float swatch = px(kSwatch), space = px(kLegendSpace);
  const float wanted = legend_item_width(entry, is_single() || is_compact_);
  const float width = std::min(frame.area.right - frame.area.left, wanted);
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
      entry.name,
      std::max(px(20), text_size(entry.name, fonts.small).x + px(10) - (wanted - width)),
      fonts.small);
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
  const MetricInfo* const info = charts::metric_of(plot_state.spec, metrics_);
  const record::NameId name = charts::series_id(frame.view.line, plot_state.spec);
  const auto& range = frame.selection.range;
  // Under the mouse, and among several runs, a line tells the value of one piece.
  const bool is_at_present =
      frame.at == frame.view.at && (frame.sources.size() == 1 || frame.sources[1].is_faint);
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
    else if (const auto recent = is_at_present
                                     ? charts::recent_value(frame.view.line, plot_state.spec,
                                                            metrics_, line, frame.at, columns_)
                                     : std::nullopt)
      entry.value = charts::value_text(*recent);
    else entry.value = value_text_at(folded, line, frame.sources[0], name, frame.at);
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
    if (frame.sources[s].is_faint) {
      entry.color = faded(theme().muted, 0.5f);
      entry.source = 0;
    }
    if (count == 1 && s > 0)
      entry.value =
          value_text_at(folded, *only, frame.sources[s],
                        charts::series_id(*frame.sources[s].line, plot_state.spec), frame.at);
    entries.push_back(std::move(entry));
  }
  return entries;
}

void PlotsPanel::draw_legend(FrameContext& frame, PlotState& plot_state) {
  ImVec2 at{frame.area.left, plot_state.area.bottom + px(kTimeLabels + 2)};
  const std::vector<LegendItem> entries = legend_items(frame, plot_state);
  for (const LegendItem& entry : entries)
    if (draw_legend_item(frame, plot_state, entry, at)) toggle_line(plot_state, entries, entry.key);
  plot_state.whole.bottom = at.y + px(kEntry) + px(kBelow);
}

// With Ctrl, shows only this line, or all of them again.
void PlotsPanel::toggle_line(PlotState& plot_state, const std::vector<LegendItem>& entries,
                             const std::string& pressed) {
  std::vector<std::string> names;
  for (const LegendItem& entry : entries) names.push_back(entry.key);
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

}  // namespace window
