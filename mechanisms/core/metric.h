// A mechanism's metrics, with names familiar to operators. Each is declared once as a constant next
// to the mechanism, and steps emit samples.
#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "mechanisms/core/timing/costs.h"

namespace core {

// Which direction is better when comparing runs. Latencies, losses and failures should be low, and
// successes high. Measures of work, size or position (entries, terms, signed offsets) are neutral.
enum class BetterDirection : std::uint8_t { neither, lower, higher };

struct Metric {
  enum class Kind { counter, gauge, timing };
  // What a metric says about any node or connection, whatever its mechanism. The account of a run
  // (labs/engine/outcome) reads these.
  enum class Meaning : std::uint8_t {
    none,
    utilization,    // Of one of the node's resources, in percent.
    response_time,  // Of one request that the node has answered.
    shed_request,   // Each sample is one request for which the node had no room or no time.
    lost_writes,    // A counter of writes that were acknowledged, and are gone.
    lock_wait,      // In ms, of a wait that this step has ended.
    conflict,       // A counter of the attempts of transactions that were aborted for another.
    finished_job,   // A counter of the runs of a timer's handler that did all their steps.
    unpublished,    // A gauge of the messages that are committed, and have reached no broker yet.
    // These are sampled with Step::sample_connection(). Each sample of a counter is one call.
    answered_call,
    failed_call,
    retry,
    call_time,      // Of one answered call, in ms.
    failure_time,   // Until one call has failed, in ms.
    pool_wait,      // In ms, of a call that has had to wait for its turn, up to this step.
    breaker_state,  // 0 closed, 1 half open, 2 open.
  };

  std::string_view name;  // Prometheus style: `consensus_leader_elections_total`.
  Kind kind = Kind::gauge;
  std::string_view unit;  // "", "ms", "bytes", "entries", "percent": for the axis.
  std::string_view help;  // One line.
  BetterDirection better = BetterDirection::neither;
  // For a gauge whose values are states numbered from 0: their names, separated by `|`, from normal
  // to worst. It is drawn as a strip of states over time.
  std::string_view states{};
  // For a counter that rises only on trouble: the text shown on the node, where `%` is replaced by
  // the amount. For a gauge, the text is shown from 1 upwards; for ms from one second, and for
  // percent from 50.
  std::string_view trouble{};
  // For a gauge that is 0 or 1: what holds when it is 1, as a clause.
  std::string_view flag{};
  // If set, exports have a series for each part that samples it, with the part's name as this label.
  std::string_view part_label{};
  Meaning meaning = Meaning::none;
  Resource resource{};           // For a utilization.
  std::string_view awaited{};    // For a pool_wait: "a free session".
  bool shows_detection = false;  // It changes when its node has noticed that another has failed.
};

constexpr Metric with_meaning(Metric::Meaning meaning, Metric metric) {
  metric.meaning = meaning;
  return metric;
}

constexpr Metric as_detection(Metric metric) {
  metric.shows_detection = true;
  return metric;
}

constexpr Metric utilization_of(Resource resource, std::string_view name, std::string_view help) {
  return {.name = name,
          .unit = "percent",
          .help = help,
          .meaning = Metric::Meaning::utilization,
          .resource = resource};
}

constexpr Metric wait_for(std::string_view awaited, std::string_view name, std::string_view help) {
  return {.name = name,
          .kind = Metric::Kind::timing,
          .unit = "ms",
          .help = help,
          .better = BetterDirection::lower,
          .meaning = Metric::Meaning::pool_wait,
          .awaited = awaited};
}

// Joins the metrics of a node and its parts into one list.
template <std::size_t... N>
constexpr auto concat_metrics(const std::array<const Metric*, N>&... lists) {
  std::array<const Metric*, (N + ...)> all{};
  std::size_t at = 0;
  const auto append = [&](const auto& list) {
    for (const Metric* metric : list) all[at++] = metric;
  };
  (append(lists), ...);
  return all;
}

// counter: the step reports an increment; the host keeps the total since the node last started.
// gauge: the step reports the value; an unchanged value is not recorded again.
// timing: every sample is kept (latencies); readers compute percentiles.

}  // namespace core
