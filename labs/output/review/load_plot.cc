#include "labs/output/review/load_plot.h"

#include <cmath>

#include "labs/output/charts/axis.h"
#include "labs/text/strings.h"

namespace reports {
namespace {

constexpr charts::DashPattern kPlotDash{4, 4};

double required_ms(const LoadPlot& plot) {
  if (!plot.required.latency) return 0;
  return std::chrono::duration<double, std::milli>(plot.required.latency->limit).count();
}

// The plot ends soon after the knee: far beyond it, there is nothing to see.
double highest_rate(const LoadPlot& plot) {
  double rate = 1.15 * std::max(plot.required.load, plot.required.peak);
  for (const LoadPlot::Curve* curve : {&plot.solid, &plot.dashed}) {
    bool previous_held = true;
    for (const review::LoadPoint& point : curve->points)
      if (std::exchange(previous_held, point.holds)) rate = std::max(rate, point.rate);
  }
  return rate;
}

double highest_latency(const LoadPlot& plot) {
  double ms = std::max(1.0, 1.5 * required_ms(plot));
  for (const LoadPlot::Curve* curve : {&plot.solid, &plot.dashed})
    for (const review::LoadPoint& point : curve->points)
      if (point.holds && std::isfinite(point.tail_ms) &&
          (!plot.required.latency || point.rate <= plot.required.peak))
        ms = std::max(ms, 1.3 * point.tail_ms);
  return ms;
}

class LoadPlotPainter {
 public:
  LoadPlotPainter(charts::Painter& painter, const charts::Area& area, const LoadPlot& plot)
      : p_(painter),
        plot_(plot),
        box_{area.left + p_.px(58), area.top + p_.px(40), area.right - p_.px(26),
             area.bottom - p_.px(24)},
        rates_(charts::value_scale(0, highest_rate(plot), false, true, 5)),
        latencies_(charts::value_scale(0, highest_latency(plot), false, true, 4)),
        legend_{box_.left, area.top} {
    latencies_.axis.top = box_.top;
    latencies_.axis.bottom = box_.bottom;
  }

  std::vector<PlottedPoint> paint() {
    paint_axes();
    paint_requirements();
    paint_curve(plot_.solid, p_.theme.warn, {});
    paint_curve(plot_.dashed, p_.theme.accent, kPlotDash);
    if (has_rings_) paint_ring_legend();
    return std::move(points_);
  }

 private:
  float x(double rate) const {
    return box_.left + static_cast<float>(rate / rates_.axis.greatest) * (box_.right - box_.left);
  }
  float y(double ms) const { return latencies_.axis.y(std::min(ms, latencies_.axis.greatest)); }

  void paint_axes() {
    p_.line({box_.left, box_.top}, {box_.left, box_.bottom}, p_.theme.line, 1);
    p_.line({box_.left, box_.bottom}, {box_.right, box_.bottom}, p_.theme.line, 1);
    for (const charts::ValueTick& tick : rates_.ticks)
      p_.text({x(tick.value), box_.bottom + p_.px(8)},
              tick.value >= 1000 && rates_.axis.greatest < 1e5 ? wording::rate(tick.value)
                                                               : tick.text + "/s",
              p_.theme.muted, charts::Font::small, 0.5f);
    for (const charts::ValueTick& tick : latencies_.ticks)
      p_.text({box_.left - p_.px(8), y(tick.value) - p_.px(8)},
              tick.value < 1000 ? charts::value_text(tick.value) + " ms"
                                : charts::value_text(tick.value / 1000) + " s",
              p_.theme.muted, charts::Font::small, 1);
  }

  void paint_requirements() {
    const float peak = x(std::max(plot_.required.load, plot_.required.peak));
    p_.line({peak, box_.top}, {peak, box_.bottom}, p_.theme.strong_line, 1, kPlotDash);
    p_.text({peak, box_.top - p_.px(19)}, "peak", p_.theme.muted, charts::Font::small, 0.5f);
    if (!plot_.required.latency) return;
    const float limit = y(required_ms(plot_));
    p_.line({box_.left, limit}, {box_.right, limit}, p_.theme.bad, 1, kPlotDash);
    p_.text({box_.right, limit - p_.px(18)}, "required", p_.theme.bad, charts::Font::small, 1);
  }

  // A ring is a load that does not hold, or at the upper edge, a latency that is off the scale.
  void paint_curve(const LoadPlot::Curve& curve, charts::Color color, charts::DashPattern dash) {
    if (curve.points.empty()) return;
    std::optional<charts::Vertex> previous;
    bool is_estimate = false;
    for (const review::LoadPoint& point : curve.points) {
      if (point.rate > rates_.axis.greatest) break;
      const bool is_unsettled = !point.unsettled().empty();
      // A run that fails ends early, and would otherwise seem faster than one with less load.
      const bool is_cut_short = !point.holds && previous && y(point.tail_ms) > previous->y;
      const bool is_off = is_unsettled || is_cut_short || point.tail_ms > latencies_.axis.greatest;
      const charts::Vertex at{x(point.rate), is_off ? box_.top : y(point.tail_ms)};
      if (previous && !(is_off && previous->y == at.y))
        p_.line(*previous, at, color, p_.px(2), dash);
      p_.circle(at, p_.px(3.5f), color, 12, is_off || !point.holds ? p_.px(1.3f) : 0);
      points_.push_back({at, figure(wording::rate(point.rate) +
                                        (is_cut_short && !is_unsettled ? ": at least " : ": ") +
                                        (is_unsettled ? point.unsettled()
                                                      : wording::milliseconds(point.tail_ms)) +
                                        (point.holds ? "" : ", does not hold"),
                                    point.run)});
      has_rings_ |= is_off || !point.holds;
      previous = at;
      is_estimate |= point.run.is_estimate();
    }
    const std::string name = strings::truncate(curve.name, 28) + (is_estimate ? "*" : "");
    const float middle = legend_.y + p_.px(8);
    p_.line({legend_.x, middle}, {legend_.x + p_.px(20), middle}, color, p_.px(2), dash);
    p_.text({legend_.x + p_.px(26), legend_.y}, name, color);
    legend_.x += p_.measure_text(name).x + p_.px(46);
  }

  // Beside the other entries, or else in the corner below the knee.
  void paint_ring_legend() {
    constexpr std::string_view kName = "fails, or off the scale";
    const float width = p_.measure_text(kName).x + p_.px(14);
    const charts::Vertex at = legend_.x + width <= box_.right + p_.px(26)
                                  ? legend_
                                  : charts::Vertex{box_.right - width, box_.bottom - p_.px(20)};
    p_.circle({at.x + p_.px(4), at.y + p_.px(8)}, p_.px(3.5f), p_.theme.muted, 12, p_.px(1.3f));
    p_.text({at.x + p_.px(14), at.y}, kName, p_.theme.muted);
  }

  charts::Painter& p_;
  const LoadPlot& plot_;
  const charts::Area box_;
  charts::ValueScale rates_, latencies_;
  charts::Vertex legend_;  // Where its next entry goes.
  std::vector<PlottedPoint> points_;
  bool has_rings_ = false;
};

}  // namespace

LoadPlot load_plot(const Reviewed& reviewed) {
  const review::Requirements& required = reviewed.design.requirements;
  LoadPlot plot{.solid = {tail_name(required) + " today", reviewed.report.load.curve},
                .required = required};
  for (const review::Verdict& verdict : reviewed.report.verdicts)
    if (verdict.fix && !verdict.fix->curve.empty())
      plot.dashed = {"with the fix", verdict.fix->curve};
  return plot;
}

LoadPlot load_plot(const Reviewed& first, const Reviewed& second) {
  const auto titles = comparison_names(first, second);
  return {.solid = {titles[0], first.report.load.curve},
          .dashed = {titles[1], second.report.load.curve},
          .required = first.design.requirements};
}

std::vector<PlottedPoint> paint_load_plot(charts::Painter& painter, const charts::Area& area,
                                          const LoadPlot& plot) {
  return LoadPlotPainter(painter, area, plot).paint();
}

}  // namespace reports
