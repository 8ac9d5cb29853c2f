#include "labs/guide/figures.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "labs/engine/catalog/metric_traits.h"

namespace guide {
namespace {

using Measure = Condition::Term;
using catalog::is_counter, catalog::is_timing;

std::string aggregate_name(const char* which, const std::string& gauge) {
  return which + ("(" + gauge + ")");
}

void add_operand_figure(const Condition::Operand& operand, std::vector<std::string>& names) {
  std::string name;
  switch (operand.term) {
    case Measure::sum:
    case Measure::max:
    case Measure::of_node:
    case Measure::gained:
      name = is_counter(operand.what) ? operand.what : aggregate_name("max", operand.what);
      break;
    case Measure::min:
      name = is_counter(operand.what) ? operand.what : aggregate_name("min", operand.what);
      break;
    case Measure::p50:
      name = operand.what + " p50";
      break;
    case Measure::p99:
      name = operand.what + " p99";
      break;
    case Measure::ops:
      name = "operations " + operand.what;
      break;
    case Measure::dropped:
      name = "messages dropped";
      break;
    // Describes the course of a run, not a final figure.
    case Measure::number:
    case Measure::count:
    case Measure::sent:
    case Measure::epoch_of:
    case Measure::max_epoch:
    case Measure::elapsed:
      return;
  }
  // A timing has only percentiles.
  if (name.ends_with(')') && is_timing(operand.what)) name = operand.what + " p50";
  if (std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
}

double elapsed_seconds(const RunStats& now, const RunStats& since) {
  return std::chrono::duration<double>(now.now() - since.now()).count();
}

template <std::uint64_t RunStats::*kCount>
double counter_delta(const RunStats& now, const RunStats& since) {
  return static_cast<double>(now.*kCount - since.*kCount);
}

template <core::Outcome kOutcome>
double operation_delta(const RunStats& now, const RunStats& since) {
  constexpr auto which = static_cast<std::size_t>(kOutcome);
  return static_cast<double>(now.all_operations[which] - since.all_operations[which]);
}

// NaN for a run of zero length.
double goodput(const RunStats& now, const RunStats& since) {
  const double seconds = elapsed_seconds(now, since);
  return seconds > 0 ? operation_delta<core::Outcome::ok>(now, since) / seconds : std::nan("");
}

double violation_figure(const RunStats& now, const RunStats& since) {
  return (now.violation().empty() ? 0 : 1) - (since.violation().empty() ? 0 : 1);
}

// A figure that every run has, regardless of its mechanisms.
struct BuiltInFigure {
  std::string_view name, unit;
  double (*value)(const RunStats& now, const RunStats& since);
  core::BetterDirection better = core::BetterDirection::neither;
};
constexpr BuiltInFigure kRunFigures[] = {
    {"length", "s", elapsed_seconds},
    {"events", "", counter_delta<&RunStats::events>},
    {"messages sent", "", counter_delta<&RunStats::all_sent>},
    {"messages delivered", "", counter_delta<&RunStats::all_delivered>},
    {"messages dropped", "", counter_delta<&RunStats::all_dropped>, core::BetterDirection::lower},
    {"crashes", "", counter_delta<&RunStats::crashes>, core::BetterDirection::lower},
    {"commands", "", counter_delta<&RunStats::commands>},
    {"operations ok", "", operation_delta<core::Outcome::ok>, core::BetterDirection::higher},
    {"operations failed", "", operation_delta<core::Outcome::failed>, core::BetterDirection::lower},
    {"operations unknown", "", operation_delta<core::Outcome::unknown>,
     core::BetterDirection::lower},
    {"guarantees broken", "", violation_figure, core::BetterDirection::lower},
    {"operations ok a second", "/s", goodput, core::BetterDirection::higher}};

}  // namespace

std::vector<Figure> figures_of(const RunStats& facts) { return figures_of(facts, RunStats({})); }

std::vector<Figure> figures_of(const RunStats& facts, const RunStats& since) {
  std::vector<Figure> figures;
  for (const BuiltInFigure& figure : kRunFigures) {
    const double value = figure.value(facts, since);
    if (!std::isnan(value))
      figures.push_back({std::string(figure.name), std::string(figure.unit), value});
  }
  const std::vector<std::string> metrics = facts.metric_names();
  for (const auto& name : metrics) {
    const std::size_t before = since.total_sample_count(name);
    if (!is_timing(name) || (before > 0 && before == facts.total_sample_count(name))) continue;
    figures.push_back({name + " p50", "ms", facts.percentile_skipping_first(name, 0.5, before)});
    figures.push_back({name + " p99", "ms", facts.percentile_skipping_first(name, 0.99, before)});
  }
  for (const auto& name : metrics)
    if (is_counter(name))
      figures.push_back({name, "", facts.counter_total(name) - since.counter_total(name)});
  return figures;
}

std::vector<Figure> final_gauge_figures(const RunStats& facts) {
  std::vector<Figure> figures;
  for (const auto& name : facts.metric_names()) {
    if (is_timing(name) || is_counter(name)) continue;
    double least = 0, most = 0;
    bool found = false;
    // NaN values cannot be ordered.
    for (const auto& [node, value] : *facts.latest_values(name)) {
      if (std::isnan(value)) continue;
      least = found ? std::min(least, value) : value;
      most = found ? std::max(most, value) : value;
      found = true;
    }
    if (!found) continue;
    figures.push_back({aggregate_name("max", name), "", most});
    figures.push_back({aggregate_name("min", name), "", least});
  }
  return figures;
}

std::string metric_of(const std::string& figure) {
  for (const std::string_view which : {" p50", " p99", " mean"})
    if (figure.ends_with(which)) return figure.substr(0, figure.size() - which.size());
  for (const std::string_view which : {"max(", "min(", "mean("})
    if (figure.starts_with(which) && figure.ends_with(')'))
      return figure.substr(which.size(), figure.size() - which.size() - 1);
  return figure;
}

core::BetterDirection preferred_direction(std::string_view figure) {
  for (const BuiltInFigure& run_figure : kRunFigures)
    if (run_figure.name == figure) return run_figure.better;
  return core::BetterDirection::neither;
}

std::vector<std::string> figure_names(const Lab& lab) {
  std::vector<std::string> names;
  for (const BuiltInFigure& figure : kRunFigures) names.emplace_back(figure.name);
  std::set<std::string> metrics;
  for (const auto* metric : lab.system.metrics()) metrics.emplace(metric->name);
  for (const auto& name : metrics) {
    if (is_counter(name)) {
      names.push_back(name);
    } else {
      names.push_back(is_timing(name) ? name + " p50" : aggregate_name("max", name));
      names.push_back(is_timing(name) ? name + " p99" : aggregate_name("min", name));
    }
  }
  return names;
}

std::vector<std::string> figures_in_conditions(const Lab& lab) {
  std::vector<std::string> names;
  for (const auto& step : lab.steps)
    for (const auto& condition : step.until) {
      if (condition.kind != Condition::Kind::compare) continue;
      add_operand_figure(condition.left, names);
      add_operand_figure(condition.right, names);
    }
  return names;
}

}  // namespace guide
