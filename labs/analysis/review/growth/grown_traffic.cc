#include "labs/analysis/review/growth/grown_traffic.h"

#include "labs/analysis/review/runs/inflows.h"
#include "labs/engine/world/regions/deployment.h"

namespace review {
namespace {

using NodePlaces = std::vector<core::Location>;

NodePlaces places_of_nodes(const world::System& system, const world::Group& group) {
  const core::Locations locations = world::locate_nodes(system);
  NodePlaces places;
  for (const core::NodeId node : nodes_of(system, group.name)) places.push_back(locations.of(node));
  return places;
}

// The bytes are spread evenly over the receivers.
void add_transfer(core::Location sender, const NodePlaces& receivers, double bytes, Usage& usage) {
  for (const core::Location receiver : receivers) {
    const double share = bytes / static_cast<double>(receivers.size());
    if (receiver.region != sender.region) usage.region_bytes += share;
    else if (receiver.zone != sender.zone) usage.zone_bytes += share;
  }
}

// A call stays in its region only if the run has shown that calls do.
void add_calls(const NodePlaces& callers, const NodePlaces& callees, bool stays_near, double bytes,
               Usage& usage) {
  for (const core::Location caller : callers) {
    NodePlaces near = callees;
    std::erase_if(near, [&](core::Location callee) { return callee.region != caller.region; });
    add_transfer(caller, stays_near && !near.empty() ? near : callees,
                 bytes / static_cast<double>(callers.size()), usage);
  }
}

}  // namespace

Usage grown_traffic(const Design& design, const LoadResult& usual, Grown what) {
  const world::System system = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(system, usual.actions);
  const double key_share = usual.key_skew.same_key_chance;
  const Inflows inflows = aged_to(inflows_of(uses, key_share), kBilledAge);
  const auto size_of = [&](const DataUse& use) {
    return use.is_answer == (what == Grown::answers) ? grown_bytes(uses, inflows, use, key_share)
                                                     : 0;
  };
  Usage usage{.length = std::chrono::seconds(1)};
  for (const DataUse& use : uses) {
    double bytes = use.rate * size_of(use);
    for (const DataUse& read : uses)
      if (use.returns && read.is_returned_with(uses[*use.returns]))
        bytes += use.rate * size_of(read);
    const bool may_be_cached =
        use.is_cached || !use.action.via.empty() || use.origin->contract.has_cache;
    if (use.store == nullptr || bytes == 0 || is_users(*use.service) ||
        (what == Grown::answers && may_be_cached))
      continue;
    const NodePlaces callees = places_of_nodes(system, *use.store);
    add_calls(places_of_nodes(system, *use.service), callees, usual.usage.region_bytes == 0, bytes,
              usage);
    if (!use.reads() && !use.store->kind->calls_interfaces() && use.store->copies() > 1)
      add_calls(callees, callees, /*stays_near=*/false, bytes * use.store->copies(), usage);
  }
  for (const world::Group& backup : system.groups)
    for (const DataUse& use : uses)
      if (what == Grown::others && backup.kind->descriptor.archives_store && use.extends() &&
          use.store != nullptr && std::ranges::count(backup.to, use.store->name) > 0)
        add_calls(places_of_nodes(system, *use.store), places_of_nodes(system, backup),
                  /*stays_near=*/false, use.rate * aged_read(use, inflows, key_share).bytes, usage);
  return usage;
}

Usage traffic_of_farther_calls(const Design& design, const LoadResult& usual) {
  const world::System system = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(system, usual.actions);
  Usage usage{.length = std::chrono::seconds(1)};
  for (const DataUse& call : uses) {
    if (call.function != core::Function::call || call.store == nullptr || call.store->count == 1 ||
        10 * call.period < usual.usage.length)
      continue;
    const NodePlaces callers = places_of_nodes(system, *call.service),
                     callees = places_of_nodes(system, *call.store);
    Usage any;
    add_calls(callers, callees, usual.usage.region_bytes == 0, call.rate * value_bytes(uses, call),
              any);
    // If no callee is nearer than another, the bill has that already.
    if (std::ranges::find_first_of(callers, callees) != callers.end())
      usage.zone_bytes += any.zone_bytes;
    if (std::ranges::find_first_of(callers, callees, {}, &core::Location::region,
                                   &core::Location::region) != callers.end())
      usage.region_bytes += any.region_bytes;
  }
  return usage;
}

}  // namespace review
