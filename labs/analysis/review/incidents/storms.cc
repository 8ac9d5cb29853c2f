#include "labs/analysis/review/incidents/storms.h"

#include "labs/analysis/review/wording.h"

namespace review {
namespace {

double amplification_at(const LoadResult& load, const std::string& group) {
  Usage::Node sum;
  for (const core::NodeId node : nodes_of(load.system, group)) {
    sum.calls += load.usage.nodes[node].calls;
    sum.retries += load.usage.nodes[node].retries;
  }
  return 1 + sum.retries / std::max(1.0, sum.calls);
}

// The group whose repeated calls load the busiest one. A network card is also filled by the calls that leave.
std::string target_of_retries(const LoadResult& load) {
  std::string target = load.busiest.group;
  for (const outcome::Connection& calls : load.outcome.connections)
    if (load.busiest.resource == core::Resource::network && calls.caller == load.busiest.group &&
        amplification_at(load, calls.callee) > amplification_at(load, target))
      target = calls.callee;
  return target;
}

// No budget applies to what a client library repeats by itself.
bool is_repeated_by_library(const LoadResult& load, const std::string& target) {
  double repeated = 0;
  for (const core::NodeId node : nodes_of(load.system, target))
    if (load.outcome.nodes[node - 1].has_library) repeated += load.usage.nodes[node].retries;
  for (const outcome::Connection& calls : load.outcome.connections)
    if (calls.callee == target) repeated -= 2 * static_cast<double>(calls.retries);
  return repeated > 0;
}

}  // namespace

double amplification(const LoadResult& load) {
  return amplification_at(load, target_of_retries(load));
}

std::string advice_for_storm(const LoadResult& load) {
  const std::string group = wording::group(load.busiest.group), target = target_of_retries(load);
  if (is_repeated_by_library(load, target))
    return " The client library of " + wording::group(target) +
           " repeats slow calls. Raise `attempt_timeout` on the connections to it, or give " +
           (target == load.busiest.group ? "it" : group) + " more headroom.";
  const auto retries = [](const outcome::Connection& calls) { return calls.retries > 0; };
  if (std::ranges::any_of(load.outcome.connections, retries))
    return " Give retries a budget, or shed load.";
  return " " + group +
         " stays busy with requests whose callers have given up. Let it take fewer at a time, or "
         "give it more headroom.";
}

}  // namespace review
