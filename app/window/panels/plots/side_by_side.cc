// Compact plots, for a low region: each has a title, its current figure and its curves. As many as
// fit stand side by side, and the others are on further pages.
#include <algorithm>
#include <cmath>

#include "app/window/panels/plots/plots.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr float kNarrowestCell = 280, kCellPadding = 18, kPageButtons = 30;
constexpr float kCellTop = 8, kAboveCurves = 40, kBelowCurves = 19;
// A narrower plot shows a key metric as one line, like the figure in its header.
constexpr float kWideEnoughForNodes = 660;
constexpr float kAxisLabel = 64;  // The legend begins to the right of it.

}  // namespace

void PlotsPanel::draw_side_by_side(FrameContext& frame) {
  const ImVec2 least = region_min(), greatest = region_max();
  const float width = greatest.x - least.x - (is_single() ? 0 : px(kPageButtons));
  const auto per_page =
      std::clamp<std::size_t>(static_cast<std::size_t>(std::max(0.0f, width / px(kNarrowestCell))),
                              1, std::max<std::size_t>(plots.size(), 1));
  // The wheel moves by one plot for each notch.
  const float notches = std::trunc(scroll_ / px(48));
  scroll_ -= notches * px(48);
  first_shown_ = static_cast<std::size_t>(
      std::clamp(static_cast<float>(first_shown_) + notches, 0.0f,
                 static_cast<float>(plots.size() - std::min(plots.size(), per_page))));
  if (plots.empty()) window::empty(empty_list_text());
  for (PlotState& plot_state : plots) plot_state.area = {};
  const float each = std::floor(width / static_cast<float>(per_page));
  for (std::size_t i = first_shown_; i < std::min(plots.size(), first_shown_ + per_page); ++i) {
    const float left = std::floor(least.x) + each * static_cast<float>(i - first_shown_);
    ImGui::PushID(static_cast<int>(i));
    draw_compact_plot(
        frame, i, {left, std::floor(least.y + px(kCellTop)), left + each, std::floor(greatest.y)});
    ImGui::PopID();
  }
  if (!is_single()) draw_page_buttons(frame, per_page);
}

void PlotsPanel::draw_page_buttons(FrameContext& frame, std::size_t per_page) {
  const ImVec2 least = region_min(), greatest = region_max();
  const float side = ImGui::GetFrameHeight();
  ImVec2 at{std::floor(greatest.x - px(kPageButtons + 8)), std::floor(least.y + px(4))};
  const auto has_room = [&] {
    if (at.y + side > greatest.y) return false;
    ImGui::SetCursorScreenPos(at);
    at.y += side + px(2);
    return true;
  };
  const ButtonStyle square{.width = px(kPageButtons)};
  if (has_room() && icon_button(Icon::plus, "+ plot", square, "Add a plot of any metric"))
    open_add_ = true;
  const std::size_t later = plots.size() - std::min(plots.size(), first_shown_ + per_page);
  if (plots.size() > per_page) {
    if (has_room() && button("\u203a", {.enabled = later > 0, .width = square.width},
                             "More plots: " + std::to_string(later)))
      first_shown_ += per_page;
    if (has_room() &&
        button("\u2039", {.enabled = first_shown_ > 0, .width = square.width}, "Previous plots"))
      first_shown_ -= std::min(first_shown_, per_page);
  }
  if (!frame.selection.follow && has_room() &&
      icon_button(Icon::live, "Follow", square, "Keep the current time in view during playback"))
    frame.selection.follow = true;
}

void PlotsPanel::draw_compact_plot(FrameContext& frame, std::size_t i, const Area& cell) {
  PlotState& plot_state = plots[i];
  plot_state.whole = cell;
  const float top = cell.top + px(kAboveCurves);
  const float bottom = std::max(top + px(8), cell.bottom - px(kBelowCurves));
  set_time_area(frame, {cell.left + std::floor(px(kCellPadding)), top,
                        cell.right - std::floor(px(kCellPadding)), bottom});
  if (is_veiled(frame.view, plot_state.spec)) return draw_spoiler_placeholder(frame, i, bottom);
  if (charts::is_strip(plot_state.spec, metrics_)) draw_role_strips(frame, i, bottom);
  else draw_compact_metric(frame, i, cell);
  plot_state.whole = cell;
  draw_below_axis(frame, plot_state.area);
  draw_time_markers(frame);
}

void PlotsPanel::draw_compact_metric(FrameContext& frame, std::size_t i, const Area& cell) {
  PlotState& plot_state = plots[i];
  plot_state.area = frame.area;
  fold(frame, plot_state);
  PlotData& data = plot_state.folded;
  const MetricInfo* const info = charts::metric_of(plot_state.spec, metrics_);
  if (info != nullptr && info->key != nullptr && info->key->limit > 0 && data.looks > 1 &&
      plot_state.hidden.empty() && cell.right - cell.left < px(kWideEnoughForNodes))
    charts::combine_node_lines(data, info->key->aggregation, frame.time.shown,
                               frame.area.right - frame.area.left);
  const auto figure = charts::plot_figure(frame.view.line, plot_state.spec, metrics_, frame.view.at)
                          .value_or(charts::PlotFigure{headline_value(frame, plot_state), {}});
  draw_title(frame, i, data.title, figure.value, data.help, health_color(figure.health));
  const bool is_one_line = std::ranges::count(data.lines, 0u, &PlotLine::source) == 1;
  draw_curves(frame, i, is_one_line ? health_color(figure.health) : 0);
  show_values_tooltip(frame, plot_state);
  // An axis that does not begin at zero has a longer label.
  const float axis_label =
      px(data.from_zero && !plot_state.spec.log ? kAxisLabel : 1.7f * kAxisLabel);
  if (data.lines.size() != 1 || !plot_state.hidden.empty())
    draw_compact_legend(frame, plot_state, {frame.area.left + axis_label, frame.area.top - px(19)});
}

// On one line. The values are left out if room is short, and the tooltip has all entries.
void PlotsPanel::draw_compact_legend(FrameContext& frame, PlotState& plot_state, ImVec2 at) {
  std::vector<LegendItem> entries = legend_items(frame, plot_state);
  // The title names a single line, and only other runs need an entry.
  if (entries.size() > 1 && plot_state.folded.looks == 1 && plot_state.hidden.empty())
    entries.erase(entries.begin());
  for (LegendItem& entry : entries) entry.marker = kNoMarker;
  const auto total_width = [&] {
    float width = 0;
    for (const LegendItem& entry : entries) width += legend_item_width(entry, true);
    return width;
  };
  const float right = frame.area.right + px(9);
  if (at.x + total_width() > right)
    for (LegendItem& entry : entries) entry.value.clear();
  const bool fits = at.x + total_width() <= right;
  if (fits) at.x = std::floor(right - total_width());
  for (std::size_t n = 0; n < entries.size(); ++n) {
    if (!fits && at.x + legend_item_width(entries[n], true) > right - px(26))
      return draw_text(*ImGui::GetWindowDrawList(), {frame.area.right, at.y + px(1)},
                       "+" + std::to_string(entries.size() - n), theme().faint, ui().fonts.small,
                       1);
    if (draw_legend_item(frame, plot_state, entries[n], at))
      toggle_line(plot_state, entries, entries[n].key);
  }
}

}  // namespace window
