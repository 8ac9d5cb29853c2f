#include "labs/analysis/review/blind_spots/failovers.h"

#include "labs/analysis/review/proofs/order.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"

namespace review {
namespace {

bool fails_over(const world::Group* group) {
  return group != nullptr && group->copies() > 1 &&
         (group->contract.offer.is_topic() ||
          (group->kind->has_local_store && !group->kind->leading_role.empty()));
}

std::vector<core::Remedy> remedies_for_lost_writes(const world::Group& group) {
  std::vector<core::Remedy> remedies;
  for (const core::Remedy& remedy : group.kind->descriptor.remedies)
    if (remedy.cures.contains(core::Weakness::lost_writes) &&
        remedy.action == core::Remedy::Action::none)
      remedies.push_back(remedy);
  return remedies;
}

std::optional<BlindSpot> loss_by_own_settings(const world::Group& group) {
  if (guarantees(group, core::Property::durable)) return std::nullopt;
  std::string advice = "Use a kind that does.";
  for (const core::Remedy& remedy : remedies_for_lost_writes(group)) {
    if (remedy.settings.empty()) continue;
    if (has_all_settings(group, remedy.settings)) return std::nullopt;
    advice = "Give it " + wording::group(std::string(remedy.settings)) + ".";
  }
  return BlindSpot{
      group.name,
      wording::group(group.name) + " does not promise to keep in a failover what it has confirmed",
      advice};
}

// The sender of a message may not wait for its copies, and a subscriber may not have it kept.
std::optional<BlindSpot> loss_by_connection(const world::System& system, const world::Group* client,
                                            const world::Group& broker) {
  for (const OwnSetting& own : own_settings(system))
    if (own.group == client && own.callee == &broker &&
        is_cured_by(own, *broker.kind, core::Weakness::lost_writes))
      return BlindSpot{
          broker.name,
          "a crash may lose that message on its way through " + wording::group(broker.name),
          "Remove " + wording::group(own.full_name()) + "."};
  return std::nullopt;
}

bool is_watched_by(const world::Group& group, const world::Group& other) {
  return other.kind->name == group.kind->descriptor.companion.kind &&
         std::ranges::count(other.to, group.name) > 0;
}

// What the companion that decides its failovers says about them. Null if it says nothing.
const core::Guarantee* promise_of_companion(const world::System& system, const world::Group& group,
                                            core::Property property) {
  for (const world::Group& companion : system.groups) {
    if (!is_watched_by(group, companion)) continue;
    for (const core::Guarantee& guarantee : companion.contract.offer.guarantees)
      if (guarantee.property == property) return &guarantee;
  }
  return nullptr;
}

// The companion compares the logs of only so many replicas before it promotes one.
std::optional<BlindSpot> overlooked_replica(const world::Group& store,
                                            const world::Group& companion) {
  const std::string setting(companion.kind->descriptor.data.read_quorum);
  const double replicas = store.copies() - 1;
  if (setting.empty() || std::max(number_of(companion, setting), 1.0) >= replicas)
    return std::nullopt;
  return BlindSpot{store.name,
                   "a replica of " + wording::group(store.name) +
                       " may show a write that is not yet confirmed, and " +
                       wording::group(companion.name) + " may then promote one that lacks it",
                   "Raise " + wording::group(companion.name + "." + setting) + " to " +
                       core::text(replicas) + "."};
}

// In a subscription, or in a store that has no failovers.
std::optional<BlindSpot> loss_outside_failovers(const world::System& system, const DataUses& uses,
                                                const DataUse& use) {
  if (use.store->contract.offer.is_topic())
    for (const std::string& subscriber : use.store->to)
      if (auto loss = loss_by_connection(system, system.find(subscriber), *use.store)) return loss;
  if (use.store->kind->has_local_store && use.store->kind->leading_role.empty() &&
      !guarantees(*use.store, core::Property::durable) && is_seldom_under_way(uses, use))
    return spot_at(use,
                   "seldom writes to " + wording::group(use.store->name) +
                       ", which does not promise to keep a write",
                   "Use a store that does.");
  return std::nullopt;
}

// Of the rows that its request has written before the message.
std::optional<BlindSpot> loss_of_original(const world::System& system, const DataUses& uses,
                                          const DataUse& copy) {
  for (const DataUse& original : uses)
    if (original.request == copy.request && original.writes() && !original.is_sent_as_message())
      if (auto loss = loss_in_failover(system, original.path.back())) return loss;
  return std::nullopt;
}

}  // namespace

std::optional<BlindSpot> loss_in_failover(const world::System& system, const Hop& hop,
                                          Outage outage) {
  if (hop.callee == nullptr) return std::nullopt;
  // A caller that does not wait for its only broker loses messages in a restart.
  if (!fails_over(hop.callee))
    return hop.callee->contract.offer.is_topic()
               ? loss_by_connection(system, hop.caller, *hop.callee)
               : std::nullopt;
  const core::Guarantee* const promise =
      promise_of_companion(system, *hop.callee, core::Property::durable);
  if (promise != nullptr && promise->holds) return std::nullopt;
  std::optional<BlindSpot> loss = loss_by_own_settings(*hop.callee);
  if (!loss) loss = loss_by_connection(system, hop.caller, *hop.callee);
  if (!loss && outage == Outage::any && promise != nullptr)
    loss = BlindSpot{hop.callee->name, promise->reason, promise->advice};
  return loss;
}

std::optional<BlindSpot> loss_in_brokers(const world::System& system, const DataUse& use) {
  for (const Hop& hop : use.path) {
    std::optional<BlindSpot> loss;
    if (hop.callee != nullptr && hop.callee->contract.offer.is_topic())
      loss = loss_in_failover(system, hop);
    else if (hop.caller != nullptr && hop.caller->contract.offer.is_topic())
      loss = loss_by_connection(system, hop.callee, *hop.caller);
    if (loss) return loss;
  }
  return std::nullopt;
}

std::optional<BlindSpot> loss_in_buffers(const DataUse& write) {
  for (const Hop& hop : write.path)
    if (write.writes() && hop.callee != nullptr && hop.callee->contract.writes_back)
      return BlindSpot{
          hop.callee->name,
          wording::group(hop.callee->name) +
              " acknowledges a write before it is stored, so its crash loses that write",
          "Let it write through.", /*is_certain=*/true};
  if (write.is_cached && write.writes() && !write.is_volatile() && !write.action.limit &&
      !mentions(write.value, "{result}"))
    return spot_at(write,
                   "does not write " + wording::group(write.key) +
                       " if a cache on the way answers in its place",
                   "Cache only requests that change nothing.");
  return std::nullopt;
}

std::optional<BlindSpot> loss_on_the_way(const world::System& system, const DataUse& use) {
  const std::optional<BlindSpot> loss = loss_in_brokers(system, use);
  return loss ? loss : loss_in_buffers(use);
}

std::optional<BlindSpot> message_of_discarded_write(const DataUses& uses, const DataUse& use) {
  for (const DataUse* const row : outbox_rows_before(uses, use))
    if (fails_over(row->store) &&
        !row->store->kind->descriptor.properties.contains(core::Property::linearizable))
      return BlindSpot{row->store->name,
                       "the outbox of " + wording::group(row->store->name) +
                           " may publish a write that a failover then throws away",
                       "Use a store that agrees on each write before it applies it."};
  return std::nullopt;
}

std::optional<BlindSpot> copy_of_discarded_write(const world::System& system, Consistency) {
  const DataUses uses = trace_data(system);
  for (const DataUse& write : uses)
    for (const DataUse& read : uses)
      if (write.writes() && read.shapes_answer && read.meets(write))
        if (auto spot = message_of_discarded_write(uses, write)) return spot;
  return std::nullopt;
}

std::optional<BlindSpot> loss_before_read(const world::System& system, Consistency required) {
  const DataUses uses = trace_data(system);
  for (const DataUse& write : uses) {
    const auto reads_it = [&](const DataUse& read) { return read.reads() && read.meets(write); };
    if (!write.writes() || std::ranges::none_of(uses, reads_it)) continue;
    std::optional<BlindSpot> loss = loss_in_brokers(system, write);
    // A lost write only takes a key back to an older value, unless that key is the copy of another.
    const bool must_arrive = required > Consistency::eventual || write.is_sent_as_message();
    if (!loss && must_arrive) loss = loss_in_buffers(write);
    if (!loss && must_arrive) loss = loss_in_failover(system, write.path.back());
    if (!loss && write.is_sent_as_message()) loss = loss_of_original(system, uses, write);
    if (loss) return loss;
  }
  return std::nullopt;
}

std::optional<BlindSpot> loss_after_read(const world::System& system, Consistency required) {
  if (required != Consistency::monotonic_reads && required != Consistency::causal)
    return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& read : uses) {
    const auto changes_it = [&](const DataUse& write) {
      return write.writes() && write.meets(read);
    };
    if (!read.reads() || !fails_over(read.store) || std::ranges::none_of(uses, changes_it) ||
        has_any_setting(*read.service, *read.store,
                        read.store->kind->descriptor.consistency.leader_reads))
      continue;
    if (const core::Guarantee* const promise =
            promise_of_companion(system, *read.store, core::Property::durable);
        promise != nullptr && promise->holds)
      continue;
    for (const world::Group& companion : system.groups)
      if (is_watched_by(*read.store, companion))
        if (auto spot = overlooked_replica(*read.store, companion)) return spot;
  }
  return std::nullopt;
}

std::optional<BlindSpot> loss_of_any_write(const world::System& system, Outage outage) {
  const DataUses uses = trace_data(system);
  for (const DataUse& use : uses) {
    if (use.store == nullptr || (!use.writes() && use.function != core::Function::send)) continue;
    if (auto loss = loss_outside_failovers(system, uses, use)) return loss;
    // Whether a restart causes a failover shows in the trials, if they meet that write.
    const bool is_tried = outage == Outage::restart && fails_over(use.store) &&
                          use.store->copies() >= static_cast<double>(use.store->count) &&
                          !is_seldom_under_way(uses, use);
    if (auto loss = loss_in_failover(system, use.path.back(), outage); loss && !is_tried)
      return loss;
  }
  return std::nullopt;
}

std::string old_leader_answers(const world::System& system, const world::Group& store) {
  const core::Guarantee* const promise =
      promise_of_companion(system, store, core::Property::linearizable);
  if (promise != nullptr && !promise->holds) return promise->reason;
  // A companion that waits for a lease to end must not take it for shorter than the store does.
  for (const OwnSetting& own : own_settings(system))
    if (core::Duration lease{}; is_watched_by(store, *own.group) && own.time() > lease &&
                                core::parse(setting_of(store, own.name), lease) &&
                                (lease == core::Duration{} || lease > own.time()))
      return "the old leader of " + wording::group(store.name) + " still answers reads after " +
             wording::group(own.full_name());
  return "";
}

std::optional<BlindSpot> split_commit(const world::Group& store) {
  if (store.count == 1 || !has_any_setting(store, store.kind->descriptor.consistency.split_commits))
    return std::nullopt;
  return BlindSpot{
      store.name,
      "the nodes of " + wording::group(store.name) + " may decide differently about a transaction",
      "Use two-phase commit."};
}

std::optional<BlindSpot> split_commit(const world::System& system) {
  for (const world::Group& store : system.groups)
    if (auto split = split_commit(store)) return split;
  return std::nullopt;
}

}  // namespace review
