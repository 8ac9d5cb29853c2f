#include "labs/analysis/review/causes/waits.h"

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"

namespace review {

const world::Group& slowest_hop(const LoadResult& load, const world::Group& start,
                                bool counts_failures) {
  const double long_ms = core::to_ms(longest_deadline(load.system)) / 4;
  const outcome::Connection* timeouts = nullptr;  // Those to the current hop, if they fail slowly.
  const auto badness = [&](const outcome::Connection& calls) {
    const bool is_too_quick =
        timeouts != nullptr && calls.mean_failure_ms() < timeouts->mean_failure_ms() / 4;
    const bool is_slow_lock = timeouts != nullptr &&
                              load.system.find(calls.callee)->contract.offer.is_lock() &&
                              calls.waited_ms() > timeouts->failure_ms / 2;
    std::uint64_t failed = 0;
    if (counts_failures)
      failed =
          calls.failed_share() >= kMaxFailedShare && !is_too_quick ? calls.failed : is_slow_lock;
    return std::pair(long_ms > 0 && calls.mean_wait_ms() > long_ms ? calls.calls : failed,
                     calls.mean_wait_ms());
  };
  std::set<std::string> visited{start.name};
  const world::Group* hop = &start;
  for (std::pair<std::uint64_t, double> least;;) {
    const outcome::Connection* worst = nullptr;
    for (const outcome::Connection& calls : load.outcome.connections)
      if (calls.caller == hop->name && calls.calls > 0 && !visited.contains(calls.callee) &&
          badness(calls) > (worst != nullptr ? badness(*worst) : least))
        worst = &calls;
    if (worst == nullptr) return *hop;
    least = {0, badness(*worst).second / 2};
    timeouts = long_ms > 0 && worst->mean_failure_ms() > 2 * long_ms ? worst : nullptr;
    visited.insert(worst->callee);
    hop = load.system.find(worst->callee);
  }
}

const world::Group* slowest_lock(const LoadResult& load, const world::Group& group) {
  const outcome::Connection* slowest = nullptr;
  for (const outcome::Connection& calls : load.outcome.connections)
    if (calls.caller == group.name && load.system.find(calls.callee)->contract.offer.is_lock() &&
        (slowest == nullptr || calls.waited_ms() > slowest->waited_ms()))
      slowest = &calls;
  return slowest != nullptr ? load.system.find(slowest->callee) : nullptr;
}

const world::Group* most_awaited_by(const LoadResult& load, std::string group) {
  std::set<std::string> visited{group};
  for (double least_ms = 0;;) {
    const outcome::Connection* longest = nullptr;
    for (const outcome::Connection& calls : load.outcome.connections)
      if (calls.caller == group && !visited.contains(calls.callee) &&
          calls.waited_ms() > (longest != nullptr ? longest->waited_ms() : least_ms))
        longest = &calls;
    if (longest == nullptr) return visited.size() > 1 ? load.system.find(group) : nullptr;
    least_ms = longest->waited_ms() / 2;
    group = longest->callee;
    visited.insert(group);
  }
}

std::string slow_card_or_link(const LoadResult& load, const std::set<std::string>& groups) {
  const double length_ms = core::to_ms(load.outcome.until - load.outcome.from);
  std::string slowest;
  double longest_ms = load.tail.median_ms / 4;
  for (const outcome::NodeLoad& node : load.outcome.nodes) {
    if (!groups.contains(node.group) || node.fullest != core::Resource::network || node.calls == 0)
      continue;
    const double ms = node.fullest_share * length_ms / static_cast<double>(node.calls);
    if (ms <= longest_ms) continue;
    slowest = outcome::name_resource(node.fullest, node.link, wording::group(node.group));
    longest_ms = ms;
  }
  return slowest;
}

std::string describe_long_handler(const LoadResult& load, const world::Group& group) {
  const HandlerNames own =
      handlers_behind(load.system, requests_to(load.tail.endpoint, load.tail.users));
  std::map<std::string, core::Duration> times;
  world::Group copy = group;
  change_actions(copy,
                 [&](const handlers::Action& action, const std::string& handler, std::size_t) {
                   if (action.is_work() && !action.varies() && !own.contains({group.name, handler}))
                     times[handler] += action.work_time().mean();
                 });
  const auto longest =
      std::ranges::max_element(times, {}, [](const auto& entry) { return entry.second; });
  if (longest == times.end() || core::to_ms(longest->second) < load.tail.ms / 2) return "";
  return " Each run of " + wording::group(group.name + ".on." + longest->first) +
         " keeps a worker for " + wording::time(longest->second) + ".";
}

bool is_near_its_queueing_limit(const LoadResult& load, const world::Group& group) {
  return group.contract.max_rate > 0 && has_any_setting(group, "limit.by=leaky_queue") &&
         std::ranges::any_of(load.outcome.nodes, [&](const outcome::NodeLoad& node) {
           return node.group == group.name &&
                  load.outcome.per_second(node.answered) / group.contract.max_rate >
                      node.utilization.value_or(0);
         });
}

bool has_long_queues(const LoadResult& load, const world::Group& group) {
  if (group.name != load.busiest.group) return false;
  if (load.busiest.utilization > kQueuesUp)
    return load.busiest_in_outage.utilization >= kNearlyFull;
  const auto is_held_up = [&](const outcome::Endpoint& endpoint) {
    const double slow_ms = endpoint.requests.percentile_ms(0.99).value_or(0);
    return slow_ms > core::to_ms(longest_deadline(load.system)) / 4 &&
           slow_ms > 50 * endpoint.requests.percentile_ms(0.5).value_or(0);
  };
  return load.busiest.resource == core::Resource::workers && load.busiest.utilization > 0.5 &&
         std::ranges::any_of(load.outcome.endpoints, is_held_up);
}

}  // namespace review
