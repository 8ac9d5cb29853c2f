#include "labs/output/overview/paint.h"

#include <algorithm>
#include <cmath>

namespace overview {
namespace {

using charts::Area;
using charts::Font;
using charts::Painter;

constexpr float kTitleHeight = 22, kFaultRow = 15, kCurvesHeight = 96, kAxisHeight = 24,
                kAxisWidth = 56;

// If all runs have had the same faults at the same times, one row tells them.
std::size_t count_fault_rows(const Overview& overview) {
  const auto is_alike = [](const charts::FaultBand& a, const charts::FaultBand& b) {
    return a.text == b.text && a.from == b.from && a.to == b.to;
  };
  const std::vector<charts::FaultBand>& first = overview.runs.front().faults;
  const bool are_alike = std::ranges::all_of(overview.runs, [&](const RunCard& run) {
    return std::ranges::equal(run.faults, first, is_alike);
  });
  return are_alike ? (first.empty() ? 0 : 1) : overview.runs.size();
}

// A bar for each stretch with a fault, and above it the first fault of that stretch.
void paint_faults(Painter& p, const Overview& overview, const charts::TimeAxis& time, float top,
                  const Area& curves) {
  const std::size_t rows = count_fault_rows(overview);
  for (std::size_t row = 0; row < rows; ++row, top += p.px(kFaultRow)) {
    const charts::Color color = rows == 1 ? p.theme.bad : run_color(p.theme, row);
    std::vector<charts::FaultBand> faults = overview.runs[row].faults;
    std::ranges::stable_sort(faults, {}, &charts::FaultBand::from);
    if (rows > 1) p.text({time.left - p.px(8), top}, run_letter(row), color, Font::small, 1);
    float shaded_until = time.left, written_until = time.left;
    for (const charts::FaultBand& fault : faults) {
      const float left = std::max(time.left, time.x(fault.from)),
                  right = std::max(left + 1, time.x(std::min(fault.to, time.shown.to)));
      const float from = std::max(left, std::exchange(shaded_until, std::max(shaded_until, right)));
      if (from < right)
        p.rect({from, top + p.px(kFaultRow - 2), right,
                rows == 1 ? curves.bottom : top + p.px(kFaultRow)},
               charts::faded(color, rows == 1 ? 0.1f : 0.8f));
      const std::string text =
          diagram::fit_text(p, fault.text, time.right - time.left, Font::small);
      const float width = p.measure_text(text).x, x = std::min(left, time.right - width);
      if (x < written_until) continue;
      p.text({x, top - p.px(1)}, text, color);
      written_until = x + width + p.px(10);
    }
  }
}

charts::ValueAxis paint_axes(Painter& p, const Plot& plot, const charts::TimeAxis& time,
                             const Area& curves) {
  double least = 0, greatest = 0;
  for (const std::vector<double>& curve : plot.curves)
    for (const double value : curve)
      if (std::isfinite(value))
        std::tie(least, greatest) = std::pair(std::min(least, value), std::max(greatest, value));
  charts::ValueScale scale =
      charts::value_scale(least, greatest > least ? greatest : 1, false, true, 3);
  scale.axis.top = curves.top;
  scale.axis.bottom = curves.bottom;
  const bool is_short_unit = plot.unit == "percent" || plot.unit == "ms" || plot.unit == "bytes";
  for (const charts::ValueTick& tick : scale.ticks) {
    const float y = std::floor(scale.axis.y(tick.value));
    p.rect({curves.left, y, curves.right, y + 1}, p.theme.line);
    p.text({curves.left - p.px(8), y - p.px(7)},
           is_short_unit && tick.value != 0 ? compare::text_with_unit(tick.value, plot.unit)
                                            : tick.text,
           p.theme.muted, Font::small, 1);
  }
  for (const charts::TimeTick& tick : charts::time_ticks(
           time.shown,
           static_cast<std::size_t>(std::max(2.0f, (time.right - time.left) / p.px(90)))))
    p.text({time.x(tick.at), curves.bottom + p.px(5)}, tick.text, p.theme.muted, Font::small, 0.5f);
  return scale.axis;
}

}  // namespace

charts::Color run_color(const charts::Theme& theme, std::size_t run) {
  return theme.series[run % theme.series.size()];
}

diagram::Layout lay_out_sketch(const Painter& painter, const diagram::Sketch& sketch, float width) {
  const diagram::Arrangement arrangement(sketch.frames.size(), sketch.edges);
  std::vector<diagram::Point> sizes;
  for (const float least : {132.0f, 114.0f, 104.0f}) {
    sizes.clear();
    for (const diagram::Frame& frame : sketch.frames)
      sizes.push_back({std::max(least, painter.measure_text(frame.name).x / painter.px(1) +
                                           2 * diagram::kFramePadding),
                       diagram::kStripHeight});
    if (arrangement.extent(sizes, diagram::Direction::rightward).x <= width) break;
  }
  const float across = arrangement.extent(sizes, diagram::Direction::rightward).x;
  const bool is_upright =
      across > width && arrangement.extent(sizes, diagram::Direction::downward).x < across;
  return arrangement.lay_out(
      sizes, is_upright ? diagram::Direction::downward : diagram::Direction::rightward,
      {std::min(width, across * 1.25f), 0});
}

float plot_height(const Overview& overview) {
  return kTitleHeight + kFaultRow * static_cast<float>(count_fault_rows(overview)) + 6 +
         kCurvesHeight + kAxisHeight;
}

void paint_plot(Painter& p, const Overview& overview, const Plot& plot, const Area& area,
                std::optional<core::Time> cursor) {
  const bool has_unit_on_axis =
      plot.unit == "percent" || plot.unit == "ms" || plot.unit == "bytes" || plot.unit.empty();
  p.text({area.left, area.top},
         diagram::fit_text(p, plot.title + (has_unit_on_axis ? "" : " (" + plot.unit + ")"),
                           area.right - area.left, Font::strong),
         p.theme.text, Font::strong);
  const Area curves{area.left + p.px(kAxisWidth), area.bottom - p.px(kAxisHeight + kCurvesHeight),
                    area.right - p.px(14), area.bottom - p.px(kAxisHeight)};
  const charts::TimeAxis time{overview.time, curves.left, curves.right};
  paint_faults(p, overview, time, area.top + p.px(kTitleHeight), curves);
  const charts::ValueAxis values = paint_axes(p, plot, time, curves);
  if (cursor)
    p.dotted_vertical_line(time.x(*cursor), curves.top, curves.bottom, p.theme.strong_line);
  // Earlier runs are thicker, so that equal curves do not hide them.
  for (std::size_t run = 0; run < plot.curves.size(); ++run) {
    charts::Polyline line;
    bool has_gap = true;
    for (std::size_t i = 0; i < plot.curves[run].size(); ++i) {
      const double value = plot.curves[run][i];
      if (std::exchange(has_gap, !std::isfinite(value)) && !has_gap)
        line.begins.push_back(static_cast<std::uint32_t>(line.corners.size()));
      if (!has_gap)
        line.corners.push_back(
            {std::min(time.right, time.x(overview.time.from +
                                         overview.step * static_cast<std::int64_t>(2 * i + 1) / 2)),
             values.y(value)});
    }
    if (!line.corners.empty())
      p.polyline(line, run_color(p.theme, run), p.px(run + 1 < plot.curves.size() ? 3.2f : 1.6f));
  }
}

}  // namespace overview
