#include "app/window/panels/topology/tools/link_faults.h"

#include <map>
#include <numeric>
#include <set>

#include "app/window/panels/topology/build_drawing.h"
#include "app/window/panels/topology/cuts.h"

namespace window {
namespace {

using Neighbors = std::map<core::NodeId, std::set<core::NodeId>>;

// Covers the links with as few "these nodes to those" as it finds, as one command would give them.
// Returns the near ends by the far ends.
std::map<Ids, Ids> bundle_links(Neighbors neighbors) {
  std::map<Ids, Ids> bundles;
  while (true) {
    const auto most = std::ranges::max_element(neighbors, {},
                                               [](const auto& node) { return node.second.size(); });
    if (most->second.empty()) return bundles;
    const std::set<core::NodeId> far = std::exchange(most->second, {});
    for (const core::NodeId other : far) neighbors[other].erase(most->first);
    bundles[Ids(far.begin(), far.end())].push_back(most->first);
  }
}

// The same fault at each node of a group, on its links to all others, is one fault of that group.
void take_group_bundles(const ClusterLayout& places, Neighbors& neighbors,
                        std::map<Ids, Ids>& bundles) {
  Ids everyone(places.site_of.size()), near;
  std::iota(everyone.begin(), everyone.end(), 1);
  for (const GroupLayout& group : places.groups)
    if (near.empty() && group.nodes.size() > 1 &&
        std::ranges::all_of(group.nodes, [&](core::NodeId id) {
          return neighbors[id].size() + 1 == everyone.size();
        }))
      near = group.nodes;
  for (const core::NodeId id : near)
    for (const core::NodeId other : std::exchange(neighbors[id], {})) neighbors[other].erase(id);
  if (!near.empty()) bundles[everyone] = near;
}

// The links that have one and the same fault.
struct Alike {
  world::LinkFaults faults{};
  core::Time since = core::Time::max();
  Neighbors neighbors{};
  std::set<std::pair<core::NodeId, core::NodeId>> directions{};
};

void add_bundles(const std::string& text, const Alike& alike, const ClusterLayout& places,
                 std::vector<LinkFault>& all) {
  constexpr std::size_t kMaxBundles = 4;
  const std::size_t nodes = places.site_of.size();
  const bool is_everywhere = alike.directions.size() == nodes * (nodes - 1);
  std::map<Ids, Ids> bundles;
  Neighbors rest = alike.neighbors;
  if (places.is_system() && !is_everywhere) take_group_bundles(places, rest, bundles);
  bundles.merge(bundle_links(std::move(rest)));
  if (bundles.size() > kMaxBundles || (is_everywhere && nodes > 2)) {
    Ids involved;
    for (const auto& [node, others] : alike.neighbors) involved.push_back(node);
    bundles = {{involved, involved}};
  }
  for (const auto& [far, near] : bundles)
    all.push_back({.text = text,
                   .faults = alike.faults,
                   .since = alike.since,
                   .near = near,
                   .far = far,
                   .is_one_way = alike.directions.contains({near[0], far[0]}) !=
                                 alike.directions.contains({far[0], near[0]}),
                   .is_of_nodes = !is_everywhere && std::ranges::all_of(near, [&](core::NodeId id) {
                     return alike.neighbors.at(id).size() + 1 == nodes;
                   })});
}

}  // namespace

bool LinkFault::lies_on(const ClusterLayout& places, const FrameLine& line) const {
  std::set<std::size_t> near_frames, far_frames;
  for (const core::NodeId id : near) near_frames.insert(places.site_for(id).frame);
  for (const core::NodeId id : far) far_frames.insert(places.site_for(id).frame);
  for (const std::size_t from : near_frames)
    for (const std::size_t to : far_frames)
      if (places.line_between(from, to) == &line) return true;
  return false;
}

std::vector<LinkFault> find_link_faults(const timeline::ClusterSnapshot& moment,
                                        const ClusterLayout& places) {
  std::map<std::string, Alike> by_text;
  for (const timeline::LinkState& link : moment.links) {
    const std::string text = describe_link_faults(link.faults);
    if (text.empty() || std::max(link.from, link.to) > places.site_of.size() ||
        std::min(link.from, link.to) == 0 || link.from == link.to)
      continue;
    Alike& alike = by_text[text];
    alike.faults = link.faults;
    alike.since = std::min(alike.since, link.since);
    alike.neighbors[link.from].insert(link.to);
    alike.neighbors[link.to].insert(link.from);
    alike.directions.insert({link.from, link.to});
  }
  std::vector<LinkFault> all;
  for (const auto& [text, alike] : by_text) add_bundles(text, alike, places, all);
  return all;
}

}  // namespace window
