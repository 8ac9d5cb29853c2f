#include "app/window/panels/topology/system/frame_graph.h"

#include "labs/output/diagram/system_graph.h"

namespace window {
namespace {

// 0 unless all groups with cells have the same number of them.
std::size_t common_cell_count(const std::vector<GroupLayout>& groups) {
  std::set<std::size_t> counts;
  for (const GroupLayout& group : groups)
    if (group.cells > 1) counts.insert(group.cells);
  return counts.size() == 1 ? *counts.begin() : 0;
}

class FrameGraphBuilder {
 public:
  FrameGraphBuilder(const world::System& system, const ClusterLayout& places)
      : system_(system), places_(places) {}

  void add_containers(const Nodes& nodes) {
    cells_ = common_cell_count(places_.groups);
    std::set<core::Region> regions;
    for (std::size_t i = 0; i < places_.locations.size(); ++i)
      regions.insert({nodes[i].location.region, places_.locations[i].region});
    has_regions_ = !regions.empty();
    for (const core::Region region : regions)
      graph_.frames.push_back(
          {.name = location_title({.region = region}), .is_container = true, .region = region});
    for (std::size_t cell = 1; cell <= cells_ && !has_regions_; ++cell)
      graph_.frames.push_back(
          {.name = "Cell " + std::to_string(cell), .is_container = true, .cell = cell});
    containers_ = graph_.frames.size();
  }

  FrameGraph build() {
    for (std::size_t group = 0; group < places_.groups.size(); ++group)
      if (places_.groups[group].host == group) add_frames_of(group);
    for (std::size_t from = containers_; from < graph_.frames.size(); ++from)
      for (std::size_t to = containers_; to < graph_.frames.size(); ++to) connect(from, to);
    return std::move(graph_);
  }

 private:
  using Place = std::pair<core::Region, std::size_t>;  // With a cell.

  Place place_of(const GroupLayout& group, core::NodeId node) const {
    return {has_regions_ ? places_.locations[node - 1].region : core::Region::none,
            cells_ > 0 && group.cells > 1 ? group.cell_of(node) + 1 : 0};
  }

  // A companion that is somewhere without its host gets a frame of its own there.
  void add_frames_of(std::size_t host) {
    std::map<Place, std::vector<GroupPart>> by_place;
    const auto add = [&](std::size_t index) {
      for (const core::NodeId node : places_.groups[index].nodes) {
        std::vector<GroupPart>& parts = by_place[place_of(places_.groups[index], node)];
        if (parts.empty() || parts.back().group != index) parts.push_back({index});
        parts.back().nodes.push_back(node);
      }
    };
    add(host);
    for (std::size_t index = 0; index < places_.groups.size(); ++index)
      if (index != host && places_.groups[index].host == host) add(index);
    for (const auto& [place, parts] : by_place) {
      GroupFrame frame{.name = places_.groups[parts.front().group].name,
                       .parts = parts,
                       .region = place.first,
                       .cell = place.second};
      for (std::size_t i = 0; i < containers_; ++i) {
        GroupFrame& container = graph_.frames[i];
        if (has_regions_ ? container.region != frame.region : container.cell != frame.cell)
          continue;
        frame.parent = i;
        container.parts.insert(container.parts.end(), parts.begin(), parts.end());
      }
      graph_.frames.push_back(std::move(frame));
    }
  }

  // Peers and companions have no connection to each other, but they do talk across regions.
  void connect(std::size_t from, std::size_t to) {
    const GroupFrame &caller = graph_.frames[from], &callee = graph_.frames[to];
    if (caller.cell != 0 && callee.cell != 0 && caller.cell != callee.cell) return;
    const std::size_t one = caller.owner().group, other = callee.owner().group;
    const GroupLayout &source = places_.groups[one], &target = places_.groups[other];
    const bool is_connected = places_.connections.contains({one, other});
    if (has_regions_ && caller.parent != callee.parent) {
      const auto [first, second] = std::minmax(*caller.parent, *callee.parent);
      if (is_connected || (source.host == target.host && !source.clients))
        add_line(first, second, false);
      return;
    }
    if (!is_connected) return;
    const bool has_messages = diagram::carries_messages(system_.groups[one], system_.groups[other]);
    if (caller.parent == callee.parent) add_line(from, to, has_messages);
    else add_line(caller.parent.value_or(from), callee.parent.value_or(to), has_messages);
  }

  void add_line(std::size_t from, std::size_t to, bool carries_messages) {
    const auto is_same = [&](const FrameLine& line) { return line.from == from && line.to == to; };
    if (std::ranges::none_of(graph_.lines, is_same))
      graph_.lines.push_back({from, to, {}, carries_messages});
  }

  const world::System& system_;
  const ClusterLayout& places_;
  FrameGraph graph_;
  bool has_regions_ = false;
  std::size_t cells_ = 0, containers_ = 0;
};

}  // namespace

ClusterLayout connect_hosts(const Nodes& nodes, const world::System& system,
                            std::vector<core::Location> locations) {
  ClusterLayout places{.groups = collect_groups(nodes, system.groups),
                       .sites = {},
                       .site_of = std::vector<std::size_t>(nodes.size()),
                       .locations = std::move(locations)};
  const diagram::SystemGraph graph = diagram::graph_of(system);
  const auto index_of = [&](const world::Group* group) {
    return static_cast<std::size_t>(group - system.groups.data());
  };
  for (const auto& members : graph.frames)
    for (const world::Group* member : members)
      places.groups[index_of(member)].host = index_of(members.front());
  for (const auto [from, to] : graph.edges)
    places.connections.emplace(index_of(graph.frames[from][0]), index_of(graph.frames[to][0]));
  // The callers of a registry send their requests straight to the nodes that it lists.
  for (const GroupLayout& group : places.groups)
    for (const std::size_t to : group.to)
      if (group.host != places.groups[to].host)
        places.connections.emplace(group.host, places.groups[to].host);
  return places;
}

diagram::NestedGraph FrameGraph::nested() const {
  diagram::NestedGraph graph{{}, {}, frames.front().is_region()};
  for (const GroupFrame& frame : frames) graph.parents.push_back(frame.parent);
  for (const FrameLine& line : lines) graph.edges.push_back({line.from, line.to});
  return graph;
}

FrameGraph frame_graph(const Nodes& nodes, const world::System& system, const ClusterLayout& places,
                       bool has_containers) {
  FrameGraphBuilder builder(system, places);
  if (has_containers) builder.add_containers(nodes);
  return builder.build();
}

}  // namespace window
