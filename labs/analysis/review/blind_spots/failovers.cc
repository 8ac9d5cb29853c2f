#include "labs/analysis/review/blind_spots/failovers.h"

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

std::optional<BlindSpot> loss_by_caller(const world::System& system, const Hop& hop) {
  for (const core::Remedy& remedy : remedies_for_lost_writes(*hop.callee))
    for (const OwnSetting& own : own_settings(system))
      if (const std::string name = own.declared->name + "=";
          own.group == hop.caller && own.callee == hop.callee && mentions(remedy.callers, name) &&
          !mentions(remedy.callers, name + own.value))
        return BlindSpot{hop.callee->name,
                         "a crash of " + wording::group(hop.callee->name) +
                             " may lose that message, since it is confirmed before it has a copy",
                         "Remove " + wording::group(own.full_name()) + "."};
  return std::nullopt;
}

// What the companion that decides its failovers says about them. Null if it says nothing.
const core::Guarantee* promise_of_companion(const world::System& system,
                                            const world::Group& group) {
  for (const world::Group& companion : system.groups) {
    if (companion.kind->name != group.kind->descriptor.companion.kind ||
        std::ranges::count(companion.to, group.name) == 0)
      continue;
    for (const core::Guarantee& guarantee : companion.contract.offer.guarantees)
      if (guarantee.property == core::Property::durable) return &guarantee;
  }
  return nullptr;
}

bool is_sent_as_message(const DataUse& use) {
  return !std::ranges::all_of(use.path, &Hop::is_awaited);
}

// Of the rows that its request has written before the message.
std::optional<BlindSpot> loss_of_original(const world::System& system, const DataUses& uses,
                                          const DataUse& copy) {
  for (const DataUse& original : uses)
    if (original.request == copy.request && original.writes() && !is_sent_as_message(original))
      if (auto loss = loss_in_failover(system, original.path.back())) return loss;
  return std::nullopt;
}

}  // namespace

std::optional<BlindSpot> loss_in_failover(const world::System& system, const Hop& hop,
                                          Outage outage) {
  if (hop.callee == nullptr) return std::nullopt;
  // A caller that does not wait for its only broker loses messages in a restart.
  if (!fails_over(hop.callee))
    return hop.callee->contract.offer.is_topic() ? loss_by_caller(system, hop) : std::nullopt;
  const core::Guarantee* const promise = promise_of_companion(system, *hop.callee);
  if (promise != nullptr && promise->holds) return std::nullopt;
  std::optional<BlindSpot> loss = loss_by_own_settings(*hop.callee);
  if (!loss) loss = loss_by_caller(system, hop);
  if (!loss && outage == Outage::any && promise != nullptr)
    loss = BlindSpot{hop.callee->name, promise->reason, "Change that."};
  return loss;
}

std::optional<BlindSpot> loss_in_brokers(const world::System& system, const DataUse& use) {
  for (const Hop& hop : use.path)
    if (hop.callee != nullptr && hop.callee->contract.offer.is_topic())
      if (auto loss = loss_in_failover(system, hop)) return loss;
  return std::nullopt;
}

std::optional<BlindSpot> loss_before_read(const world::System& system, Consistency required) {
  const DataUses uses = trace_data(system);
  for (const DataUse& write : uses) {
    const auto reads_it = [&](const DataUse& read) { return read.reads() && read.meets(write); };
    if (!write.writes() || std::ranges::none_of(uses, reads_it)) continue;
    std::optional<BlindSpot> loss = loss_in_brokers(system, write);
    if (!loss && (required > Consistency::eventual || is_sent_as_message(write)))
      loss = loss_in_failover(system, write.path.back());
    if (!loss && is_sent_as_message(write)) loss = loss_of_original(system, uses, write);
    if (loss) return loss;
  }
  return std::nullopt;
}

std::optional<BlindSpot> loss_in_other_shards(const world::System& system, Outage outage) {
  for (const DataUse& use : trace_data(system))
    if ((use.writes() || use.function == core::Function::send) && use.store != nullptr &&
        use.store->copies() < static_cast<double>(use.store->count))
      if (auto loss = loss_in_failover(system, use.path.back(), outage)) return loss;
  return std::nullopt;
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
