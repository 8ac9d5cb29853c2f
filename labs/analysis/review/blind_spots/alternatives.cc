#include "labs/analysis/review/blind_spots/alternatives.h"

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

struct Reach {
  std::set<std::string> stores{};
  bool writes = false;
};

// By visit. A message counts as a write.
std::vector<Reach> reaches_in(const world::System& system, const CallGraph& graph) {
  std::vector<Reach> reaches;
  for (const CallGraph::Visit& visit : graph.visits) {
    const world::Group& group = system.groups[visit.group];
    Reach own;
    if (group.kind->has_local_store) own = {{group.name}, visit.request != handlers::kRead};
    own.writes |= group.contract.offer.is_topic();
    for (const CallGraph::Call& call : visit.calls) {
      own.stores.insert(reaches[call.visit].stores.begin(), reaches[call.visit].stores.end());
      own.writes |= reaches[call.visit].writes;
    }
    reaches.push_back(std::move(own));
  }
  return reaches;
}

// The first group that chooses between two callees which differ like that. Null if there is none.
const world::Group* chooser_between(const world::System& system,
                                    const std::function<bool(const Reach&, const Reach&)>& differ) {
  const CallGraph graph = trace_calls(system);
  const std::vector<Reach> reaches = reaches_in(system, graph);
  const auto is_choice = [&](const CallGraph::Call& call) {
    return call.is_awaited && call.share > 0 && call.share < 1 &&
           system.groups[graph.visits[call.visit].group].kind->calls_interfaces();
  };
  for (const CallGraph::Visit& visit : graph.visits)
    for (const CallGraph::Call& one : visit.calls)
      for (const CallGraph::Call& other : visit.calls)
        if (is_choice(one) && is_choice(other) && differ(reaches[one.visit], reaches[other.visit]))
          return &system.groups[visit.group];
  return nullptr;
}

}  // namespace

std::optional<BlindSpot> choice_between_stores(const world::System& system) {
  std::set<std::string> written;
  for (const DataUse& use : trace_data(system))
    if (use.writes() && use.store != nullptr) written.insert(use.store->name);
  const world::Group* const chooser =
      chooser_between(system, [&](const Reach& one, const Reach& other) {
        return std::ranges::any_of(one.stores, [&](const std::string& store) {
          return written.contains(store) && !other.stores.contains(store);
        });
      });
  if (chooser == nullptr) return std::nullopt;
  return BlindSpot{chooser->name,
                   wording::group(chooser->name) + " can send the same request to different stores",
                   "Let its callees share one store."};
}

std::optional<BlindSpot> choice_not_to_write(const world::System& system) {
  const world::Group* const chooser = chooser_between(
      system, [](const Reach& one, const Reach& other) { return one.writes && !other.writes; });
  if (chooser == nullptr) return std::nullopt;
  return BlindSpot{
      chooser->name,
      wording::group(chooser->name) + " can send a write to a group that stores nothing",
      "Let all its callees store that request."};
}

}  // namespace review
