#include "labs/analysis/review/incidents/dropped_messages.h"

#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/incidents/faults.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/trials/growth.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using namespace std::chrono_literals;

using GroupNames = std::set<std::string>;

// Whether a rule counts on that write, or else whether a user reads it.
bool is_relied_on(const Design& design, Topic topic, const DataUse& write) {
  if (topic == Topic::rules)
    return std::ranges::any_of(design.requirements.rules, [&](const world::Rule& rule) {
      return rule.needs_final_values() &&
             can_be_same_key(strings::to_lower(write.key), rule.prefix + "{item}");
    });
  return !write.is_volatile() &&
         std::ranges::any_of(trace_data(design.system), [&](const DataUse& read) {
           return read.reads() && read.timing == DataUse::Timing::awaited && read.meets(write);
         });
}

// Also the subscribers of the brokers among them.
void add_downstream(const world::System& system, const std::string& group, GroupNames& found) {
  if (!found.insert(group).second) return;
  for (const std::string& callee : system.find(group)->to) add_downstream(system, callee, found);
}

std::optional<Weakness> drops_during(Experiment experiment, const Design& design,
                                     const Fault& fault, const GroupNames& subscribers) {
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
  if (std::ranges::none_of(measure_up_to(experiment, design, 15s, kEvents).outcome.subscriptions,
                           is_held_up))
    return std::nullopt;
  measure_up_to(experiment, design, repaired - experiment.now(), kEvents);
  experiment.give("load off");
  measure_up_to(experiment, design, repaired - experiment.now(), kEvents);
  const core::Time ended = experiment.now();
  // The run may have ended before the repair would.
  for (const outcome::Subscription& messages : experiment.account().subscriptions(began, ended))
    if (const std::optional<double> age = age_limit(*design.system.find(messages.broker));
        is_held_up(messages) && age && *age < seconds(repaired - began))
      return Weakness{Weakness::Type::lost_writes, messages.broker,
                      fault.title + " and is back after " + wording::time(repaired - began) +
                          ". But " + wording::group(messages.broker) + " keeps the messages for " +
                          wording::group(messages.subscriber) + " only for " +
                          wording::time(from_seconds(*age)) + ". Let it keep them longer.",
                      experiment.evidence(fault.title, ended)};
  experiment.give(fault.repair);
  experiment.run_for(1s);
  for (const outcome::Subscription& messages : drain_subscriptions(experiment))
    if (subscribers.contains(messages.subscriber) && messages.lost > 0)
      return Weakness{Weakness::Type::lost_writes, messages.broker,
                      fault.title + " and is back after " + wording::time(ended - began) +
                          ". By then " + wording::group(messages.broker) + " has given up on " +
                          strings::format_integer(messages.lost, "message") + " for " +
                          wording::group(messages.subscriber) +
                          ". Let it try more often, or keep more of them.",
                      experiment.evidence(fault.title, ended)};
  return std::nullopt;
}

}  // namespace

std::optional<Weakness> find_dropped_messages(Runner& runner, const Design& design, Topic topic) {
  GroupNames writers, subscribers, needed;
  for (const DataUse& use : trace_data(design.system))
    if (use.timing == DataUse::Timing::message && use.writes() && is_relied_on(design, topic, use))
      writers.insert(use.service->name);
  if (writers.empty()) return std::nullopt;
  Experiment warm(runner, design, design.requirements.load);
  warm.set_pace({.floor = 1});
  warm_up(warm, design);
  const outcome::Outcome calm = measure_window(warm, design, 2s).outcome;
  for (const outcome::Subscription& messages : calm.subscriptions) {
    GroupNames downstream;
    add_downstream(design.system, messages.subscriber, downstream);
    if (std::ranges::find_first_of(downstream, writers) == downstream.end()) continue;
    subscribers.insert(messages.subscriber);
    needed.merge(downstream);
  }
  std::vector<Fault> faults = faults_of(warm.world(), FaultType::node_dies, calm);
  std::ranges::copy_if(faults_of(warm.world(), FaultType::cut_off), std::back_inserter(faults),
                       [](const Fault& fault) { return fault.victims.size() > 1; });
  std::erase_if(faults, [&](const Fault& fault) { return !needed.contains(fault.target); });
  for (const auto& found : runner.map(faults, [&](const Fault& fault) {
         return drops_during(warm, design, fault, subscribers);
       }))
    if (found) return found;
  return std::nullopt;
}

}  // namespace review
