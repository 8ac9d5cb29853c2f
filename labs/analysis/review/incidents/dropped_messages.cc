#include "labs/analysis/review/incidents/dropped_messages.h"

#include "labs/analysis/review/growth/growth.h"
#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/incidents/faults.h"
#include "labs/analysis/review/proofs/lineage.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using namespace std::chrono_literals;

using GroupNames = std::set<std::string>;

// Whether a rule counts on that write, or else whether a user reads it or what is made of it.
bool is_relied_on(const Design& design, Topic topic, const DataUses& uses, const DataUse& write,
                  int copies_left = 3) {
  if (topic == Topic::rules)
    return std::ranges::any_of(design.requirements.rules, [&](const world::Rule& rule) {
      return rule.needs_final_values() &&
             can_be_same_key(strings::to_lower(write.key), rule.prefix + "{item}");
    });
  const auto is_passed_on = [&](const DataUse& read) {
    return copies_left > 0 && std::ranges::any_of(uses, [&](const DataUse& copy) {
             return copy.writes() && read.precedes(copy) && !copy.meets(write) &&
                    is_relied_on(design, topic, uses, copy, copies_left - 1);
           });
  };
  return !write.is_volatile() && std::ranges::any_of(uses, [&](const DataUse& read) {
    return read.reads() && read.meets(write) &&
           (read.timing == DataUse::Timing::awaited || is_passed_on(read));
  });
}

// A cache or a token may hide the loss of a whole group until it expires, and a timer may not have been due.
// Returns whether there is any such thing.
bool await_late_effects(Experiment& experiment, const Fault& fault, core::Time repaired) {
  const world::Group* const target = experiment.system().find(fault.target);
  if (target != nullptr && fault.victims.size() < target->shard_size()) return false;
  if (timers_of(experiment.system()).empty() && horizon_of(experiment.system()).length < 10s)
    return false;
  experiment.start_users();
  const core::Duration wait =
      std::min(horizon_of(experiment.system()).length, repaired - experiment.now() - 15s);
  if (wait > 0s) run_lightly_for(experiment, wait);
  for (const Period& timer : timers_of(experiment.system())) experiment.start_job(timer);
  return true;
}

// The line of an authority or a monitor leads to the group that needs it.
void add_supporting_groups(const world::System& system, GroupNames& needed) {
  for (const world::Group& group : system.groups)
    if (!is_users(group) && !group.kind->calls_interfaces() && !group.contract.offer.is_topic() &&
        std::ranges::find_first_of(group.to, needed) != group.to.end())
      needed.insert(group.name);
}

// A broker fills fastest at the peak, as far as that is affordable.
double rate_for_outages(const Requirements& required) {
  return std::max(required.load, std::min(required.peak, kCostlyPeak));
}

// A log that ignores the age of its messages keeps the last one of each key. That is enough only if each
// message replaces all that an earlier one with its key has done.
bool loses_effects_to_compaction(const Design& design, const world::Group& broker) {
  if (!has_any_setting(broker, broker.kind->descriptor.data.ignores_age)) return false;
  const Lineage lineage(design.system);
  return std::ranges::any_of(lineage.uses(), [&](const DataUse& message) {
    if (message.function != core::Function::send || message.store != &broker ||
        (mentions(message.key, "{id}") && lineage.tells_items_apart(message)))
      return false;
    const Steps effects = lineage.all([&](const DataUse& effect) {
      return effect.has_effect() && &effect != &message && own_hops(message, effect).empty();
    });
    return effects.empty() || !std::ranges::all_of(effects, [&](const DataUse* effect) {
             return overwrites(*effect) && !effect->is_conditional && !lineage.rewrites(*effect) &&
                    !mentions(effect->key, kNewNumber) && follows_from(effect->key, message.key);
           });
  });
}

// Empty if the broker has room for the messages of that outage, even if all go to one partition.
std::string excess_of_messages(const Design& design, const ActionCounts& actions,
                               const world::Group& broker, core::Duration outage) {
  constexpr double kBytesAroundMessage = 100;
  const world::System system = system_under_load(design, design.requirements.peak);
  if (loses_effects_to_compaction(design, broker))
    return "may have compacted its log, which leaves only the last message of each key. Turn "
           "compaction off, or publish with the key `{id}`.";
  if (has_any_setting(broker, broker.kind->descriptor.data.drops_when_full))
    return "may have dropped messages, as it does when a backlog is full. Let it block its "
           "publishers instead, or use a log.";
  if (const std::optional<double> age = age_limit(broker); age && *age < seconds(outage))
    return "may have dropped messages, since it keeps them only for " +
           wording::time(from_seconds(*age)) + ". Let it keep them longer.";
  double bytes = 0;
  for (const Inflow& inflow : inflows_of(trace_data(system, actions)))
    if (inflow.home().name == broker.name)
      bytes += inflow.gross_rate * (inflow.bytes + kBytesAroundMessage) * seconds(outage);
  for (const OwnSetting& room : own_settings(system, core::LateEffect::reserve))
    if (const double limit = number_of(*room.group, room.name); room.group->name == broker.name &&
                                                                room.declared->unit == "bytes" &&
                                                                limit > 0 && bytes > limit)
      return "has got up to " + strings::format_bytes(bytes) +
             " of messages, and may have dropped the oldest. Raise " +
             wording::group(room.full_name()) + ".";
  return "";
}

// Said of the broker, long after the last progress. Nobody tries a dead letter again.
std::string describe_undelivered(const outcome::Subscription& messages, Experiment& experiment) {
  const std::string which = strings::format_integer(messages.lost, "message") + " for " +
                            wording::group(messages.subscriber);
  for (const outcome::Subscription& lately :
       experiment.account().subscriptions(experiment.now() - 30s, experiment.now()))
    if (lately.subscriber == messages.subscriber && lately.topic == messages.topic &&
        lately.failed > 0)
      return "holds " + which +
             " that stay unprocessed after the repair. Look for one that always fails, and holds "
             "up the others.";
  return "has given up on " + which + ". Let it try more often, or keep more of them.";
}

// `is_quiet`: the users stop a second after the fault.
std::optional<DroppedMessages> drops_during(Experiment experiment, const Design& design,
                                            const Fault& fault, const GroupNames& subscribers,
                                            bool is_quiet) {
  constexpr double kEvents = 500'000;
  const core::Time began = experiment.now(),
                   repaired =
                       began +
                       (fault.type == FaultType::cut_off ? 1min : design.assumptions.repair_time);
  experiment.give(fault.command);
  const auto is_held_up = [&](const outcome::Subscription& messages) {
    return subscribers.contains(messages.subscriber) &&
           (messages.lost > 0 || messages.oldest_age > outcome::kLongWait);
  };
  const auto holds_any_up = [&] {
    if (is_quiet) {
      experiment.run_for(1s);
      experiment.give("load off");
    }
    measure_up_to(experiment, design, 15s, kEvents);
    return std::ranges::any_of(experiment.account().subscriptions(began, experiment.now()),
                               is_held_up);
  };
  if (!holds_any_up()) {
    if (!await_late_effects(experiment, fault, repaired)) return std::nullopt;
    if (!holds_any_up()) return std::nullopt;
  }
  measure_up_to(experiment, design, repaired - experiment.now(), kEvents);
  experiment.give("load off");
  measure_up_to(experiment, design, repaired - experiment.now(), kEvents);
  const core::Time ended = experiment.now();
  const auto dropped = [&](const outcome::Subscription& messages, core::Time back,
                           const std::string& how) {
    return Weakness{Weakness::Type::lost_writes, messages.broker,
                    fault.title + " and is back after " + wording::time(back - began) +
                        ". By then " + wording::group(messages.broker) + " " + how,
                    experiment.evidence(fault.title, ended)};
  };
  // The run may have ended before the repair would.
  for (const outcome::Subscription& messages : experiment.account().subscriptions(began, ended)) {
    if (!is_held_up(messages)) continue;
    if (const std::optional<double> age = age_limit(*design.system.find(messages.broker));
        age && *age < seconds(repaired - began))
      return {{dropped(messages, repaired,
                       "has dropped messages for " + wording::group(messages.subscriber) +
                           ", since it keeps them only for " + wording::time(from_seconds(*age)) +
                           ". Let it keep them longer.")}};
  }
  experiment.give(fault.repair);
  experiment.run_for(1s);
  for (const outcome::Subscription& messages : drain_subscriptions(experiment))
    if (subscribers.contains(messages.subscriber) && messages.lost > 0)
      return {{dropped(messages, ended, describe_undelivered(messages, experiment))}};
  return std::nullopt;
}

// The first stretch may still be that of a failover.
std::optional<DroppedMessages> doubt_about_attempts(Experiment experiment, const Design& design,
                                                    const Fault& fault,
                                                    const GroupNames& subscribers) {
  constexpr double kEvents = 200'000;
  if (fault.type == FaultType::cut_off) return std::nullopt;
  experiment.give(fault.command);
  std::optional<outcome::Subscription> flaky;
  for (const core::Duration wait : {15s, 70s}) {
    run_lightly_for(experiment, wait);
    const LoadResult later =
        measure_up_to(experiment, design, from_seconds(1000 / experiment.rate()), kEvents);
    flaky = flaky_subscription(later.system, later.outcome);
    if (!flaky || !subscribers.contains(flaky->subscriber)) return std::nullopt;
  }
  return {{.weakness = {Weakness::Type::lost_writes, flaky->broker,
                        fault.title + ", and " + describe_flaky(*flaky),
                        experiment.evidence(fault.title, experiment.now())},
           .is_certain = false}};
}

// A subscriber can also fall behind without any fault of its own. An outbox, a publisher that retries or an
// earlier broker keeps the messages of an outage, and sends them all at once after the repair.
std::optional<DroppedMessages> doubt_about_room(Experiment& warm, const Design& design,
                                                const outcome::Subscription& messages) {
  const core::Duration outage = design.assumptions.repair_time;
  const std::string excess = excess_of_messages(design, warm.action_counts(),
                                                *design.system.find(messages.broker), outage);
  if (excess.empty()) return std::nullopt;
  return {{.weakness = {Weakness::Type::lost_writes, messages.broker,
                        "An outage of " + wording::time(outage) + " can leave " +
                            wording::group(messages.subscriber) + " far behind. By then " +
                            wording::group(messages.broker) + " " + excess,
                        warm.evidence("Messages under load", warm.now())},
           .is_certain = false}};
}

}  // namespace

std::string doubt_about_brokers(const Design& design, const LoadResult& usual) {
  // A subscriber that has resumed still has to catch up.
  const core::Duration stall =
      std::max<core::Duration>(1min, 3 * design.requirements.survival->within);
  for (const world::Group& broker : design.system.groups) {
    const auto subscribes = [&](const world::Group& group) {
      return std::ranges::any_of(group.connections, [&](const core::Connection& to) {
        return to.subscribes && to.group == broker.name;
      });
    };
    if (!broker.contract.offer.is_topic() || std::ranges::none_of(design.system.groups, subscribes))
      continue;
    if (const std::string excess = excess_of_messages(design, usual.actions, broker, stall);
        !excess.empty())
      return "by the time that a subscriber has caught up after a fault, " +
             wording::group(broker.name) + " " + excess;
  }
  return "";
}

std::optional<DroppedMessages> find_dropped_messages(Runner& runner, const Design& design,
                                                     Topic topic) {
  GroupNames writers, subscribers, needed;
  const DataUses uses = trace_data(design.system);
  for (const DataUse& use : uses)
    if (use.timing != DataUse::Timing::awaited && use.writes() && use.is_sent_as_message() &&
        is_relied_on(design, topic, uses, use))
      writers.insert(use.service->name);
  if (writers.empty()) return std::nullopt;
  Experiment warm(runner, design, rate_for_outages(design.requirements));
  warm.set_pace({.floor = 1});
  warm_up(warm, design);
  // A subscription is known only once it has had a message.
  for (const Period& timer : timers_of(warm.system())) warm.start_job(timer);
  const outcome::Outcome calm = measure_window(warm, design, 2s).outcome;
  for (const outcome::Subscription& messages : calm.subscriptions) {
    GroupNames downstream;
    add_downstream(design.system, messages.subscriber, downstream);
    if (std::ranges::find_first_of(downstream, writers) == downstream.end()) continue;
    subscribers.insert(messages.subscriber);
    needed.merge(downstream);
  }
  add_supporting_groups(design.system, needed);
  std::vector<Fault> faults = faults_of(warm.world(), FaultType::node_dies, calm);
  std::ranges::copy_if(faults_of(warm.world(), FaultType::cut_off), std::back_inserter(faults),
                       [](const Fault& fault) { return fault.victims.size() > 1; });
  std::erase_if(faults, [&](const Fault& fault) { return !needed.contains(fault.target); });
  // A zone stays away far longer than a cut does.
  const auto takes_needed_node = [&](const Fault& zone) {
    return design.assumptions.zone_failures > 0 && zone.victims != servers_of(warm.system()) &&
           std::ranges::any_of(needed, [&](const std::string& group) {
             const Nodes nodes = nodes_of(warm.system(), group);
             return std::ranges::find_first_of(nodes, zone.victims) != nodes.end();
           });
  };
  std::ranges::copy_if(faults_of(warm.world(), FaultType::zone_lost), std::back_inserter(faults),
                       takes_needed_node);
  if (rate_for_outages(design.requirements) > design.requirements.load)
    for (Fault& fault : faults) fault.title += " at the peak";
  const bool has_queue =
      std::ranges::any_of(calm.subscriptions, [&](const outcome::Subscription& messages) {
        return design.system.find(messages.broker)->contract.offer.has_one_topic;
      });
  const auto may_give_up = [&](const outcome::Subscription& messages) {
    return !design.system.find(messages.broker)->kind->descriptor.keeps_order;
  };
  for (const auto& found : runner.map(faults, [&](const Fault& fault) {
         const auto busy = drops_during(warm, design, fault, subscribers, /*is_quiet=*/false);
         // In a long queue, each message gets few attempts. A short one uses them up far sooner.
         return busy || !has_queue
                    ? busy
                    : drops_during(warm, design, fault, subscribers, /*is_quiet=*/true);
       }))
    if (found) return found;
  if (std::ranges::any_of(calm.subscriptions, may_give_up))
    for (const auto& doubt : runner.map(faults, [&](const Fault& fault) {
           return doubt_about_attempts(warm, design, fault, subscribers);
         }))
      if (doubt) return doubt;
  for (const outcome::Subscription& messages : calm.subscriptions)
    if (subscribers.contains(messages.subscriber))
      if (auto doubt = doubt_about_room(warm, design, messages)) return doubt;
  for (const std::string& writer : writers)
    if (!needed.contains(writer))
      return {
          {.weakness =
               {Weakness::Type::lost_writes, writer,
                "No message has reached " + wording::group(writer) +
                    " under load, so no outage of it was tried. Make those messages more frequent.",
                warm.evidence("Messages under load", warm.now())},
           .is_certain = false}};
  return std::nullopt;
}

}  // namespace review
