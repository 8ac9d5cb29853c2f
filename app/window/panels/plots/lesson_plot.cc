// What sets a plot apart that has no time axis above it, as in a lesson: its value beside the title,
// and its times below.
#include <algorithm>
#include <cmath>

#include "app/window/panels/plots/plots.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/strings.h"

namespace window {
// Leaves out the nodes that have never reported the metric. Shares and times begin at zero, so
// that their noise stays small.
void PlotsPanel::simplify_for_lesson(PlotData& data) {
  std::erase_if(data.lines, [](const PlotLine& line) { return line.cells.empty(); });
  if (data.kind == core::Metric::Kind::timing)
    for (PlotLine& line : data.lines) {
      charts::bridge_gaps(line.cells, 2);
      charts::bridge_gaps(line.trend, 2);
    }
  if (std::ranges::count(data.lines, 0u, &PlotLine::source) == 1) {
    for (PlotLine& line : data.lines) line.look = 0;
    data.looks = 1;
  }
  if ((data.unit == "percent" || data.unit == "ms") && data.least >= 0) data.from_zero = true;
}

std::string PlotsPanel::headline_value(const FrameContext& frame, const PlotState& plot_state) {
  const PlotData& data = plot_state.folded;
  // Beside other runs, a large plot has a legend with all values, and a compact one only with theirs.
  const bool has_legend = frame.sources.size() != 1 && !is_compact_;
  if (std::ranges::count(data.lines, 0u, &PlotLine::source) != 1 || has_legend ||
      !plot_state.hidden.empty())
    return "";
  const std::string value = legend_items(frame, plot_state).front().value;
  // A marked range has its own summary, and the title says what a counter counts.
  if (frame.selection.range || value.find_first_of("0123456789") == value.npos) return value;
  if (data.kind == core::Metric::Kind::counter) return data.rate ? value + "/s" : value;
  return data.unit.empty() ? value : value + " " + (data.unit == "percent" ? "%" : data.unit);
}

// The numbers of what was done. A lesson's plot has its times between them.
void PlotsPanel::draw_below_axis(FrameContext& frame, const Area& area) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  DrawListPainter painter(list);
  const float top = area.bottom + px(3);
  const bool has_times = is_single() && !is_compact_;
  std::vector<Area> numbers;
  if (has_times) {
    // Among times, a bare number would be read as one of them.
    paint_action_dots(list, frame.action_marks, top + px(8));
    for (const charts::ActionMark& mark : frame.action_marks)
      numbers.push_back({mark.x - px(6), top, mark.x + px(6), top + px(15)});
  } else {
    numbers = charts::paint_mark_numbers(painter, frame.action_marks, top);
  }
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    ImGui::SetCursorScreenPos({numbers[i].left - px(3), top});
    ImGui::PushID(static_cast<int>(i));
    invisible_button("number", {numbers[i].right - numbers[i].left + px(6), px(12)});
    ImGui::PopID();
    if (ImGui::IsItemHovered())
      tooltip(charts::mark_tooltip(frame.view.line, log_.actions(), frame.action_marks[i]));
  }
  if (!has_times) return;
  ImFont* const font = ui().fonts.small;
  const auto count = static_cast<std::size_t>(std::max(2.0f, (area.right - area.left) / px(70)));
  for (const TimeTick& tick : time_ticks(frame.time.shown, count)) {
    const float half = text_size(tick.text, font).x / 2;
    const float x = safe_clamp(frame.time.x(tick.at), area.left + half, area.right + px(12) - half);
    const auto is_in_the_way = [&](const Area& number) {
      return number.left < x + half + px(8) && number.right > x - half - px(8);
    };
    if (std::ranges::none_of(numbers, is_in_the_way))
      draw_text(list, {x, top}, tick.text, theme().faint, font, 0.5f);
  }
}

// For a plot whose legend does not follow the mouse.
void PlotsPanel::show_values_tooltip(const FrameContext& frame, const PlotState& plot_state) {
  if (!ImGui::IsItemHovered() || drag_ != Drag::none) return;
  const std::string& unit = plot_state.folded.unit;
  std::vector<std::string> lines;
  for (const LegendItem& entry : legend_items(frame, plot_state))
    lines.push_back(entry.name + "  " + entry.value + " " + (unit == "percent" ? "%" : unit));
  if (!lines.empty()) tooltip(strings::join(lines, "\n"));
}

}  // namespace window
