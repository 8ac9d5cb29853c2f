#include "labs/analysis/review/growth/measured_growth.h"

#include "labs/analysis/review/growth/growth.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/trials/wear.h"
#include "labs/analysis/review/variants/moving_shards.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"

namespace review {
namespace {

std::string gap_in_keys(const world::System& system, const Inflows& inflows, const Census& census,
                        core::Duration length) {
  for (const core::NodeId node : servers_of(system)) {
    const world::Group& group = group_of(system, node);
    const double room = free_bytes(system, group);
    if (room <= 0 || group.kind->descriptor.archives_store) continue;
    if (const double rate = census.kept_bytes(node, group, inflows) / seconds(length);
        rate * kWeek > room)
      return "But one node of " + wording::group(group.name) + " gains " +
             strings::format_bytes(rate) + " a second, and would be full after " +
             wording::time(from_seconds(room / rate)) +
             ". Delete old keys, and spread new ones over all nodes.";
    if (const double imbalance = census.imbalance(node, nodes_of(system, group.name));
        group.kind->has_local_store && imbalance > 1 &&
        imbalance * bytes_per_node(system, group, inflows, kWeek) > room)
      return "But one node of " + wording::group(group.name) +
             " gets more than its share of the keys, and may be full within a week. " +
             (group.place.empty() ? "Use" : "Give each zone the same number of nodes, or use") +
             " larger disks.";
  }
  return "";
}

std::string gap_in_computed_growth(const Design& design, const ActionCounts& actions,
                                   const Census& census) {
  const world::System system = system_before_growth(design);
  const Inflows computed =
      inflows_with_peak(trace_data(system, actions), /*key_share=*/0, design.requirements);
  const Inflows measured = census.corrected(system, computed);
  for (const world::Group& store : system.groups)
    if (const double room = free_bytes(system, store),
        bytes = bytes_per_node(system, store, measured, kWeek);
        room > 0 && bytes > std::max(room, bytes_per_node(system, store, computed, kWeek)))
      return "But by the rows that a longer run has written, each node of " +
             wording::group(store.name) + " gains " + strings::format_bytes(bytes) +
             " in a week, and has room for " + strings::format_bytes(room) +
             ". Delete old keys, or use larger disks.";
  return "";
}

// A queue deletes what has been processed, but keeps its dead letters. These are their bytes a second.
double dead_letter_bytes(const world::System& system, const Inflows& inflows,
                         const outcome::Outcome& outcome, const outcome::Subscription& messages) {
  double most = 0;
  for (const Inflow& inflow : inflows) {
    const world::Group& broker = inflow.home();
    if (broker.name != messages.broker || !broker.kind->descriptor.data.max_age.empty()) continue;
    double dead = outcome.per_second(messages.lost);
    // A soak with large messages is too short to meet a rare failure.
    for (const OwnSetting& chance : own_settings(system, core::LateEffect::chance))
      if (chance.group->name == messages.subscriber)
        dead = std::max(dead, inflow.rate * number_of(*chance.group, chance.name));
    most = std::max(most, dead * inflow.bytes);
  }
  return most;
}

std::string gap_in_dead_letters(const world::System& system, const Inflows& inflows,
                                const outcome::Outcome& outcome) {
  for (const outcome::Subscription& messages : outcome.subscriptions) {
    const double rate = dead_letter_bytes(system, inflows, outcome, messages);
    if (const auto disk =
            static_cast<double>(system.machine_of(*system.find(messages.broker)).disk);
        disk > 0 && rate * kWeek > disk)
      return "But the messages that " + wording::group(messages.subscriber) +
             " gives up on may fill the disk of " + wording::group(messages.broker) + " after " +
             wording::time(from_seconds(disk / rate)) + ". Give it a larger disk.";
  }
  return "";
}

// The handlers do not tell how many requests end up at the same key.
std::string gap_in_shared_keys(const world::System& system, const Inflows& inflows,
                               const Census& census, const Requirements& required) {
  if (const std::string value = census.find_overgrown_value(system, inflows); !value.empty())
    return "But " + value + ". Add a step that clears it.";
  if (const auto full = census.find_full_quota(system, inflows, kWeek))
    return "But " + full->clause + ". Add a step that resets it.";
  const auto at_peak =
      census.find_full_quota(system, inflows, required.peak_seconds, required.peak / required.load);
  return at_peak ? "But at the peak, " + at_peak->clause + ". Raise that limit." : "";
}

double stored_bytes_in(const Census& census, const world::System& system, const Inflows& inflows) {
  double bytes = 0;
  for (const core::NodeId node : servers_of(system))
    if (const world::Group& group = group_of(system, node); group.kind->has_local_store)
      bytes += census.kept_bytes(node, group, inflows) * copies_with_backups(system, group) /
               group.copies();
  return bytes;
}

}  // namespace

bool could_fill_a_node(const world::System& system, const Inflows& inflows) {
  std::map<const world::Group*, double> bytes;
  for (const Inflow& inflow : inflows)
    if (inflow.write.writes() && inflow.write.has_new_keys())
      bytes[&inflow.home()] += inflow.gross_rate * inflow.bytes * kWeek;
  return std::ranges::any_of(bytes, [&](const auto& entry) {
    const double room = free_bytes(system, *entry.first);
    return room > 0 && entry.second > room;
  });
}

void add_growth(const Design& design, const Census& census, core::Duration length, Soak& soak) {
  const Requirements& required = design.requirements;
  const world::System system = system_under_load(design, required.load);
  const Inflows inflows = inflows_of(trace_data(system, soak.load.actions));
  soak.new_bytes =
      std::max(stored_bytes_in(census, system, inflows) / seconds(length),
               bytes_added(system, census.corrected(system, inflows), kMonth) / kMonth);
  for (const outcome::Subscription& messages : soak.load.outcome.subscriptions)
    soak.dead_bytes += dead_letter_bytes(system, inflows, soak.load.outcome, messages) *
                       system.find(messages.broker)->copies();
  std::string& doubt = soak.doubt.sentence;
  if (doubt.empty()) doubt = gap_in_keys(system, inflows, census, length);
  if (doubt.empty()) doubt = gap_in_computed_growth(design, soak.load.actions, census);
  if (doubt.empty()) doubt = gap_in_shared_keys(system, inflows, census, required);
  if (doubt.empty()) doubt = gap_in_saved_up_writes(design, soak.load.actions, length);
  if (doubt.empty()) doubt = gap_in_splits(system);
  if (doubt.empty()) doubt = gap_in_table_scans(design, soak.load.actions, length);
  if (doubt.empty()) doubt = gap_in_dead_letters(system, inflows, soak.load.outcome);
}

}  // namespace review
