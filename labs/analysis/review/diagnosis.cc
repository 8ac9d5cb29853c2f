#include "labs/analysis/review/diagnosis.h"

#include <cmath>

#include "labs/analysis/review/trials/slow_request.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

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
  }
  return sum;
}

// Callees first, as far as a file lists them last.
std::vector<std::string> all_groups(const world::System& system) {
  std::vector<std::string> names;
  for (const world::Group& group : system.groups) names.insert(names.begin(), group.name);
  return names;
}

// Follows the calls that fail most, or else the slowest, as long as they account for most of the time.
// But once one call has taken much of a request's time, the next may fail only because none is left.
const world::Group& slowest_hop(const LoadResult& load, const world::Group& start,
                                bool counts_failures = true) {
  const double long_ms = core::to_ms(longest_deadline(load.system)) / 4;
  const auto badness = [&](const outcome::Connection& calls) {
    const std::uint64_t failed =
        counts_failures && calls.failed_share() >= kMaxFailedShare ? calls.failed : 0;
    return std::pair(long_ms > 0 && calls.mean_answer_ms() > long_ms ? calls.calls : failed,
                     calls.mean_answer_ms().value_or(1e9));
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
    visited.insert(worst->callee);
    hop = load.system.find(worst->callee);
  }
}

const world::Group& slowest_users(const LoadResult& load) {
  const auto slowest = std::ranges::max_element(
      load.outcome.user_groups, {},
      [](const outcome::Endpoint& users) { return latency_ms(users.requests, 0.99); });
  if (slowest != load.outcome.user_groups.end()) return *load.system.find(slowest->name);
  return *std::ranges::find_if(load.system.groups, world::is_users);
}

std::string awaited(const world::Group& group) {
  return (group.contract.offer.is_lock() ? "a lock at " : "") + wording::group(group.name);
}

// Empty unless requests time out that would only have taken a little longer.
std::string describe_short_timeout(const LoadResult& load) {
  const outcome::Requests& worst = load.failures.requests;
  if (worst.failed == 0) return "";
  const world::Group& users = slowest_users(load);
  const core::Duration work = longest_work(load.system), deadline = longest_deadline(load.system);
  const std::string_view setting = users.kind->descriptor.load.deadline;
  const bool is_deadline_near = !setting.empty() && 5 * work > deadline;
  std::string advice = ", so each connection on the way to it needs a longer `timeout`.";
  if (is_deadline_near)
    advice += " The users give up after " + wording::time(deadline) +
              " in any case, unless you raise " +
              wording::group(users.name + "." + std::string(setting)) + ".";
  if (2 * worst.unknown > worst.ended() &&
      worst.waited_ms < core::to_ms(work) * static_cast<double>(worst.ended()))
    return " One step takes " + wording::time(work) + advice;
  if (2 * worst.unknown <= worst.failed) return "";
  double waited_ms = worst.waited_ms;
  for (const auto& [length, count] : worst.latencies)
    waited_ms -= core::to_ms(length) * static_cast<double>(count);
  waited_ms /= static_cast<double>(worst.failed);
  // A request that is usually far faster has waited in a queue, and more time is no cure for that.
  if (waited_ms > 6 * std::max(core::to_ms(work), worst.percentile_ms(0.5).value_or(0))) return "";
  const double slow_ms = worst.percentile_ms(0.99).value_or(0);
  if ((waited_ms > 0.8 * core::to_ms(deadline) && !is_deadline_near) || waited_ms < 0.9 * slow_ms ||
      waited_ms > 2 * slow_ms)
    return "";
  return " They time out after " + wording::milliseconds(waited_ms) + ". Most of that goes to " +
         awaited(slowest_hop(load, users, /*counts_failures=*/false)) + advice;
}

std::string full_resource(const Busiest& busiest, const std::string& where) {
  if (busiest.resource == core::Resource::workers) return "all workers of " + where + " are busy";
  if (busiest.resource == core::Resource::inbox)
    return where + " handles as many messages at a time as its `concurrency` allows";
  if (busiest.resource == core::Resource::network)
    return "a link or the network card of " + where + " is saturated";
  return "the " + core::text(busiest.resource) + " of " + where + " is saturated";
}

// By Little's law, its own work explains only so many busy workers. The others are held during a call.
std::string describe_held_workers(const LoadResult& load) {
  world::Group group = *load.system.find(load.busiest.group);
  std::map<std::string, core::Duration> handlers;
  core::Duration longest{};
  change_actions(group, [&](const handlers::Action& action, const std::string& name, std::size_t) {
    if (action.is_work()) longest = std::max(longest, handlers[name] += action.work_time().mean());
  });
  double rate = 0;
  for (const outcome::Connection& calls : load.outcome.connections)
    if (calls.callee == group.name) rate += load.outcome.per_second(calls.calls + calls.retries);
  const double working = rate * seconds(longest + service_time(group));
  const double workers =
      static_cast<double>(group.count) * number_of(group, group.kind->descriptor.workers.count);
  const world::Group& hop = slowest_hop(load, group, /*counts_failures=*/false);
  if (load.busiest.resource != core::Resource::workers || rate == 0 || 2 * working >= workers ||
      hop.name == group.name)
    return "";
  return " Most of those workers wait for " + awaited(hop) + ".";
}

// Those that do not wait for any other group, so that they need more room whatever else is done.
std::vector<std::string> other_saturated_groups(const LoadResult& load) {
  std::vector<std::string> names;
  for (const world::Group& group : load.system.groups)
    if (group.name != load.busiest.group && group.to.empty() &&
        busiest_in(load.outcome, group.name).utilization >= kSaturated)
      names.push_back(group.name);
  return names;
}

// For a request that has spent most of its time in the network.
std::string describe_distance(const SlowRequest& slow) {
  const auto end = [&](const record::NodeInfo& node) {
    const std::string name = wording::group(node.group);
    if (slow.caller.location.region == slow.callee.location.region) return name;
    return name + " in " + std::string(core::title_of(node.location.region));
  };
  const std::string from = end(slow.caller), to = end(slow.callee);
  return "The slowest requests spend their time in the network, between " +
         (from == to ? "the nodes of " : from + " and ") + to + ".";
}

// A request has spent most of its time in a queue, although the node has room on average.
Cause diagnose_brief_queues(const LoadResult& load, const SlowRequest& slow) {
  const std::string group = slow.slowest_group();
  return {.weakness = {Type::bottleneck, group,
                       "Requests queue at " + wording::group(group) +
                           " whenever slow requests or a burst take all workers of a node. One "
                           "slow request takes " +
                           slow.breakdown + ".",
                       load.point.run},
          .needs_workers = true};
}

Cause diagnose_backlog(const LoadResult& load) {
  const outcome::Subscription& behind = *load.queue.subscription;
  const world::Group& subscriber = *load.system.find(behind.subscriber);
  const double published = load.outcome.per_second(behind.published);
  const double processed = load.outcome.per_second(behind.processed);
  std::string sentence = load.occasion + ", the backlog of " + wording::group(subscriber.name) +
                         " grows. " + "Messages arrive at " + wording::rate(published) +
                         ", and are processed at " + wording::rate(processed) + ".";
  const world::Group& hop = slowest_hop(load, subscriber);
  std::string group = subscriber.name;
  const Busiest own = busiest_in(load.outcome, group), callee = busiest_in(load.outcome, hop.name);
  // An inbox is also full of messages that fail, or that queue for a lock.
  const bool is_held_up = own.resource == core::Resource::inbox &&
                          (behind.always_fails() || hop.contract.offer.is_lock());
  const Busiest& full = callee.utilization >= kNearlyFull ? callee : own;
  if (full.utilization >= kNearlyFull && !(is_held_up && full.group == own.group)) {
    group = full.group;
    if (group == subscriber.name && own.group_utilization < kComfortable)
      sentence +=
          " Only some nodes of " + wording::group(group) +
          " get messages, so more nodes will not help. Look for too few partitions, or a hot key.";
    else sentence += " " + strings::capitalize(full_resource(full, wording::group(group))) + ".";
    if (full.resource == core::Resource::inbox && &hop != &subscriber)
      sentence += " Each waits for " + awaited(hop) + ".";
  } else if (behind.always_fails()) {
    sentence += " Every attempt fails.";
  } else if (&hop != &subscriber && (own.utilization < 0.05 || is_held_up)) {
    sentence += " Each waits for " + awaited(hop) + ".";
  } else {
    sentence += " No node is saturated, so look for a hot key or too few partitions.";
  }
  return {.weakness = {Type::backlog, group, sentence, load.point.load_run},
          .growth = std::clamp(published / std::max(processed, 1e-3) / 0.7, 1.3, 16.0)};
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
      const Impact alone =
          try_fault(baseline, {.command = "crash " + selector_of(baseline.warm->world(), victims)});
      if (alone.is_lasting()) return group->name;
    }
  return hit.empty() ? "" : hit.front()->name;
}

// With the two times that the table of faults shows.
std::string describe_failover(const Impact& impact) {
  const std::string outage = wording::time(*impact.outage());
  if (impact.recovery == core::Duration{}) return "requests wait for " + outage;
  const std::string errors = "requests fail for " + wording::time(*impact.recovery);
  return impact.stall == core::Duration{} ? errors
                                          : errors + " and are back to normal after " + outage;
}

// Nullopt unless a subscriber has lost some of its nodes, and the others work but fall behind.
std::optional<Cause> diagnose_slow_survivors(const world::System& system, const Trial& trial) {
  const auto& behind = trial.impact.backlog;
  if (!trial.impact.recovery || !behind || behind->processed == 0 ||
      behind->processed >= behind->published || behind->failed > 0)
    return std::nullopt;
  const double lost = share_lost(system, *system.find(behind->subscriber), trial.fault.victims);
  if (lost == 0 || lost == 1) return std::nullopt;
  const double share =
      static_cast<double>(behind->processed) / static_cast<double>(behind->published);
  return Cause{
      .weakness = {Type::no_headroom, behind->subscriber,
                   trial.fault.title + ", and " + describe_harm(trial.impact) +
                       ". The rest of that group processes only " + wording::percent(share) +
                       " of the messages, although no node is saturated. Look for a hot key or too "
                       "few partitions.",
                   trial.impact.run},
      .growth = 1.5};
}

// Nullopt unless every call to the lost group is optional, and requests time out all the same.
std::optional<Cause> diagnose_late_fallback(const world::System& system, const Trial& trial) {
  const std::string& lost = trial.fault.target;
  std::set<bool> has_fallback;
  for (world::Group caller : system.groups) {
    if (is_users(caller) && std::ranges::count(caller.to, lost) > 0) return std::nullopt;
    change_actions(caller, [&](const handlers::Action& action) {
      if (action.group == lost) has_fallback.insert(action.fallback.has_value());
    });
  }
  const outcome::Requests& requests = trial.impact.outcome.all;
  if (has_fallback != std::set{true} || 2 * requests.unknown <= requests.failed)
    return std::nullopt;
  return Cause{.weakness = {Type::late_fallback, lost,
                            trial.fault.title + ", and " + describe_harm(trial.impact) +
                                " until the repair. Calls to " + wording::group(lost) +
                                " have a fallback, but their `timeout` is too long for it to help.",
                            trial.impact.run}};
}

// Empty unless the harm has begun late, and the run had a shorter TTL or lifetime than the design has.
std::string describe_shortened_period(const Baseline& baseline, const Impact& impact) {
  const Period drawn = horizon_of(baseline.design.system);
  if (impact.onset == core::Duration{} ||
      drawn.length <= horizon_of(baseline.warm->system()).length)
    return "";
  return " That run has a shorter " + wording::group(drawn.group + "." + drawn.setting) +
         ", so it may really take up to " + wording::time(drawn.length) + ".";
}

Cause diagnose_lost_place(const Baseline& baseline, const Trial& trial) {
  const world::System& system = baseline.warm->system();
  const Fault& fault = trial.fault;
  const std::string group = group_to_blame(baseline, fault);
  const bool is_partition = fault.type == FaultType::partition;
  std::string reason = trial.impact.outcome.all.reason;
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
                       .sentence = fault.title + ", and " + describe_harm(trial.impact) +
                                   wording::because(reason),
                       .run = trial.impact.run},
          .suspects = group.empty() ? all_groups(system) : std::vector<std::string>()};
}

}  // namespace

Causes diagnose_data(const Design& design) {
  const world::System system = system_with_data(design);
  Causes causes;
  for (const world::Group& group : system.groups) {
    if (world::data_error(system, group).empty()) continue;
    const auto held = static_cast<double>(group.data_per_node());
    const auto disk = static_cast<double>(system.machine_of(group).disk);
    causes.push_back(
        {.weakness = {Type::too_much_data, group.name,
                      "The data does not fit. Each node of " + wording::group(group.name) +
                          " would hold " + strings::format_bytes(held) + " on a disk of " +
                          strings::format_bytes(disk) + "."},
         .growth = held / disk / 0.8});
  }
  if (design.requirements.data_bytes > 0 &&
      std::ranges::max(system.groups, {}, &world::Group::data).data == 0)
    causes.push_back(
        {.weakness = {Type::too_much_data, "", "The system has no store for its data."}});
  return causes;
}

Causes diagnose_dual_writes(const world::System& system) {
  Causes causes;
  for (const world::Group& group : system.groups) {
    const bool publishes = std::ranges::any_of(group.connections, [](const core::Connection& to) {
      return to.calls && to.offer.is_topic();
    });
    for (const core::Guarantee& guarantee : group.contract.offer.guarantees)
      if (publishes && !is_users(group) && guarantee.property == core::Property::published &&
          !guarantee.holds)
        causes.push_back(
            {.weakness = {Type::dual_write, group.name,
                          "A row may never get its message, unless that goes `via outbox`" +
                              wording::because(guarantee.reason)}});
  }
  return causes;
}

Causes diagnose_duplicates(const LoadResult& load) {
  Causes causes;
  for (const outcome::Subscription& messages : load.outcome.subscriptions)
    if (load.point.holds && messages.doubled > 2 && messages.published > 0)
      causes.push_back(
          {.weakness = {Type::doubled_effect, messages.subscriber,
                        "Even without a fault, " + wording::group(messages.subscriber) +
                            " processes " +
                            wording::percent(static_cast<double>(messages.doubled) /
                                             static_cast<double>(messages.published)) +
                            " of its messages again. Check how long " +
                            wording::group(messages.broker) + " waits before it sends one again.",
                        load.point.load_run}});
  return causes;
}

Cause diagnose_overload(const LoadResult& load) {
  const Busiest& busiest = load.busiest;
  const std::string at = load.occasion + ", ", name = wording::group(busiest.group);
  const Evidence& run = load.point.load_run;
  const bool fails = load.failures.requests.failed > 0;
  if (load.rising)
    return {.weakness = {Type::bottleneck, load.rising->group,
                         at + wording::group(load.rising->group) +
                             " falls ever further behind: see its plot \"" + load.rising->name +
                             "\".",
                         run}};
  if (!load.refusing_broker.empty())
    return {.weakness = {
                Type::errors, load.refusing_broker,
                at + wording::group(load.refusing_broker) +
                    " refuses messages, and their relay drops them. Check its limit on their size.",
                run}};
  if (!load.over_limit.empty())
    return {.weakness = {Type::errors, load.over_limit,
                         at + wording::group(load.over_limit) + " is over its rate limit.", run}};
  if (load.queue.subscription && load.queue.rises() && !load.failures.are_too_many())
    return diagnose_backlog(load);
  if (!load.queue.relay.empty() && load.queue.rises() && !load.failures.are_too_many())
    return {.weakness = {Type::backlog, load.queue.relay,
                         at + wording::group(load.queue.relay) +
                             " publishes messages more slowly than they are committed. Look for a "
                             "slow or distant broker.",
                         run}};
  if (busiest.utilization < kNearlyFull) {
    const world::Group& hop = slowest_hop(load, slowest_users(load));
    std::string sentence = at + "requests pile up, although no node is saturated.";
    const std::string timeout = describe_short_timeout(load);
    const bool is_explained = hop.contract.offer.is_lock() || !timeout.empty();
    if (fails)
      sentence = at + load.failures.clause() +
                 wording::because(is_explained ? "" : load.failures.requests.reason) + timeout;
    if (hop.name == load.contended_store)
      sentence += " Transactions queue for a row lock in " + wording::group(hop.name) +
                  ". Look for a key that they all change.";
    else if (!fails || hop.contract.offer.is_lock())
      sentence += " They wait for " + awaited(hop) + ".";
    return {.weakness = {Type::errors, "", sentence, run}, .suspects = all_groups(load.system)};
  }
  // A leader is meant to be busier than its followers.
  if (busiest.group_utilization < kComfortable && load.system.find(busiest.group)->kind->works)
    return {.weakness = {Type::hot_spot, busiest.group,
                         at + full_resource(busiest, "one node of " + name) +
                             ", while the group is " + wording::percent(busiest.group_utilization) +
                             " busy.",
                         run}};
  Cause cause{.weakness = {Type::bottleneck, busiest.group,
                           at + full_resource(busiest, name) +
                               (fails ? ", and " + load.failures.clause() : "") + "." +
                               describe_held_workers(load),
                           run},
              .suspects = other_saturated_groups(load)};
  for (const std::string& other : cause.suspects)
    cause.weakness.sentence += " " + wording::group(other) + " is saturated too.";
  return cause;
}

Cause diagnose_latency(Runner& runner, const Design& design, const LoadResult& load) {
  // No user waits for a subscriber.
  const bool is_overloaded =
      !load.point.holds && (!load.queue.subscription || load.failures.are_too_many());
  if (is_overloaded || std::isinf(load.point.tail_ms)) return diagnose_overload(load);
  const LoadPoint& point = load.point;
  std::optional<SlowRequest> slow = trace_slow_request(runner, design, load);
  const std::string example = slow ? " One slow request takes " + slow->breakdown + "." : "";
  // The busiest group may hold nobody up. Between regions, a queue must be long to matter.
  if (load.busiest.resource != core::Resource::inbox &&
      point.utilization > (spans_regions(load.system) ? kNearlyFull : kComfortable) &&
      (!slow || slow->shares[point.busiest] > 0.1))
    return {.weakness = {Type::bottleneck, point.busiest,
                         "Requests queue at " + wording::group(point.busiest) + ", which is " +
                             wording::percent(point.utilization) + " busy." + example,
                         point.run},
            .growth = point.utilization / 0.45};
  if (slow && slow->queued_share > 0.5 && !slow->shares.empty())
    return diagnose_brief_queues(load, *slow);
  // The means of the connections say little about a rare request, so a trace comes first.
  const world::Group* const traced = slow ? load.system.find(slow->slowest_group()) : nullptr;
  const world::Group& hop = traced != nullptr ? *traced : slowest_hop(load, slowest_users(load));
  std::set<std::string> stores = stores_behind(load.system, hop);
  for (const world::Group& group : load.system.groups)
    if (is_cache(group)) stores.insert(group.name);
  std::string where = "The slowest requests wait for " + awaited(hop) + ".";
  if (slow && traced == nullptr && !slow->callee.group.empty()) where = describe_distance(*slow);
  else if (is_users(hop))
    where = "The slowest requests spend their time between the users and the servers.";
  return {.weakness = {Type::slow_path, hop.name, where + example, point.run},
          .suspects = {stores.begin(), stores.end()}};
}

Cause diagnose_staleness(const world::System& system, const Finding& search) {
  Cause cause{.weakness = {Type::stale_reads, search.cache.empty() ? search.store : search.cache,
                           search.sentence, search.run}};
  for (const world::Group& group : system.groups)
    if (is_cache(group) || is_users(group) || !group.owner.empty() || group.name == search.store ||
        (search.store.empty() && holds_data(group)))
      cause.suspects.push_back(group.name);
  return cause;
}

std::string describe_harm(const Impact& impact) {
  if (impact.recovery && !impact.stopped_job.empty())
    return "the timer of " + wording::group(impact.stopped_job) + " keeps failing";
  if (impact.recovery && impact.backlog)
    return "the backlog of " + wording::group(impact.backlog->subscriber) + " grows";
  const Failures failures = worst_failures(impact.outcome);
  if (failures.requests.failed == 0) return "requests pile up";
  if (impact.onset == core::Duration{}) return failures.clause();
  return "after " + wording::time(impact.onset) + ", " + failures.clause();
}

std::string describe_slowness(const Tail& tail) {
  return "the " + tail.name + " miss the required latency until the repair, with " +
         wording::milliseconds(tail.ms);
}

std::string describe_repair(const Impact& impact) {
  return "When that is repaired after " + wording::time(*impact.repaired_after) +
         (impact.recovery == core::Duration{} ? ", requests wait for " : ", requests fail for ") +
         (impact.recovery ? wording::time(*impact.outage()) : "as long as the run lasts") +
         wording::because(impact.outcome.all.reason);
}

std::string describe_later_risk(const Trial& trial) {
  const std::string& risk = trial.impact.later_risk.sentence;
  return trial.fault.title + ", and then" + risk.substr(risk.find(' '));
}

Cause diagnose_outage(const Baseline& baseline, const Trial& trial) {
  const world::System& system = baseline.warm->system();
  const auto& [fault, impact, loss] = trial;
  const bool is_node = !fault.alike.empty();
  if (impact.repaired_after)
    return {.weakness = {Type::slow_failover, is_node ? fault.target : "",
                         fault.title + ". " + describe_repair(impact), impact.run},
            .suspects = all_groups(system)};
  if (!impact.is_lasting() && !impact.late_subscriber.empty())
    return {.weakness = {Type::slow_failover, impact.late_subscriber,
                         fault.title + ", and messages wait at least " + wording::time(impact.lag) +
                             " for " + wording::group(impact.late_subscriber) + ".",
                         impact.run},
            .severity = 0.5};
  if (!impact.is_lasting())
    return {.weakness = {Type::slow_failover, is_node ? fault.target : "",
                         fault.title + ", and " + describe_failover(impact) +
                             wording::because(impact.outcome.all.reason),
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
                             " cannot take the load: " + describe_harm(impact) + ".",
                         impact.run},
            .growth = 1.5};
  if (const auto cause = diagnose_slow_survivors(system, trial)) return *cause;
  if (!is_node) return diagnose_lost_place(baseline, trial);
  if (const auto cause = diagnose_late_fallback(system, trial)) return *cause;
  return {.weakness = {
              fault.victims.size() == 1 ? Type::single_point : Type::double_failure, fault.target,
              fault.title + ", and " + describe_harm(impact) + " until the repair." +
                  (holds_data(*system.find(fault.target)) &&
                           system.find(fault.target)->shard_size() == 2 && fault.victims.size() == 1
                       ? " Its other node does not carry on alone."
                       : "") +
                  (impact.late_seconds.empty() ? "" : " Requests then fail while it catches up.") +
                  describe_shortened_period(baseline, impact),
              impact.run}};
}

Cause diagnose_loss(const world::System& system, const Trial& trial) {
  const WriteLoss& loss = *trial.loss;
  const std::string group =
      system.find(trial.fault.target) != nullptr ? trial.fault.target : loss.store;
  return {.weakness = {Type::lost_writes, group,
                       trial.fault.title + ", and " +
                           strings::format_integer(loss.lost, "acknowledged write") +
                           (loss.lost == 1 ? " is lost." : " are lost."),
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
                              ": it is saturated, and " + describe_harm(impact) + ".",
                          impact.run}}};
  if (fault.type != FaultType::slow || impact.recovery ||
      std::ranges::count(full.to, target.name) == 0)
    return {};
  return {{.weakness = {Type::cascade, full.name,
                        fault.title + ", and all workers of " + name +
                            " wait for it: " + describe_harm(impact) + ".",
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
