#include "labs/analysis/review/variants/moving_shards.h"

#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

// The setting of that store, or of its driver, that limits the size of a shard. Empty if there is no limit, or
// if it is above that many bytes. A limit on keys is taken to be reached no later than one on bytes.
std::string size_that_splits(const world::System& system, const world::Group& store,
                             double bytes = kCountless) {
  for (const world::Group& group : system.groups)
    if (const std::string_view size = group.kind->descriptor.data.split_size;
        (&group == &store || std::ranges::count(group.to, store.name) > 0) &&
        number_of(group, size) > 0 && number_of(group, size) <= bytes)
      return group.name + "." + std::string(size);
  return "";
}

// Of a store in several regions, one where no node has answered a request. Empty if there is none.
std::string idle_region(const LoadResult& load, const world::Group& store) {
  const core::Locations locations = locate_nodes(load.system);
  std::map<core::Region, std::uint64_t> answers;
  for (const core::NodeId node : nodes_of(load.system, store.name))
    answers[locations.of(node).region] += load.outcome.nodes.at(node - 1).answered;
  for (const auto& [region, count] : answers)
    if (count == 0 && answers.size() > 1) return std::string(core::title_of(region));
  return "";
}

// Why requests may come to other nodes of that store than they do now, as the start of a sentence. May be empty.
std::string reason_to_move(const Design& design, const LoadResult& usual, const std::string& name) {
  const world::System system = system_under_load(design, design.requirements.load);
  const world::Group& store = *system.find(name);
  const DataUses uses = trace_data(system, usual.actions);
  double bytes = 0;
  for (const Inflow& inflow : inflows_with_peak(uses, /*key_share=*/0, design.requirements))
    if (inflow.write.store == &store) bytes += inflow.bytes_after(kMonth);
  if (!size_that_splits(system, store, bytes).empty())
    return wording::group(store.name) + " splits its shards as it grows, and one may then move to ";
  for (const DataUse& use : uses)
    if (use.store == &store && (mentions(use.key, "{second}") || mentions(use.key, "{tick}")))
      return "the later keys of " + describe_action(use.step, use.action) + " may lie in ";
  return "";
}

}  // namespace

std::vector<WorstCase> with_moved_shards(const Design& design, const LoadResult& usual) {
  std::vector<WorstCase> cases;
  for (const world::Group& store : usual.system.groups) {
    // If each node has every shard, only leaders move, and other seeds elect those.
    if (!store.contract.offer.has_routing_table ||
        store.copies() >= static_cast<double>(store.count))
      continue;
    const std::string region = idle_region(usual, store);
    const std::string reason = region.empty() ? "" : reason_to_move(design, usual, store.name);
    if (reason.empty()) continue;
    world::System system = design.system;
    std::vector<core::Location>& places =
        std::ranges::find(system.groups, store.name, &world::Group::name)->place;
    for (std::size_t turn = 1; turn < places.size(); ++turn) {
      std::ranges::rotate(places, places.begin() + 1);
      cases.push_back({.design = with_system(design, system),
                       .gap = "But " + reason + region +
                              ", where no request went in these runs. This is then no longer met. "
                              "Keep that store in one region, or make the design fit for each.",
                       .is_last = true,
                       .is_only_for_misses = true});
    }
  }
  return cases;
}

std::string gap_in_splits(const world::System& system) {
  const DataUses uses = trace_data(system);
  for (const DataUse& use : uses) {
    const auto is_other_key = [&](const DataUse& other) {
      return other.request == use.request && other.step == use.step && other.key != use.key;
    };
    if (!use.is_in_transaction() || use.store == nullptr ||
        std::ranges::none_of(uses, is_other_key))
      continue;
    if (const std::string size = size_that_splits(system, *use.store); !size.empty())
      return "But " + describe_action(use.step, use.action) +
             " fails once a split parts its keys. Set " + wording::group(size) +
             " to 0, or use a store whose transactions span shards.";
  }
  return "";
}

}  // namespace review
