#include "labs/output/charts/metric_alerts.h"

#include <algorithm>
#include <chrono>
#include <cmath>

#include "labs/text/format.h"

namespace charts {
namespace {

using core::Duration;
using core::Time;

constexpr Duration kUnbroken = std::chrono::seconds(2);
constexpr int kMaxSteps = 900;  // Half an hour back, to bound the work per frame.

bool is_counter_metric(const core::Metric& metric) {
  return metric.kind == core::Metric::Kind::counter;
}

bool has_alert_between(const timeline::MinMaxPyramid& samples, const core::Metric& metric,
                       Time from, Time to) {
  if (!is_counter_metric(metric)) {
    double least = 0, greatest = 0;
    return samples.value_range(from, to, least, greatest) && greatest >= alert_threshold(metric);
  }
  double before = 0, after = 0;
  samples.value_at(from, before);
  return samples.value_at(to, after) && after > before;
}

}  // namespace

double alert_threshold(const core::Metric& gauge) {
  return gauge.unit == "ms"         ? 1000
         : gauge.unit == "percent"  ? 50
         : gauge.unit == "requests" ? 20
                                    : 1;
}

std::string alert_text(const core::Metric& metric, double amount) {
  const std::string_view text = metric.trouble;
  const std::size_t at = text.find('%');
  if (at == std::string_view::npos) return std::string(text);
  const std::string number =
      metric.unit == "ms" && !is_counter_metric(metric)
          ? strings::format_duration(Duration(static_cast<std::int64_t>(amount * 1e6)))
          : strings::format_count(std::round(amount)) +
                (metric.unit == "percent" && !is_counter_metric(metric) ? " %" : "");
  return std::string(text.substr(0, at)) + number + std::string(text.substr(at + 1));
}

std::string alert_label(const core::Metric& metric) {
  std::string text(metric.trouble);
  const std::size_t amount = text.find('%');
  if (amount == std::string::npos) return text;
  if (!is_counter_metric(metric) && text.compare(amount, 5, "% of ") == 0)
    return text.replace(amount, 1, "much");
  text.erase(amount, text.compare(amount, 3, "%/s") == 0 ? 3 : 1);
  for (const std::string_view gap : {" :", "  "})
    if (const std::size_t at = text.find(gap); at != std::string::npos) text.erase(at, 1);
  text.erase(0, text.find_first_not_of(' '));
  if (text.ends_with(" for")) text.resize(text.size() - 4);
  while (text.ends_with(' ')) text.pop_back();
  return text;
}

std::string state_text(const core::Metric& gauge, std::size_t state) {
  std::string name(gauge.name);
  if (name.ends_with("_state")) name.resize(name.size() - 6);
  std::replace(name.begin(), name.end(), '_', ' ');
  std::string_view rest = gauge.states;
  for (; state > 0 && rest.find('|') != rest.npos; --state) rest.remove_prefix(rest.find('|') + 1);
  return name + " " + std::string(rest.substr(0, rest.find('|')));
}

Time alert_start_time(const timeline::MinMaxPyramid& samples, const core::Metric& metric, Time at) {
  Time since = at;
  for (int step = 0; step < kMaxSteps && since > core::kStart; ++step, since -= kUnbroken)
    if (!has_alert_between(samples, metric, std::max(core::kStart, since - kUnbroken), since))
      break;
  // It began with the first sample after that.
  double before = 0;
  samples.value_at(since, before);
  for (std::size_t i = samples.first_at_or_after(since);
       i < samples.size() && samples.time(i) <= at; ++i)
    if (is_counter_metric(metric) ? samples.value(i) > before
                                  : samples.value(i) >= alert_threshold(metric))
      return samples.time(i);
  return std::max(since, core::kStart);
}

}  // namespace charts
