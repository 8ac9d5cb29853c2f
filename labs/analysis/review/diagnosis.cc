#include "labs/analysis/review/diagnosis.h"

#include <cmath>

#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"

namespace review {
namespace {

using Type = Weakness::Type;

constexpr double kComfortable = 0.6;  // Utilization.

Usage::Node usage_of_group(const world::System& system, const Usage& usage,
                           const std::string& group) {
  Usage::Node sum;
  for (const core::NodeId node : nodes_of(system, group)) {
    sum.calls += usage.nodes[node].calls;
    sum.retries += usage.nodes[node].retries;
    sum.answers += usage.nodes[node].answers;
    sum.answer_ms += usage.nodes[node].answer_ms;
  }
  return sum;
}

// Callees first, as far as a file lists them last.
std::vector<std::string> all_groups(const world::System& system) {
  std::vector<std::string> names;
  for (const world::Group& group : system.groups) names.insert(names.begin(), group.name);
  return names;
}

// Follows the slowest callee, as long as that takes most of the time. A store that reports no time
// is blamed for what its caller cannot account for.
const world::Group& slowest_hop(const LoadResult& load, const world::Group& caller,
                                double caller_ms, std::set<std::string> visited = {}) {
  if (!visited.insert(caller.name).second) return caller;
  const world::Group *slowest = nullptr, *silent = nullptr;
  double slowest_ms = caller_ms / 2;
  for (const core::Connection& to : caller.connections) {
    const Usage::Node callee = usage_of_group(load.system, load.usage, to.group);
    if (to.calls && callee.answers == 0 && silent == nullptr) silent = load.system.find(to.group);
    if (!to.calls || callee.answer_ms <= slowest_ms * callee.answers) continue;
    slowest = load.system.find(to.group);
    slowest_ms = callee.answer_ms / callee.answers;
  }
  if (slowest != nullptr) return slowest_hop(load, *slowest, slowest_ms, visited);
  const Usage::Node& node = load.usage.nodes[nodes_of(load.system, caller.name).front()];
  const double work_ms = 1000 *
                         node.busy_seconds[static_cast<std::size_t>(core::Resource::workers)] *
                         number_of(caller, caller.kind->descriptor.workers.count);
  return silent != nullptr && work_ms <= node.answer_ms / 2 ? *silent : caller;
}

// The largest share that any of its shards has lost.
double share_lost(const world::System& system, const world::Group& group, const Nodes& victims) {
  const Nodes nodes = nodes_of(system, group.name);
  std::vector<double> lost(group.cluster_count());
  for (std::size_t i = 0; i < nodes.size(); ++i)
    lost[i / group.shard_size()] += std::ranges::binary_search(victims, nodes[i]);
  return std::ranges::max(lost) / static_cast<double>(group.shard_size());
}

// Of the groups that have lost half of their nodes, the first whose loss alone is as bad.
std::string group_to_blame(const Baseline& baseline, const Fault& fault) {
  const world::System& system = baseline.warm->system();
  std::vector<const world::Group*> hit;
  for (const world::Group& group : system.groups)
    if (share_lost(system, group, fault.victims) >= 0.5) hit.push_back(&group);
  std::ranges::stable_sort(hit, std::greater(), [&](const world::Group* group) {
    return std::pair(share_lost(system, *group, fault.victims), holds_data(*group));
  });
  if (hit.size() > 1 && fault.victims != servers_of(system))
    for (const world::Group* group : hit) {
      Nodes victims;
      std::ranges::set_intersection(fault.victims, nodes_of(system, group->name),
                                    std::back_inserter(victims));
      if (!try_fault(baseline, {.command = "crash " + selector_of(baseline.warm->world(), victims)})
               .recovery)
        return group->name;
    }
  return hit.empty() ? "" : hit.front()->name;
}

std::string failures_of(const Impact& impact) {
  return wording::percent(impact.recovery ? impact.requests.failed_share() : impact.lasting_share) +
         " of the requests fail";
}

Cause diagnose_lost_place(const Baseline& baseline, const Trial& trial) {
  const world::System& system = baseline.warm->system();
  const Fault& fault = trial.fault;
  const std::string group = group_to_blame(baseline, fault);
  const bool is_partition = fault.type == FaultType::partition;
  std::string reason = trial.impact.requests.reason;
  if (!group.empty()) {
    const double share = share_lost(system, *system.find(group), fault.victims);
    reason = std::string(share == 1    ? "all"
                         : share > 0.5 ? "most"
                                       : "half") +
             " of " + wording::group(group) + (is_partition ? " is out of reach" : " is there");
  }
  return {.weakness = {.type = is_partition                         ? Type::needs_quorum
                               : fault.type == FaultType::zone_lost ? Type::one_zone
                                                                    : Type::one_region,
                       .group = group,
                       .sentence = fault.title + ", and " + failures_of(trial.impact) +
                                   wording::because(reason),
                       .run = trial.impact.run},
          .suspects = group.empty() ? all_groups(system) : std::vector<std::string>()};
}

}  // namespace

Cause diagnose_overload(const LoadResult& load) {
  const Busiest busiest = busiest_of(load.system, load.usage);
  const double failed = load.requests.failed_share();
  const std::string at = "At " + wording::rate(load.point.rate) + ", ",
                    name = wording::group(busiest.group);
  if (!load.over_limit.empty())
    return {.weakness = {Type::errors, load.over_limit,
                         at + wording::group(load.over_limit) + " is over its rate limit.",
                         load.point.load_run}};
  if (busiest.utilization < kNearlyFull)
    return {.weakness = {Type::errors, "",
                         failed == 0 ? at + "requests pile up, although no node is saturated."
                                     : at + wording::percent(failed) + " of the requests fail" +
                                           wording::because(load.requests.reason),
                         load.point.load_run},
            .suspects = all_groups(load.system)};
  const world::Group& group = *load.system.find(busiest.group);
  const bool is_consumer = std::ranges::any_of(group.connections, &core::Connection::subscribes);
  if (is_consumer && failed < kMaxFailedShare)
    return {.weakness = {Type::backlog, group.name,
                         at + name + " falls behind its messages, though users see no error.",
                         load.point.load_run}};
  // A leader is meant to be busier than its followers.
  if (busiest.group_utilization < kComfortable && group.kind->works)
    return {.weakness = {Type::hot_spot, group.name,
                         at + "one node of " + name + " is saturated, while the group is " +
                             wording::percent(busiest.group_utilization) + " busy.",
                         load.point.load_run}};
  return {
      .weakness = {
          Type::bottleneck, group.name,
          at + name + " is saturated" +
              (failed > 0 ? ", and " + wording::percent(failed) + " of the requests fail." : "."),
          load.point.load_run}};
}

Cause diagnose_latency(const LoadResult& load) {
  if (!load.point.holds || std::isinf(load.point.tail_ms)) return diagnose_overload(load);
  const LoadPoint& point = load.point;
  // Between regions, a queue must be long to matter.
  if (point.utilization > (spans_regions(load.system) ? kNearlyFull : kComfortable))
    return {.weakness = {Type::bottleneck, point.busiest,
                         "Requests queue at " + wording::group(point.busiest) + ", which is " +
                             wording::percent(point.utilization) + " busy.",
                         point.run},
            .growth = point.utilization / 0.45};
  const world::Group& users = *std::ranges::find_if(load.system.groups, is_users);
  const world::Group& hop = slowest_hop(
      load, users, load.requests.waited_ms / static_cast<double>(load.requests.ended()));
  std::set<std::string> stores = stores_behind(load.system, hop);
  for (const world::Group& group : load.system.groups)
    if (is_cache(group)) stores.insert(group.name);
  return {.weakness = {Type::slow_path, hop.name,
                       is_users(hop)
                           ? "The time goes into the way between the users and the servers."
                           : "The slowest requests wait for " + wording::group(hop.name) + ".",
                       point.run},
          .suspects = {stores.begin(), stores.end()}};
}

Cause diagnose_staleness(const world::System& system, const ConsistencyResult& search) {
  Cause cause{.weakness = {Type::stale_reads, search.cache.empty() ? search.store : search.cache,
                           search.sentence, search.run}};
  for (const world::Group& group : system.groups)
    if (is_cache(group) || is_users(group) || !group.owner.empty() || group.name == search.store ||
        (search.store.empty() && holds_data(group)))
      cause.suspects.push_back(group.name);
  return cause;
}

Cause diagnose_outage(const Baseline& baseline, const Trial& trial) {
  const world::System& system = baseline.warm->system();
  const auto& [fault, impact, loss] = trial;
  const bool is_node = !fault.alike.empty();
  if (impact.recovery)
    return {
        .weakness = {Type::slow_failover, is_node ? fault.target : "",
                     fault.title + ", and requests " +
                         (impact.recovery > impact.stall ? "fail" : "fail or wait") + " for " +
                         wording::time(*impact.outage()) + wording::because(impact.requests.reason),
                     impact.run},
        .suspects = is_node ? std::vector<std::string>() : all_groups(system),
        .severity = (seconds(*impact.outage()) + 1) / (seconds(*impact.outage()) + 10)};
  // Workers that wait for a lost group are busy too.
  const bool has_lost_a_group = std::ranges::any_of(system.groups, [&](const world::Group& group) {
    return group.owner.empty() && !is_cache(group) &&
           share_lost(system, group, trial.fault.victims) == 1;
  });
  if (impact.busiest.utilization >= kNearlyFull && !has_lost_a_group)
    return {.weakness = {Type::no_headroom, impact.busiest.group,
                         fault.title + ", and " + wording::group(impact.busiest.group) +
                             " cannot take the load: " + failures_of(impact) + ".",
                         impact.run},
            .growth = 1.5};
  if (!is_node) return diagnose_lost_place(baseline, trial);
  return {.weakness = {
              fault.victims.size() == 1 ? Type::single_point : Type::double_failure, fault.target,
              fault.title + ", and " + failures_of(impact) + " until the repair.", impact.run}};
}

Cause diagnose_loss(const world::System& system, const Trial& trial) {
  const WriteLoss& loss = *trial.loss;
  const std::string group =
      system.find(trial.fault.target) != nullptr ? trial.fault.target : loss.store;
  return {.weakness = {Type::lost_writes, group,
                       trial.fault.title + ", and " +
                           strings::format_integer(lost_in_full(loss), "acknowledged write") +
                           (lost_in_full(loss) == 1 ? " is lost." : " are lost."),
                       loss.run}};
}

Causes diagnose_side_effects(const Baseline& baseline, const Trial& trial) {
  const auto& [fault, impact, loss] = trial;
  const world::Group& target = *baseline.warm->system().find(fault.target);
  if (impact.busiest.utilization < kSaturated || impact.busiest.group == target.name) return {};
  const world::Group& full = *baseline.warm->system().find(impact.busiest.group);
  const std::string name = wording::group(full.name);
  if (target.contract.offer.is_side_cache && holds_data(full))
    return {{.weakness = {Type::needs_cache, full.name,
                          name + " cannot live without " + wording::group(target.name) +
                              ": it is saturated, and " + failures_of(impact) + ".",
                          impact.run}}};
  if (fault.type != FaultType::slow || impact.recovery ||
      std::ranges::count(full.to, target.name) == 0)
    return {};
  return {{.weakness = {Type::cascade, full.name,
                        fault.title + ", and all workers of " + name +
                            " wait for it: " + failures_of(impact) + ".",
                        impact.run}}};
}

std::optional<Cause> diagnose_retries(const Baseline& baseline, const Spike& spike) {
  const world::System& system = baseline.warm->system();
  const std::string group = spike.during.point.busiest;
  const Usage::Node messages = usage_of_group(system, spike.during.usage, group);
  const bool stays_down = !spike.after.recovery && spike.after.busiest.utilization >= kSaturated;
  if (messages.retries <= (stays_down ? 0.3 : 1) * messages.calls || spike.during.point.holds)
    return std::nullopt;
  return Cause{
      .weakness = {
          Type::retry_storm, group,
          "When " + wording::group(group) + " is overloaded, retries make its load " +
              strings::format_fixed(1 + messages.retries / std::max(1.0, messages.calls), 1) +
              " times as high" + (stays_down ? ", and keep it down afterwards." : ".") +
              " They need a budget.",
          spike.after.run}};
}

}  // namespace review
