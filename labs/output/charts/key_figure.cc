#include "labs/output/charts/key_figure.h"

#include <algorithm>
#include <cmath>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/outcome/outcome.h"
#include "labs/output/charts/axis.h"
#include "labs/output/charts/buckets.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace charts {
namespace {

// The state of a node at a time; null if it has not started.
const timeline::StateInterval* interval_at(const timeline::Timeline& line, core::NodeId node,
                                           core::Time at) {
  const auto& intervals = line.state_intervals(node);
  const auto later = std::ranges::upper_bound(intervals, at, {}, &timeline::StateInterval::since);
  return later == intervals.begin() ? nullptr : &*(later - 1);
}

// Weighted by time. A few evenly spaced values are enough, however many samples there are.
double average_between(const timeline::MinMaxPyramid& samples, core::Time from, core::Time to) {
  constexpr int kProbes = 16;
  double sum = 0;
  int count = 0;
  for (int i = 0; i < kProbes; ++i)
    if (double value = 0; samples.value_at(to - (to - from) / kProbes * i, value)) {
      sum += value;
      ++count;
    }
  return sum / count;
}

// `samples` has a value at `to`.
double value_between(const timeline::MinMaxPyramid& samples, core::KeyMetric::Aggregation how,
                     core::Time from, core::Time to) {
  using enum core::KeyMetric::Aggregation;
  if (how == mean) return average_between(samples, from, to);
  double least = 0, greatest = 0;
  samples.value_range(from, to + core::Duration(1), least, greatest);
  return how == lowest ? least : greatest;
}

KeyFigure state_figure(const core::Metric& gauge, double value, std::string_view caption) {
  const auto states = strings::split(gauge.states, '|');
  const double state = std::clamp(value, 0.0, static_cast<double>(states.size() - 1));
  return {std::string(states[static_cast<std::size_t>(state)]), caption, state > 0};
}

}  // namespace

std::optional<KeyFigure> key_figure(const timeline::Timeline& line,
                                    std::span<const core::NodeId> nodes,
                                    const core::KeyMetric& metric, core::Time at) {
  using enum core::KeyMetric::Aggregation;
  const record::NameId name = line.metric_id(metric.name);
  const core::Metric* const gauge = name == 0 ? nullptr : catalog::find_metric(metric.name);
  if (gauge == nullptr) return std::nullopt;
  const bool is_state = !gauge->states.empty();
  const outcome::Outcome& recent = line.recent_outcome(at);
  const core::Time from = is_state ? at : std::min(at, recent.from);
  const auto how = is_state ? highest : metric.aggregation;
  double total = 0;
  int count = 0;
  for (const core::NodeId node : nodes) {
    const timeline::Series* const series = line.find(node, name);
    double value = 0;
    if (series == nullptr || !series->samples.value_at(at, value)) continue;
    if (const auto* const state = interval_at(line, node, at); state != nullptr && !state->up)
      continue;
    // What waits is counted at the end of the stretch, like the backlog of a subscription.
    if (how == sum) series->samples.value_at(std::min(at, recent.until), value);
    else value = value_between(series->samples, how, from, at);
    if (!std::isfinite(value)) continue;
    if (count++ == 0) total = value;
    else if (how == highest) total = std::max(total, value);
    else if (how == lowest) total = std::min(total, value);
    else total += value;
  }
  if (count == 0) return std::nullopt;
  if (is_state) return state_figure(*gauge, total, metric.caption);
  if (how == mean) total /= count;
  const bool is_beyond =
      gauge->better == core::BetterDirection::higher ? total < metric.limit : total >= metric.limit;
  return KeyFigure{figure_text(total, gauge->unit), metric.caption, metric.limit > 0 && is_beyond,
                   gauge->unit == "percent" ? std::optional(total / 100) : std::nullopt};
}

std::pair<core::Time, core::Time> recent_stretch(const timeline::Timeline& line, core::Time at) {
  const outcome::Outcome& recent = line.recent_outcome(at);
  if (recent.all.offered() > 0) return {recent.from, recent.until};
  return {std::max(core::kStart, at - std::chrono::seconds(1)), at + core::Duration(1)};
}

double recent_rate(const timeline::Timeline& line, core::NodeId node, record::NameId counter,
                   core::Time at) {
  const timeline::Series* const series = line.find(node, counter);
  if (series == nullptr) return 0;
  const auto [from, until] = recent_stretch(line, at);
  std::vector<timeline::ColumnSummary> stretch(1);
  series->samples.summarize_columns(from, until, stretch);
  if (stretch[0].samples == 0) return 0;
  double before = 0;
  series->samples.value_at(from - core::Duration(1), before);
  return 1000 * counter_increase(stretch[0], before) / std::max(1.0, core::to_ms(until - from));
}

std::string figure_text(double value, std::string_view unit) {
  const auto short_text = [](double number) {
    if (std::abs(number) >= 10) return value_text(std::round(number));
    return std::abs(number) >= 1 ? value_text(std::round(number * 10) / 10)
                                 : strings::format_general(number, 2);
  };
  // "100 %" would say that nothing fails.
  if (unit == "percent" && value > 99 && value < 100) return "99 %";
  if (unit == "percent") return value_text(std::round(value)) + " %";
  if (unit == "bytes") return strings::format_bytes(value);
  if (unit == "ms")
    return std::abs(value) >= 999.5 ? short_text(value / 1000) + " s" : short_text(value) + " ms";
  return std::abs(value) >= 1000 ? strings::format_count(std::round(value)) : short_text(value);
}

}  // namespace charts
