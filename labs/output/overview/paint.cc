#include "labs/output/overview/paint.h"

#include <algorithm>
#include <cmath>

#include "labs/text/strings.h"

namespace overview {
namespace {

using charts::Area;
using charts::Font;
using charts::Painter;

constexpr float kTitleHeight = 22, kCurvesHeight = 96, kAxisHeight = 24, kAxisWidth = 56;

// If the same was done to all runs at the same times, one lane tells it.
std::size_t count_lanes(const Overview& overview) {
  const RunLane& first = overview.runs.front().lane;
  const auto span = [](const charts::FaultBand& fault) { return std::pair(fault.from, fault.to); };
  const auto deed = [](const charts::Action& action) {
    return std::pair(action.at, action.label());
  };
  const bool are_alike = std::ranges::all_of(overview.runs, [&](const RunCard& run) {
    return std::ranges::equal(run.lane.faults, first.faults, {}, span, span) &&
           std::ranges::equal(run.lane.actions, first.actions, {}, deed, deed);
  });
  if (!are_alike) return overview.runs.size();
  return first.faults.empty() && first.actions.empty() ? 0 : 1;
}

// From left to right, without overlaps.
std::vector<std::pair<float, float>> stretches_with_faults(const RunLane& lane,
                                                           const charts::TimeAxis& time) {
  std::vector<charts::FaultBand> faults = lane.faults;
  std::ranges::stable_sort(faults, {}, &charts::FaultBand::from);
  std::vector<std::pair<float, float>> stretches;
  for (const charts::FaultBand& fault : faults) {
    if (fault.to < time.shown.from || fault.from > time.shown.to) continue;
    const float left = std::max(time.left, time.x(fault.from)),
                right = std::max(left + 1, time.x(std::min(fault.to, time.shown.to)));
    if (stretches.empty() || left > stretches.back().second) stretches.emplace_back(left, right);
    else stretches.back().second = std::max(stretches.back().second, right);
  }
  return stretches;
}

// Faults that all runs share also shade the curves, unless that would shade nearly everything.
void paint_lanes(Painter& p, const Overview& overview, const charts::TimeAxis& time, float top,
                 const Area& curves) {
  const std::size_t lanes = count_lanes(overview);
  if (lanes == 1) {
    const RunLane& lane = overview.runs.front().lane;
    for (const auto& [left, right] : stretches_with_faults(lane, time))
      if (right - left < 0.85f * (time.right - time.left))
        p.rect({left, top + p.px(kLaneHeight), right, curves.bottom},
               charts::faded(p.theme.bad, 0.1f));
    return paint_lane(p, lane, time, top, lane.faults.empty() ? p.theme.muted : p.theme.bad);
  }
  for (std::size_t run = 0; run < lanes; ++run, top += p.px(kLaneHeight)) {
    p.text({time.left - p.px(8), top}, run_letter(run), run_color(p.theme, run), Font::small, 1);
    paint_lane(p, overview.runs[run].lane, time, top, run_color(p.theme, run));
  }
}

bool has_unit_on_axis(const Plot& plot) {
  return plot.unit == "percent" || plot.unit == "ms" || plot.unit == "bytes" || plot.unit.empty();
}

// "Elections per second", and not "Elections (elections/s)".
std::string title_with_unit(const Plot& plot) {
  const bool is_rate = plot.unit.ends_with("/s");
  const std::string noun = plot.unit.substr(0, plot.unit.size() - (is_rate ? 2 : 0));
  if (has_unit_on_axis(plot)) return plot.title;
  if (strings::to_lower(plot.title).find(noun) == std::string::npos)
    return plot.title + " (" + plot.unit + ")";
  return plot.title + (is_rate ? " per second" : "");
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
  for (const charts::ValueTick& tick : scale.ticks) {
    const float y = std::floor(scale.axis.y(tick.value));
    p.rect({curves.left, y, curves.right, y + 1}, p.theme.line);
    p.text({curves.left - p.px(8), y - p.px(7)},
           has_unit_on_axis(plot) && tick.value != 0
               ? compare::text_with_unit(tick.value, plot.unit)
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

void paint_lane(Painter& p, const RunLane& lane, const charts::TimeAxis& time, float top,
                charts::Color color) {
  const float bottom = top + p.px(kLaneHeight);
  for (const auto& [left, right] : stretches_with_faults(lane, time))
    p.rect({left, bottom - p.px(2), right, bottom}, charts::faded(color, 0.8f));
  float written_until = time.left - 1;
  for (std::size_t i = 0; i < lane.actions.size(); ++i) {
    const charts::Action& action = lane.actions[i];
    const float x = std::floor(time.x(action.at));
    if (x < time.left - 1 || x > time.right) continue;
    p.rect({x, bottom - p.px(5), x + p.px(1.5f), bottom}, color);
    // A label gives way to the next one, if something of it is left.
    const float to_next =
        i + 1 < lane.actions.size() ? time.x(lane.actions[i + 1].at) - x - p.px(10) : 0;
    const float room = std::min(time.right - time.left, to_next >= p.px(70) ? to_next : time.right);
    const std::string text = diagram::fit_text(p, action.label(), room, Font::small);
    const float width = p.measure_text(text).x, left = std::min(x + p.px(4), time.right - width);
    if (left < written_until) continue;
    p.text({left, top - p.px(1)}, text, color);
    written_until = left + width + p.px(10);
  }
}

float plot_height(const Overview& overview) {
  return kTitleHeight + kLaneHeight * static_cast<float>(count_lanes(overview)) + 6 +
         kCurvesHeight + kAxisHeight;
}

void paint_plot(Painter& p, const Overview& overview, const Plot& plot, const Area& area,
                std::optional<core::Time> cursor) {
  p.text({area.left, area.top},
         diagram::fit_text(p, title_with_unit(plot), area.right - area.left, Font::strong),
         p.theme.text, Font::strong);
  const Area curves{area.left + p.px(kAxisWidth), area.bottom - p.px(kAxisHeight + kCurvesHeight),
                    area.right - p.px(14), area.bottom - p.px(kAxisHeight)};
  const charts::TimeAxis time{overview.time, curves.left, curves.right};
  paint_lanes(p, overview, time, area.top + p.px(kTitleHeight), curves);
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
