#include "labs/analysis/review/incidents/fault_diagnosis.h"

#include "labs/analysis/review/incidents/storms.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/format.h"

namespace review {
namespace {

using Type = Weakness::Type;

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

// Empty unless some nodes of the group are left, and are of no help.
std::string describe_survivors(const world::System& system, const Trial& trial) {
  const world::Group& group = *system.find(trial.fault.target);
  const double lost = share_lost(system, group, trial.fault.victims),
               failed = worst_failures(trial.impact.outcome).requests.failed_share();
  if (holds_data(group))
    return group.shard_size() == 2 && trial.fault.victims.size() == 1
               ? " Its other node does not carry on alone."
               : "";
  return lost < 1 && std::abs(failed - lost) < lost / 5
             ? " Its callers go on sending requests to dead nodes."
             : "";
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

std::string describe_harm(const Impact& impact) {
  if (impact.recovery && !impact.stopped_job.empty())
    return "the timer of " + wording::group(impact.stopped_job) + " keeps failing";
  if (impact.recovery && impact.backlog)
    return "the backlog of " + wording::group(impact.backlog->subscriber) + " grows";
  const Failures failures = worst_failures(impact.outcome);
  if (failures.requests.failed == 0) return "requests pile up";
  if (impact.needs_job) return "some " + failures.name + " fail whenever a timer runs";
  if (impact.onset == core::Duration{})
    return (impact.gets_worse ? "in time " : "") + failures.clause();
  return "after " + wording::time(impact.onset) + ", " + failures.clause();
}

std::string describe_slowness(const Tail& tail) {
  return "the " + tail.name + " miss the required latency until the repair, with " +
         wording::milliseconds(tail.ms);
}

std::string describe_repair(const Impact& impact) {
  const std::string what = impact.repaired_first.empty()
                               ? "that"
                               : "only the node of " + wording::group(impact.repaired_first);
  return "When " + what + " is repaired after " + wording::time(*impact.repaired_after) +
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
                  describe_survivors(system, trial) +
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

std::optional<Cause> find_lost_write(Runner& runner, const Baseline& baseline,
                                     const std::string& group) {
  for (const Fault& fault : faults_of(baseline.warm->world(), FaultType::node_dies)) {
    if (fault.target != group || baseline.write_rate == 0) continue;
    Trial trial{.fault = fault, .impact = try_fault(baseline, fault)};
    trial.loss = count_lost_writes(runner, baseline.design, baseline, fault, trial.impact);
    if (trial.loss->lost > 0) return diagnose_loss(baseline.design.system, trial);
  }
  return std::nullopt;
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

std::optional<Cause> diagnose_retries(const Spike& spike) {
  const std::string group = spike.during.point.busiest;
  const double times = amplification(spike.during);
  const bool stays_down = !spike.after.recovery && spike.after.busiest.utilization >= kSaturated;
  if (times <= (stays_down ? 1.3 : 2) || spike.during.point.holds) return std::nullopt;
  return Cause{.weakness = {Type::retry_storm, group,
                            "When " + wording::group(group) +
                                " is overloaded, retries make its load " +
                                strings::format_fixed(times, 1) + " times as high" +
                                (stays_down ? ", and keep it down afterwards." : ".") +
                                advice_for_storm(spike.during),
                            spike.after.run}};
}

}  // namespace review
