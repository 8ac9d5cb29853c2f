#include "app/window/panels/topology/cluster_layout.h"

#include <numbers>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/mesh/mesh.h"

namespace window {
namespace {

constexpr float kSpacing = 92;  // Between neighbors on a ring.
constexpr std::size_t kMaxOnOneRing = 30;
constexpr float kBetweenGroups = 190;
constexpr float kBetweenCardGroups = kBetweenGroups * 0.55f;
constexpr float kBetweenBoxes = 106;
constexpr float kAroundRegions = 26;  // Links between other regions keep this distance.
constexpr float kCollapsedRadius = 56;
constexpr float kBetweenCards = 20;  // Within a group; stacked groups are twice as far apart.
constexpr std::size_t kCardsInColumn = 5, kMaxCards = 20;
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
      middle.to.empty() || !groups[middle.to[0]].cards)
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
      if (redirects_callers(group, groups[to], groups)) {
        groups[to].cards = groups[to].nodes.size() <= kMaxCards;
        group.asks.push_back(std::exchange(to, groups[to].to[0]));
      }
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

void place_ring(const GroupLayout& group, std::size_t index, ClusterLayout& places) {
  const auto rings = nodes_per_ring(group.nodes.size());
  std::size_t next = 0;
  for (std::size_t r = 0; r < rings.size(); ++r) {
    const float radius = ring_radius(group.nodes.size(), rings.size() - r, rings[r]);
    for (std::size_t i = 0; i < rings[r]; ++i, ++next) {
      // Two nodes go side by side; otherwise the first is on top. Two nodes with upstreams are
      // stacked, because their links go right and would cross the other node.
      const bool beside = group.nodes.size() == 2 && group.to.empty();
      const float first = beside ? std::numbers::pi_v<float> : -std::numbers::pi_v<float> / 2;
      const float angle = first + 2 * std::numbers::pi_v<float> * static_cast<float>(i) /
                                      static_cast<float>(rings[r]);
      places.site_of[group.nodes[next] - 1] = places.sites.size();
      places.sites.push_back(
          {group.nodes[next], index, group.center + unit_vector(angle) * radius, false});
    }
  }
}

std::size_t column_count(const GroupLayout& group) {
  return (group.nodes.size() + kCardsInColumn - 1) / kCardsInColumn;
}
std::size_t row_count(const GroupLayout& group) {
  return (group.nodes.size() + column_count(group) - 1) / column_count(group);
}

void place_cards(const GroupLayout& group, std::size_t index, ClusterLayout& places) {
  const std::size_t columns = column_count(group), rows = row_count(group);
  const Point step = kHalfCard * 2 + Point{kBetweenCards, kBetweenCards};
  const Point room = (step + Point{columns == 1 ? kBetweenCardGroups : 0, 0}) * 0.48f;
  for (std::size_t i = 0; i < group.nodes.size(); ++i) {
    const float column = static_cast<float>(i / rows) - static_cast<float>(columns - 1) / 2;
    const float row = static_cast<float>(i % rows) - static_cast<float>(rows - 1) / 2;
    Point at{column * step.x, row * step.y};
    // Cards that only talk to each other need room for the lines between them.
    if (places.groups.size() == 1 && columns == 1 && rows > 1) {
      const Point way = unit_vector(std::numbers::pi_v<float> *
                                    (1 + 2 * static_cast<float>(i) / static_cast<float>(rows)));
      at = {way.x * step.x * 1.7f, way.y * step.y * 1.2f};
    }
    places.site_of[group.nodes[i] - 1] = places.sites.size();
    places.sites.push_back({group.nodes[i], index, group.center + at, true, true, room});
  }
}

void place_group(std::size_t index, ClusterLayout& places) {
  GroupLayout& group = places.groups[index];
  if (group.cards && !group.collapsed) return place_cards(group, index, places);
  if (group.collapsed) {
    for (const auto node : group.nodes) places.site_of[node - 1] = places.sites.size();
    places.sites.push_back({group.nodes.size() == 1 ? group.nodes.front() : core::kNobody, index,
                            group.center, group.clients});
  } else if (group.clients) {
    for (std::size_t i = 0; i < group.nodes.size(); ++i) {
      const float row = static_cast<float>(i) - static_cast<float>(group.nodes.size() - 1) / 2;
      places.site_of[group.nodes[i] - 1] = places.sites.size();
      places.sites.push_back(
          {group.nodes[i], index, group.center + Point{0, row * kBetweenBoxes}, true});
    }
  } else {
    place_ring(group, index, places);
  }
}

float group_height(const GroupLayout& group) {
  if (group.cards && !group.collapsed)
    return (2 * kHalfCard.y + kBetweenCards) * static_cast<float>(row_count(group));
  if (group.clients && !group.collapsed)
    return kBetweenBoxes * static_cast<float>(group.nodes.size());
  return 2 * group.radius + 2 * kNodeRadius;
}

// The line between cards that stand side by side runs from edge to edge (link_route).
bool stays_between_columns(const Box& a, const Box& b, const std::vector<Box>& obstacles) {
  const auto [left, right] = a.least.x < b.least.x ? std::pair{a, b} : std::pair{b, a};
  const Box gap = box_around(Point{left.greatest.x, std::min(a.least.y, b.least.y)},
                             Point{right.least.x, std::max(a.greatest.y, b.greatest.y)});
  return left.greatest.x < right.least.x && std::ranges::none_of(obstacles, [&](const Box& box) {
           return overlap(grown(box, -1), gap);
         });
}

// The most that it covers at any zoom (box_half_size).
Box outline_of(const NodeSite& site) {
  const Point half = site.card ? Point{std::min(kHalfCard.x * 1.2f, site.room.x), site.room.y}
                               : Point{kNodeRadius, kNodeRadius};
  return {site.at - half, site.at + half};
}

std::vector<Box> obstacles_between(const ClusterLayout& places, const NodeSite& a,
                                   const NodeSite& b) {
  std::vector<Box> obstacles;
  for (const NodeSite& site : places.sites)
    if ((site.card || places.has_frames()) && &site != &a && &site != &b)
      obstacles.push_back(grown(outline_of(site), site.card ? 0 : 8));
  for (const PlaceFrame& frame : places.frames)
    if (const Box around = grown(frame.box, kAroundRegions);
        frame.is_region() && !around.contains(a.at) && !around.contains(b.at))
      obstacles.push_back(around);
  for (const Box& cell : places.cell_frames)
    if (!cell.contains(a.at) && !cell.contains(b.at)) obstacles.push_back(cell);
  return obstacles;
}

std::vector<Point> find_detour(const ClusterLayout& places, const NodeSite& a, const NodeSite& b) {
  const std::vector<Box> obstacles = obstacles_between(places, a, b);
  const bool from_edges = a.card && b.card && std::abs(a.at.x - b.at.x) > kHalfCard.x;
  if (from_edges && stays_between_columns(outline_of(a), outline_of(b), obstacles)) return {};
  std::vector<Point> way = shortest_way(a.at, b.at, obstacles);
  // Even a clear line from center to center needs a point, or it would be drawn from the edges.
  if (way.size() == 2 && from_edges) return {(a.at + b.at) * 0.5f};
  return way.empty() ? way : std::vector<Point>(way.begin() + 1, way.end() - 1);
}

// A router reaches all cells of a group that is divided differently from its own.
bool in_different_cells(const ClusterLayout& places, core::NodeId a, core::NodeId b) {
  if (a == core::kNobody || b == core::kNobody) return false;
  const GroupLayout &one = places.group_of(a), &other = places.group_of(b);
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
    group.cards = kind != nullptr && kind->works && group.nodes.size() <= kMaxCards;
    group.is_sidecar = kind != nullptr && kind->descriptor.is_sidecar;
  }
  move_directories_off_path(layouts);
  for (GroupLayout& group : layouts)
    if (group.clients && group.nodes.size() <= kCardsInColumn)
      group.cards = std::any_of(group.to.begin(), group.to.end(),
                                [&](std::size_t to) { return layouts[to].cards; });
  return layouts;
}

const FrameLine* ClusterLayout::line_between(std::size_t from, std::size_t to) const {
  const FrameLine* found = nullptr;
  for (const FrameLine& line : lines) {
    if (line.from == from && line.to == to) return &line;
    if (line.from == to && line.to == from) found = &line;
  }
  return found;
}

Ids ClusterLayout::line_end(std::size_t frame) const {
  Ids ids;
  for (const std::size_t index : group_frames[frame].groups)
    if (const GroupLayout& group = groups[index]; ids.empty() || group.is_sidecar)
      ids.insert(ids.end(), group.nodes.begin(), group.nodes.end());
  std::ranges::sort(ids);
  return ids;
}

bool ClusterLayout::shows_link(const NodeSite& a, const NodeSite& b) const {
  if (!is_system()) return linked(a, b);
  return &a != &b && a.group == b.group && group_frames[a.frame].shows_links &&
         a.shape == SiteShape::circle &&
         groups[a.group].shard_of(a.node) == groups[a.group].shard_of(b.node);
}

bool ClusterLayout::calls(core::NodeId from, core::NodeId to) const {
  if (!is_system()) return std::ranges::count(group_of(from).to, site_for(to).group) > 0;
  const FrameLine* const line = line_between(site_for(from).frame, site_for(to).frame);
  return line != nullptr && line->from == site_for(from).frame;
}

std::vector<Point> ClusterLayout::corners_between(const NodeSite& a, const NodeSite& b) const {
  if (&a == &b || !has_detours() || is_system()) return {};
  const auto [first, second] = std::minmax({&a, &b});
  const auto [entry, is_new] = detours.try_emplace({first - sites.data(), second - sites.data()});
  std::vector<Point>& corners = entry->second;
  if (is_new) corners = find_detour(*this, *first, *second);
  return first == &a ? corners : std::vector(corners.rbegin(), corners.rend());
}

bool ClusterLayout::linked(const NodeSite& a, const NodeSite& b) const {
  if (&a == &b || in_different_cells(*this, a.node, b.node)) return false;
  if (a.group == b.group) return !groups[a.group].clients;
  if (is_system()) return a.frame == b.frame || line_between(a.frame, b.frame) != nullptr;
  const auto knows = [&](std::size_t from, std::size_t to) {
    const GroupLayout& group = groups[from];
    return std::count(group.to.begin(), group.to.end(), to) +
               std::count(group.asks.begin(), group.asks.end(), to) >
           0;
  };
  return knows(a.group, b.group) || knows(b.group, a.group);
}

bool ClusterLayout::linked(core::NodeId a, core::NodeId b) const {
  if (a == b || a == core::kNobody || b == core::kNobody || std::max(a, b) > site_of.size())
    return false;
  const NodeSite &at = site_for(a), &other = site_for(b);
  if (&at == &other) return !groups[at.group].clients;
  return linked(at, other);
}

Box ClusterLayout::bounds() const {
  if (sites.empty()) return {{-200, -200}, {200, 200}};
  Box box{sites.front().at, sites.front().at};
  for (const NodeSite& site : sites) {
    if (is_system()) break;
    const Point half = site.card ? kHalfCard : Point{kNodeRadius, kNodeRadius};
    box.least = {std::min(box.least.x, site.at.x - half.x),
                 std::min(box.least.y, site.at.y - half.y)};
    box.greatest = {std::max(box.greatest.x, site.at.x + half.x),
                    std::max(box.greatest.y, site.at.y + half.y)};
  }
  for (const GroupFrame& frame : group_frames) box = box_around(box, frame.box);
  for (const FrameLine& line : lines)
    for (const Point corner : line.route.corners) box = box_around(box, Box{corner, corner});
  for (const PlaceFrame& frame : frames) box = box_around(box, frame.box);
  for (const Box& cell : cell_frames) box = box_around(box, cell);
  return box;
}

ClusterLayout place_nodes(const std::vector<record::NodeInfo>& nodes,
                          const std::vector<world::Group>& groups,
                          const std::set<std::string>& opened) {
  ClusterLayout places;
  places.groups = collect_groups(nodes, groups);
  places.site_of.resize(nodes.size());
  const bool crowd = nodes.size() > kMaxNodes;
  std::size_t deepest = 0;
  for (std::size_t i = 0; i < places.groups.size(); ++i) {
    GroupLayout& group = places.groups[i];
    group.can_collapse =
        (crowd || (group.clients && group.nodes.size() > kManyClients)) && group.nodes.size() > 1;
    group.collapsed = group.can_collapse && opened.count(group.name) == 0;
    const auto rings = nodes_per_ring(group.nodes.size());
    group.radius = group.collapsed ? kCollapsedRadius
                   : group.cards
                       ? static_cast<float>(column_count(group)) * (kHalfCard.x + kBetweenCards / 2)
                   : group.clients ? 0
                                   : ring_radius(group.nodes.size(), rings.size(), rings.front());
    deepest = std::max(deepest, call_depth(places.groups, i));
  }
  // Cards contain their own labels, so they need less spacing.
  const bool cards = std::all_of(places.groups.begin(), places.groups.end(),
                                 [](const GroupLayout& g) { return g.cards; });
  const float between = cards ? kBetweenCardGroups : kBetweenGroups,
              above = cards ? kBetweenCards : between / 2;
  float right = 0;  // The left edge of the column to the right.
  for (std::size_t depth = 0; depth <= deepest; ++depth) {
    std::vector<std::size_t> column;
    float width = 0, height = 0;
    for (std::size_t i = 0; i < places.groups.size(); ++i) {
      if (call_depth(places.groups, i) != depth) continue;
      column.push_back(i);
      width = std::max(width, 2 * places.groups[i].radius);
      height += group_height(places.groups[i]) + (column.size() > 1 ? above : 0);
    }
    // A tall column is drawn at a small zoom, and boxes do not shrink with it.
    const auto boxed = [&](std::size_t i) {
      return places.groups[i].clients && !places.groups[i].cards;
    };
    if (column.size() > 2 && std::any_of(column.begin(), column.end(), boxed)) right -= height / 3;
    float top = -height / 2;
    // A single client box goes next to the top of its upstream group, near its link to the ring's
    // first node.
    const bool alone = column.size() == 1 && places.groups[column[0]].clients &&
                       !places.groups[column[0]].cards && depth == 1 && height <= kBetweenBoxes;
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
