#include "labs/analysis/review/incidents/storms.h"

#include "labs/analysis/review/wording.h"

namespace review {
namespace {

// No budget applies to what a client library repeats by itself.
bool is_repeated_by_library(const LoadResult& load) {
  double repeated = 0;
  for (const core::NodeId node : nodes_of(load.system, load.busiest.group))
    if (load.outcome.nodes[node - 1].has_library) repeated += load.usage.nodes[node].retries;
  for (const outcome::Connection& calls : load.outcome.connections)
    if (calls.callee == load.busiest.group) repeated -= 2 * static_cast<double>(calls.retries);
  return repeated > 0;
}

}  // namespace

double amplification(const LoadResult& load) {
  Usage::Node sum;
  for (const core::NodeId node : nodes_of(load.system, load.busiest.group)) {
    sum.calls += load.usage.nodes[node].calls;
    sum.retries += load.usage.nodes[node].retries;
  }
  return 1 + sum.retries / std::max(1.0, sum.calls);
}

std::string advice_for_storm(const LoadResult& load) {
  const std::string group = wording::group(load.busiest.group);
  if (is_repeated_by_library(load))
    return " The client library of " + group +
           " repeats slow calls. Raise `attempt_timeout` on the connections to it, or give it more "
           "headroom.";
  const auto retries = [](const outcome::Connection& calls) { return calls.retries > 0; };
  if (std::ranges::any_of(load.outcome.connections, retries))
    return " Give retries a budget, or shed load.";
  return " " + group +
         " stays busy with requests whose callers have given up. Let it take fewer at a time, or "
         "give it more headroom.";
}

}  // namespace review
