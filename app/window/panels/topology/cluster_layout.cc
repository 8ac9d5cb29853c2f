#include "app/window/panels/topology/cluster_layout.h"

#include <numbers>
#include <numeric>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/mesh/mesh.h"

namespace window {
namespace {

constexpr float kSpacing = 92;  // Between neighbors on a ring.
constexpr std::size_t kMaxOnOneRing = 30;
constexpr float kBetweenGroups = 190;
constexpr float kBetweenBoxes = 106;
constexpr float kCollapsedRadius = 56;
constexpr std::size_t kManyClients = 6;

// A clock client or a monitor also calls other nodes, but is drawn as an ordinary node because its
// state matters. For a load generator, throughput matters.
bool issues_operations(const std::string& kind) {
  const world::Kind* const kind_info = catalog::find_kind(kind);
  return kind_info == nullptr || std::any_of(kind_info->metrics.begin(), kind_info->metrics.end(),
                                             [](const auto* m) { return m->unit == "operations"; });
}

// A group that takes requests meant for workers, but neither serves nor forwards them, refers its
// callers to the workers.
bool redirects_callers(const GroupLayout& caller, const GroupLayout& middle,
                       const std::vector<GroupLayout>& groups) {
  const world::Kind *const from = catalog::find_kind(caller.kind), *const via = catalog::find_kind(
                                                                       middle.kind);
  if (from == nullptr || via == nullptr || via->works || from->requests.empty() ||
      via->descriptor.provides.contains(core::Interface::topic) || middle.to.empty() ||
      !groups[middle.to[0]].works)
    return false;
  const core::TypeId request = from->requests[0].type;
  const world::Kind* const worker = catalog::find_kind(groups[middle.to[0]].kind);
  if (worker == nullptr) return false;
  const auto& understood = worker->understands;
  return std::count(understood.begin(), understood.end(), request) > 0 &&
         (via->requests.empty() || via->requests[0].type != request);
}

// Such a group is placed next to its callers, off the request path.
void move_directories_off_path(std::vector<GroupLayout>& groups) {
  for (GroupLayout& group : groups)
    for (std::size_t& to : group.to)
      if (redirects_callers(group, groups[to], groups))
        group.asks.push_back(std::exchange(to, groups[to].to[0]));
}

// A group's distance from the groups without upstreams, which are rightmost.
std::size_t call_depth(const std::vector<GroupLayout>& groups, std::size_t group,
                       std::size_t walked = 0) {
  std::size_t deepest = 0;
  if (walked > groups.size()) return 0;  // The connections form a cycle.
  for (const std::size_t to : groups[group].to)
    deepest = std::max(deepest, 1 + call_depth(groups, to, walked + 1));
  return std::min(deepest, groups.size());
}

// The number of nodes on each ring, outermost first.
std::vector<std::size_t> nodes_per_ring(std::size_t count) {
  if (count <= kMaxOnOneRing) return {count};
  std::vector<std::size_t> rings;
  std::size_t left = count;
  for (std::size_t ring = 1; left > 0; ++ring) {
    const auto room = static_cast<std::size_t>(2 * std::numbers::pi * static_cast<double>(ring));
    rings.insert(rings.begin(), std::min(left, room));
    left -= rings.front();
  }
  // Rings are filled from the center, so a few leftover nodes would look isolated on the outermost.
  if (rings.size() > 1 && rings.front() * 2 < rings[1]) {
    for (std::size_t i = 0; rings.front() > 0; ++i, --rings.front())
      ++rings[1 + i % (rings.size() - 1)];
    rings.erase(rings.begin());
  }
  return rings;
}

float ring_radius(std::size_t count, std::size_t ring_from_middle, std::size_t on_it) {
  if (count <= 1) return 0;
  if (count == 2) return 110;
  const float round = kSpacing * static_cast<float>(on_it) / (2 * std::numbers::pi_v<float>);
  if (count > kMaxOnOneRing)
    return std::max(kSpacing * static_cast<float>(ring_from_middle), round);
  // With up to ten nodes, labels fit between neighbors.
  return std::max({160.0f, std::min(24.0f * static_cast<float>(count), 240.0f), round});
}

void add_free_site(ClusterLayout& places, std::size_t group, const Ids& nodes, Point at) {
  for (const core::NodeId node : nodes) places.site_of[node - 1] = places.sites.size();
  places.sites.push_back({.node = nodes.size() == 1 ? nodes.front() : core::kNobody,
                          .nodes = nodes,
                          .group = group,
                          .at = at,
                          .box = places.groups[group].clients});
}

void place_ring(const GroupLayout& group, std::size_t index, ClusterLayout& places) {
  const auto rings = nodes_per_ring(group.nodes.size());
  std::size_t next = 0;
  for (std::size_t r = 0; r < rings.size(); ++r) {
    const float radius = ring_radius(group.nodes.size(), rings.size() - r, rings[r]);
    if (rings[r] > 1) {
      const float link =
          2 * radius * std::sin(std::numbers::pi_v<float> / static_cast<float>(rings[r]));
      if (places.shortest_link == 0 || link < places.shortest_link) places.shortest_link = link;
    }
    for (std::size_t i = 0; i < rings[r]; ++i, ++next) {
      // Two nodes go side by side; otherwise the first is on top. Two nodes with upstreams are
      // stacked, because their links go right and would cross the other node.
      const bool beside = group.nodes.size() == 2 && group.to.empty();
      const float first = beside ? std::numbers::pi_v<float> : -std::numbers::pi_v<float> / 2;
      const float angle = first + 2 * std::numbers::pi_v<float> * static_cast<float>(i) /
                                      static_cast<float>(rings[r]);
      add_free_site(places, index, {group.nodes[next]}, group.center + unit_vector(angle) * radius);
    }
  }
}

void place_group(std::size_t index, ClusterLayout& places) {
  const GroupLayout& group = places.groups[index];
  if (group.collapsed) return add_free_site(places, index, group.nodes, group.center);
  if (!group.clients) return place_ring(group, index, places);
  for (std::size_t i = 0; i < group.nodes.size(); ++i) {
    const float row = static_cast<float>(i) - static_cast<float>(group.nodes.size() - 1) / 2;
    add_free_site(places, index, {group.nodes[i]}, group.center + Point{0, row * kBetweenBoxes});
  }
}

float group_height(const GroupLayout& group) {
  if (group.clients && !group.collapsed)
    return kBetweenBoxes * static_cast<float>(group.nodes.size());
  return 2 * group.radius + 2 * kNodeRadius;
}

// A router reaches all cells of a group that is divided differently from its own.
bool in_different_cells(const GroupLayout& one, core::NodeId a, const GroupLayout& other,
                        core::NodeId b) {
  return one.cells > 1 && one.cells == other.cells && one.cell_of(a) != other.cell_of(b);
}

}  // namespace

std::vector<GroupLayout> collect_groups(const std::vector<record::NodeInfo>& nodes,
                                        const std::vector<world::Group>& groups) {
  std::vector<GroupLayout> layouts;
  const auto find = [&](const std::string& name) {
    std::size_t i = 0;
    while (i < layouts.size() && layouts[i].name != name) ++i;
    return i;
  };
  for (const auto& node : nodes) {
    const std::size_t i = find(node.group);
    if (i == layouts.size()) {
      layouts.emplace_back().name = node.group;
      layouts.back().kind = node.kind;
    }
    layouts[i].nodes.push_back(node.id);
  }
  std::vector<bool> placed(layouts.size(), false);
  world::System system;
  system.groups = groups;
  for (const auto& group : system.groups) {
    const std::size_t from = find(group.name);
    if (from == layouts.size()) continue;
    layouts[from].cells = group.cells;
    layouts[from].shards = group.shards;
    for (const auto& name : world::request_targets(system, group))
      if (const std::size_t to = find(name); to != layouts.size() && to != from) {
        layouts[from].to.push_back(to);
        placed[to] = true;
      }
  }
  for (std::size_t i = 0; i < layouts.size(); ++i)
    layouts[i].clients = !layouts[i].to.empty() && !placed[i] && issues_operations(layouts[i].kind);
  for (GroupLayout& group : layouts) {
    const world::Kind* const kind = catalog::find_kind(group.kind);
    group.works = kind != nullptr && kind->works;
    group.is_sidecar = kind != nullptr && kind->descriptor.is_sidecar;
  }
  move_directories_off_path(layouts);
  return layouts;
}

const FrameLine* ClusterLayout::line_between(std::size_t from, std::size_t to) const {
  if (lines.empty()) return nullptr;
  if (group_frames[from].parent != group_frames[to].parent) {
    from = group_frames[from].parent.value_or(from);
    to = group_frames[to].parent.value_or(to);
  }
  const FrameLine* found = nullptr;
  for (const FrameLine& line : lines) {
    if (line.from == from && line.to == to) return &line;
    if (line.from == to && line.to == from) found = &line;
  }
  return found;
}

Ids ClusterLayout::line_end(std::size_t frame) const {
  Ids ids;
  for (const GroupPart& part : group_frames[frame].parts)
    if (ids.empty() || group_frames[frame].is_container || groups[part.group].is_sidecar)
      ids.insert(ids.end(), part.nodes.begin(), part.nodes.end());
  std::ranges::sort(ids);
  return ids;
}

bool ClusterLayout::shows_link(const NodeSite& a, const NodeSite& b) const {
  if (&a == &b) return false;
  if (!is_system()) return linked(a.nodes.front(), b.nodes.front());
  return a.group == b.group && a.frame == b.frame && group_frames[a.frame].shows_links &&
         a.shape == SiteShape::circle &&
         groups[a.group].shard_of(a.node) == groups[a.group].shard_of(b.node);
}

bool ClusterLayout::calls(core::NodeId from, core::NodeId to) const {
  if (!is_system()) return std::ranges::count(group_of(from).to, site_for(to).group) > 0;
  return connections.contains({group_of(from).host, group_of(to).host});
}

bool ClusterLayout::linked(core::NodeId a, core::NodeId b) const {
  if (a == b || a == core::kNobody || b == core::kNobody || std::max(a, b) > site_of.size())
    return false;
  const GroupLayout &one = group_of(a), &other = group_of(b);
  if (in_different_cells(one, a, other, b)) return false;
  if (&one == &other) return !one.clients;
  if (calls(a, b) || calls(b, a)) return true;
  if (is_system()) return one.host == other.host;
  return std::ranges::count(one.asks, site_for(b).group) > 0 ||
         std::ranges::count(other.asks, site_for(a).group) > 0;
}

Box ClusterLayout::bounds() const {
  if (sites.empty()) return {{-200, -200}, {200, 200}};
  Box box{sites.front().at, sites.front().at};
  const auto include = [&](const Route& route) {
    for (const Point corner : route.corners) box = box_around(box, Box{corner, corner});
  };
  for (const NodeSite& site : sites)
    box = box_around(box, grown({site.at, site.at}, is_system() ? 0 : kNodeRadius));
  for (const GroupFrame& frame : group_frames) box = box_around(box, frame.box);
  for (const FrameLine& line : lines) include(line.route);
  for (const auto& [name, added] : added_boxes) box = box_around(box, added);
  for (const auto& [ends, route] : added_lines) include(route);
  return box;
}

ClusterLayout place_nodes(const std::vector<record::NodeInfo>& nodes,
                          const std::vector<world::Group>& groups,
                          const std::set<std::string>& opened) {
  ClusterLayout places;
  places.groups = collect_groups(nodes, groups);
  places.site_of.resize(nodes.size());
  const bool crowd = nodes.size() > kMaxNodes;
  std::vector<std::size_t> depths;
  for (std::size_t i = 0; i < places.groups.size(); ++i) {
    GroupLayout& group = places.groups[i];
    group.can_collapse =
        (crowd || (group.clients && group.nodes.size() > kManyClients)) && group.nodes.size() > 1;
    group.collapsed = group.can_collapse && opened.count(group.name) == 0;
    const auto rings = nodes_per_ring(group.nodes.size());
    group.radius = group.collapsed ? kCollapsedRadius
                   : group.clients ? 0
                                   : ring_radius(group.nodes.size(), rings.size(), rings.front());
    depths.push_back(call_depth(places.groups, i));
  }
  // Clusters that have nothing to do with each other stand side by side.
  if (std::ranges::count(depths, 0u) == std::ssize(depths))
    std::iota(depths.rbegin(), depths.rend(), 0);
  const float between = kBetweenGroups, above = between / 2;
  float right = 0;  // The left edge of the column to the right.
  for (std::size_t depth = 0; !depths.empty() && depth <= std::ranges::max(depths); ++depth) {
    std::vector<std::size_t> column;
    float width = 0, height = 0;
    for (std::size_t i = 0; i < places.groups.size(); ++i) {
      if (depths[i] != depth) continue;
      column.push_back(i);
      width = std::max(width, 2 * places.groups[i].radius);
      height += group_height(places.groups[i]) + (column.size() > 1 ? above : 0);
    }
    // A tall column is drawn at a small zoom, and boxes do not shrink with it.
    const auto boxed = [&](std::size_t i) { return places.groups[i].clients; };
    if (column.size() > 1 && std::ranges::any_of(column, boxed))
      right -= column.size() > 2 ? height / 3 : kBetweenGroups / 4;
    float top = -height / 2;
    // A single client box goes next to the top of its upstream group, near its link to the ring's
    // first node.
    const bool alone = column.size() == 1 && places.groups[column[0]].clients && depth == 1 &&
                       height <= kBetweenBoxes;
    if (alone)
      top = -places.groups[places.groups[column[0]].to.front()].radius * 0.92f - height / 2;
    for (const std::size_t i : column) {
      const float tall = group_height(places.groups[i]);
      places.groups[i].center = {right - width / 2 + (alone ? -kBetweenGroups / 6 : 0),
                                 top + tall / 2};
      top += tall + above;
    }
    right -= width + between;
  }
  for (std::size_t i = 0; i < places.groups.size(); ++i) place_group(i, places);
  return places;
}

}  // namespace window
