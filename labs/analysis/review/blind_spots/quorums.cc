#include "labs/analysis/review/blind_spots/quorums.h"

#include <algorithm>

#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/format.h"

namespace review {
namespace {

using world::Nodes;

// That of the connection, or else that of its store. 1 if the kind has no such setting.
std::size_t count_in(const world::System& system, const Hop& hop, std::string_view setting) {
  if (setting.empty()) return 1;
  for (const OwnSetting& own : own_settings(system))
    if (std::uint32_t nodes = 0; own.group == hop.caller && own.callee == hop.callee &&
                                 own.declared->name == setting && core::parse(own.value, nodes) &&
                                 nodes > 0)
      return nodes;
  return static_cast<std::size_t>(number_of(*hop.callee, setting));
}

// The nodes that hold a key, for each node that can be the first of them.
std::vector<Nodes> replica_sets(const world::System& system, const core::Locations& locations,
                                const world::Group& store) {
  const Nodes nodes = nodes_of(system, store.name);
  const auto size = static_cast<std::ptrdiff_t>(store.shard_size());
  std::vector<Nodes> sets;
  for (auto first = nodes.begin(); first != nodes.end(); first += size) {
    Nodes cluster(first, first + size);
    for (std::ptrdiff_t turn = 0; turn < size; ++turn) {
      sets.push_back(locations.spread(cluster, static_cast<std::size_t>(store.copies())));
      std::rotate(cluster.begin(), cluster.begin() + 1, cluster.end());
    }
  }
  return sets;
}

// How many of those nodes one such fault can take.
std::size_t most_victims(const core::Locations& locations, const Nodes& nodes,
                         const Requirements::Survival& required) {
  std::size_t most = required.is_of_two_nodes ? 2 : 1;
  for (const core::NodeId node : nodes) {
    const auto [in_zone, in_region] = locations.overlap(node, nodes);
    if (required.disaster == Disaster::zone) most = std::max(most, in_zone);
    if (required.disaster == Disaster::region) most = std::max(most, in_region);
  }
  return most;
}

BlindSpot too_few_copies(const DataUse& write, std::size_t copies, std::string advice) {
  return spot_at(write,
                 "has its writes to " + wording::group(write.store->name) + " confirmed by only " +
                     strings::format_integer(copies, "node") + ", which one fault can take",
                 std::move(advice));
}

std::optional<BlindSpot> loss_of_any_quorum(const world::System& system, const DataUse& write,
                                            const Requirements::Survival& required) {
  const core::Locations locations = locate_nodes(system);
  std::size_t victims = 0;
  for (const Nodes& replicas : replica_sets(system, locations, *write.store))
    victims = std::max(victims, most_victims(locations, replicas, required));
  const std::size_t copies =
      count_in(system, write.path.back(), write.store->kind->descriptor.data.write_quorum);
  if (copies > victims) return std::nullopt;
  const std::string setting(write.store->kind->descriptor.data.write_quorum);
  if (setting.empty())
    return too_few_copies(write, copies, "Use a store that waits for its copies.");
  return too_few_copies(
      write, copies,
      "Raise " + wording::group(setting) + " to " + std::to_string(victims + 1) + ".");
}

std::optional<BlindSpot> loss_of_local_quorum(const world::System& system, const DataUse& write,
                                              const Requirements::Survival& required) {
  const core::Locations locations = locate_nodes(system);
  const std::string mode(write.store->kind->descriptor.data.local_quorum);
  for (const Nodes& replicas : replica_sets(system, locations, *write.store))
    for (const core::NodeId caller : nodes_of(system, write.path.back().caller->name)) {
      const Nodes local = locations.nearest(locations.of(caller), replicas);
      if (const std::size_t copies = local.size() / 2 + 1;
          copies <= most_victims(locations, local, required))
        return too_few_copies(write, copies,
                              required.disaster == Disaster::region
                                  ? "Remove " + wording::group(mode) + "."
                                  : "Keep more copies in each region.");
    }
  return std::nullopt;
}

}  // namespace

bool is_leaderless(const world::Group& store) {
  return store.kind->has_local_store && store.kind->leading_role.empty() &&
         !store.kind->descriptor.properties.contains(core::Property::linearizable);
}

bool quorums_overlap(const world::System& system, const DataUse& write, const DataUse& read) {
  const world::Group& store = *read.store;
  const core::Descriptor& kind = store.kind->descriptor;
  if (kind.data.read_quorum.empty() || has_any_setting(store, kind.consistency.stand_ins))
    return false;
  // A user may have to turn to another region.
  if (has_any_setting(store, kind.data.local_quorum)) return !spans_regions(system);
  const Hop &writer = write.path.back(), &reader = read.path.back();
  return count_in(system, writer, kind.data.write_quorum) +
             count_in(system, reader, kind.data.read_quorum) >
         std::min(store.shard_size(), std::max(count_in(system, writer, kind.copies_setting),
                                               count_in(system, reader, kind.copies_setting)));
}

bool asks_all_copies(const world::System& system, const DataUse& read) {
  const std::string_view copies = read.store->kind->descriptor.copies_setting;
  return static_cast<double>(count_in(system, read.path.back(), copies)) >= read.store->copies();
}

std::optional<BlindSpot> write_behind_slow_clock(const world::System& system,
                                                 core::Duration clock_error) {
  // An answer and the next request lie between two writes of a user, and two clocks differ by twice the error.
  if (system.link.delay >= clock_error) return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& write : uses) {
    if (!write.writes() || write.is_volatile() || !write.can_change() ||
        write.timing != DataUse::Timing::awaited || write.store->shard_size() == 1)
      continue;
    const std::string_view siblings = write.store->kind->descriptor.consistency.siblings;
    const auto reads_it = [&](const DataUse& read) { return read.reads() && read.meets(write); };
    if (!write.store->kind->descriptor.data.read_quorum.empty() &&
        !has_any_setting(*write.store, siblings) && std::ranges::any_of(uses, reads_it))
      return BlindSpot{write.store->name,
                       wording::group(write.store->name) +
                           " orders writes by its clocks, so the second of two quick writes may "
                           "lose to the first",
                       "Give it " + wording::group(std::string(siblings)) + "."};
  }
  return std::nullopt;
}

std::optional<BlindSpot> loss_of_write_quorum(const world::System& system,
                                              const Requirements::Survival& required) {
  if (required.disaster == Disaster::restart) return std::nullopt;
  for (const DataUse& write : trace_data(system)) {
    if (!write.writes() || write.is_volatile() || !is_leaderless(*write.store)) continue;
    const bool is_local =
        has_any_setting(*write.store, write.store->kind->descriptor.data.local_quorum);
    if (auto loss = (is_local ? loss_of_local_quorum : loss_of_any_quorum)(system, write, required))
      return loss;
  }
  return std::nullopt;
}

}  // namespace review
