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
  if (operand.what == kSuccess || operand.what == kFailures)
    name = "operations failed";  // Over the whole run.
  // A timing has only percentiles.
  if (name.ends_with(')') && is_timing(operand.what)) name = operand.what + " p50";
  if (!std::ranges::contains(names, name)) names.push_back(name);
}

// The time after an earlier copy of a run's state.
struct Period {
  const LabState &now, &since;
  // Of the users' requests that have ended in it.
  double answered = 0, failed = 0, unknown = 0;
};

Period period_between(const LabState& since, const LabState& now) {
  const auto all_of = [](const LabState& state) {
    return state.account().requests(core::kStart, core::Time::max());
  };
  const outcome::Requests before = all_of(since), after = all_of(now);
  const auto increase = [](std::uint64_t from, std::uint64_t to) {
    return static_cast<double>(to - std::min(from, to));
  };
  return {.now = now,
          .since = since,
          .answered = increase(before.answered(), after.answered()),
          .failed = increase(before.failed - before.unknown, after.failed - after.unknown),
          .unknown = increase(before.unknown, after.unknown)};
}

double elapsed_seconds(const Period& period) {
  return std::chrono::duration<double>(period.now.now() - period.since.now()).count();
}

template <std::uint64_t LabState::*kCount>
double counter_delta(const Period& period) {
  return static_cast<double>(period.now.*kCount - period.since.*kCount);
}

template <double Period::*kCount>
double request_count(const Period& period) {
  return period.*kCount;
}

// NaN for a run of zero length.
double goodput(const Period& period) {
  const double seconds = elapsed_seconds(period);
  return seconds > 0 ? period.answered / seconds : std::nan("");
}

double violation_figure(const Period& period) {
  return (period.now.violation().empty() ? 0 : 1) - (period.since.violation().empty() ? 0 : 1);
}

// A figure that every run has, regardless of its mechanisms.
struct BuiltInFigure {
  std::string_view name, unit;
  double (*value)(const Period& period);
  core::BetterDirection better = core::BetterDirection::neither;
};
constexpr BuiltInFigure kRunFigures[] = {
    {"length", "s", elapsed_seconds},
    {"events", "", counter_delta<&LabState::events>},
    {"messages sent", "", counter_delta<&LabState::all_sent>},
    {"messages delivered", "", counter_delta<&LabState::all_delivered>},
    {"messages dropped", "", counter_delta<&LabState::all_dropped>, core::BetterDirection::lower},
    {"crashes", "", counter_delta<&LabState::crashes>, core::BetterDirection::lower},
    {"commands", "", counter_delta<&LabState::commands>},
    {"operations ok", "", request_count<&Period::answered>, core::BetterDirection::higher},
    {"operations failed", "", request_count<&Period::failed>, core::BetterDirection::lower},
    {"operations unknown", "", request_count<&Period::unknown>, core::BetterDirection::lower},
    {"guarantees broken", "", violation_figure, core::BetterDirection::lower},
    {"operations ok a second", "/s", goodput, core::BetterDirection::higher}};

}  // namespace

std::vector<Figure> figures_of(const LabState& facts) { return figures_of(facts, LabState({})); }

std::vector<Figure> figures_of(const LabState& facts, const LabState& since) {
  std::vector<Figure> figures;
  const Period period = period_between(since, facts);
  for (const BuiltInFigure& figure : kRunFigures) {
    const double value = figure.value(period);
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

std::vector<Figure> final_gauge_figures(const LabState& facts) {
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

std::vector<Figure> mean_figures(const LabState& facts, const LabState& since) {
  std::vector<Figure> figures;
  for (const auto& name : facts.metric_names()) {
    const std::optional<double> mean = facts.mean_since(name, since);
    if (mean && is_timing(name)) figures.push_back({name + " mean", "ms", *mean});
    else if (mean) figures.push_back({aggregate_name("mean", name), "", *mean});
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
