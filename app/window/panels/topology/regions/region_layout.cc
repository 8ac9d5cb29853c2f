#include "app/window/panels/topology/regions/region_layout.h"

#include <numbers>

namespace window {
namespace {

constexpr Point kCircleSlot{116, 116}, kCardSlot{2 * kHalfCard.x + 44, 2 * kHalfCard.y + 20};
constexpr Point kBetweenRegions{150, 96};
constexpr float kRegionHeader = 48, kZoneHeader = 30, kEmptyZoneWidth = 56;
constexpr float kCellHeader = 42, kBetweenCells = 24, kBetweenTiers = 50, kBesideShared = 110;
constexpr std::size_t kMaxNodesWithCards = 24;
// Three nodes in a straight line would hide the links between them.
constexpr std::array<float, 3> kStagger{0, 110, 30};

struct RegionPlan {
  core::Region region;
  RegionShape shape{.header = kRegionHeader, .zone_height = kZoneHeader + kCircleSlot.y};
};

// Places the nodes in columns, relative to the corner of their zone, and returns the zone's size.
Point fill_zone(ClusterLayout& places, const Ids& nodes, float top) {
  std::size_t rows = 3;
  while (rows * rows < 2 * nodes.size()) ++rows;
  const bool has_cards =
      std::ranges::any_of(nodes, [&](core::NodeId id) { return places.site_for(id).card; });
  const float width = has_cards ? kCardSlot.x : kCircleSlot.x;
  Point size{kEmptyZoneWidth, 0}, at{0, top};
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (i > 0 && i % rows == 0) at = {at.x + width, top};
    NodeSite& site = places.sites[places.site_of[nodes[i] - 1]];
    at.y += site.card ? kCardSlot.y : kCircleSlot.y;
    // A circle has its role above it.
    site.at = {at.x + width / 2, at.y - (site.card ? kCardSlot.y / 2 : kNodeRadius + 12)};
    size = {at.x + width, std::max(size.y, at.y)};
  }
  return size;
}

RegionPlan plan_region(ClusterLayout& places, core::Region region) {
  const bool is_staggered = std::ranges::all_of(core::kZones, [&](core::Zone zone) {
    return !nodes_in(places, {region, zone}).empty();
  });
  RegionPlan plan{region};
  for (std::size_t i = 0; i < core::kZones.size(); ++i) {
    const Ids nodes = nodes_in(places, {region, core::kZones[i]});
    const Point size = fill_zone(
        places, nodes, kZoneHeader + (is_staggered && nodes.size() == 1 ? kStagger[i] : 0));
    plan.shape.zone_widths[i] = size.x;
    plan.shape.zone_height = std::max(plan.shape.zone_height, size.y);
  }
  return plan;
}

PlaceFrames frames_in_rows(std::span<const RegionPlan> plans, std::size_t in_a_row) {
  PlaceFrames frames;
  for (float top = 0; !plans.empty();) {
    const auto row = plans.first(std::min(in_a_row, plans.size()));
    plans = plans.subspan(row.size());
    float width = -kBetweenRegions.x, zone_height = 0;
    for (const RegionPlan& plan : row) {
      width += plan.shape.size().x + kBetweenRegions.x;
      zone_height = std::max(zone_height, plan.shape.zone_height);
    }
    float left = -width / 2;
    for (RegionPlan plan : row) {
      plan.shape.zone_height = zone_height;
      plan.shape.add_frames(plan.region, {left, top}, frames);
      left += plan.shape.size().x + kBetweenRegions.x;
    }
    top = frames.back().box.greatest.y + kBetweenRegions.y;
  }
  return frames;
}

PlaceFrames best_fitting_frames(std::span<const RegionPlan> plans, Point room) {
  std::vector<PlaceFrames> choices;
  for (std::size_t rows = 1; rows <= plans.size(); ++rows)
    choices.push_back(frames_in_rows(plans, (plans.size() + rows - 1) / rows));
  return *std::ranges::max_element(choices, {}, [&](const PlaceFrames& frames) {
    Box all = frames.front().box;
    for (const PlaceFrame& frame : frames) all = box_around(all, frame.box);
    return std::min({room.x / all.width(), room.y / all.height(), 0.7f});  // That is large enough.
  });
}

void make_a_site_for_each_node(ClusterLayout& places) {
  places.sites.clear();
  for (std::size_t i = 0; i < places.groups.size(); ++i) {
    GroupLayout& group = places.groups[i];
    group.collapsed = group.can_collapse = false;
    group.cards = (group.cards || group.clients) && places.site_of.size() <= kMaxNodesWithCards;
    group.center = {};
    for (const core::NodeId id : group.nodes) {
      places.site_of[id - 1] = places.sites.size();
      places.sites.push_back({.node = id,
                              .group = i,
                              .at = {},
                              .box = group.cards,
                              .card = group.cards,
                              .room = kCardSlot * 0.46f});
    }
  }
}

Point& position_of(ClusterLayout& places, core::NodeId node) {
  return places.sites[places.site_of[node - 1]].at;
}

// Stacks the groups without cells around the origin, and returns their width.
float place_shared_groups(ClusterLayout& places, const std::vector<GroupLayout>& tiers) {
  Point whole{0, -kBetweenTiers};
  for (const GroupLayout& tier : tiers) {
    if (tier.cells > 1) continue;
    const Point size = fill_zone(places, tier.nodes, whole.y + kBetweenTiers);
    for (const core::NodeId id : tier.nodes) position_of(places, id).x -= size.x / 2;
    whole = {std::max(whole.x, size.x), size.y};
  }
  for (NodeSite& site : places.sites) site.at.y -= whole.y / 2;
  return whole.x;
}

// Like fill_zone(), but a few circles form a ring, which shows the links between them.
Point fill_tier(ClusterLayout& places, const Ids& nodes) {
  constexpr std::size_t kMaxOnRing = 9;
  if (nodes.size() < 3 || nodes.size() > kMaxOnRing || places.site_for(nodes.front()).card)
    return fill_zone(places, nodes, 0);
  const float step = 2 * std::numbers::pi_v<float> / static_cast<float>(nodes.size());
  const float radius = kCircleSlot.x / step + kNodeRadius;
  const Point center = Point{radius, radius} + kCircleSlot * 0.5f;
  for (std::size_t i = 0; i < nodes.size(); ++i)
    position_of(places, nodes[i]) = center - unit_vector(step * static_cast<float>(i)) * radius;
  return center * 2;
}

// Places a cell's groups side by side, to the right of the origin, and returns their size.
Point fill_cell(ClusterLayout& places, const std::vector<GroupLayout>& tiers, std::size_t cell) {
  Point whole{-kBetweenTiers, 0};
  for (const GroupLayout& tier : tiers) {
    Ids nodes = tier.nodes;
    std::erase_if(nodes, [&](core::NodeId id) { return tier.cell_of(id) != cell; });
    if (tier.cells == 1 || nodes.empty()) continue;
    const Point size = fill_tier(places, nodes), corner{whole.x + kBetweenTiers, -size.y / 2};
    for (const core::NodeId id : nodes) position_of(places, id) = position_of(places, id) + corner;
    whole = {corner.x + size.x, std::max(whole.y, size.y)};
  }
  return whole;
}

}  // namespace

ClusterLayout place_in_cells(const Nodes& nodes, const std::vector<world::Group>& groups) {
  ClusterLayout places = place_nodes(nodes, groups, {});
  std::vector<GroupLayout> tiers = places.groups;  // Callers first.
  std::ranges::stable_sort(tiers, {}, [](const GroupLayout& tier) { return tier.center.x; });
  make_a_site_for_each_node(places);
  const float inner_edge = place_shared_groups(places, tiers) / 2 + kBesideShared;
  const std::size_t cells = std::ranges::max_element(tiers, {}, &GroupLayout::cells)->cells;
  const std::size_t sides = cells > 2 ? 2 : 1, rows = (cells + sides - 1) / sides;
  const Point size = fill_cell(places, tiers, 0);  // No other cell has more groups.
  for (std::size_t cell = 0; cell < cells; ++cell) {
    const float outward = sides == 2 && cell % 2 == 0 ? -1.0f : 1.0f;
    const float row = static_cast<float>(cell / sides) - static_cast<float>(rows - 1) / 2;
    const auto on_plane = [&](Point at) {
      return Point{outward * (inner_edge + at.x),
                   at.y + row * (size.y + kCellHeader + kBetweenCells)};
    };
    fill_cell(places, tiers, cell);
    for (NodeSite& site : places.sites)
      if (const GroupLayout& group = places.groups[site.group];
          group.cells > 1 && group.cell_of(site.node) == cell)
        site.at = on_plane(site.at);
    places.cell_frames.push_back(
        box_around(on_plane({0, -size.y / 2 - kCellHeader}), on_plane({size.x, size.y / 2})));
  }
  return places;
}

void place_in_regions(ClusterLayout& places, const Nodes& nodes,
                      const std::vector<core::Location>& locations, Point room) {
  places.locations = locations;
  // Beside a circle, the name of a companion would reach into the next zone.
  constexpr std::size_t kShortName = 4;
  for (GroupLayout& group : places.groups)
    group.cards |= group.nodes.size() == 1 && nodes[group.nodes[0] - 1].name.size() > kShortName;
  make_a_site_for_each_node(places);
  std::set<core::Region> regions;
  for (const record::NodeInfo& node : nodes)
    regions.insert({node.location.region, locations[node.id - 1].region});
  std::vector<RegionPlan> plans;
  for (const core::Region region : regions) plans.push_back(plan_region(places, region));
  places.frames = best_fitting_frames(plans, room);
  for (NodeSite& site : places.sites) {
    const auto zone =
        std::ranges::find(places.frames, locations[site.node - 1], &PlaceFrame::place);
    site.at = site.at + zone->box.least;
    GroupLayout& group = places.groups[site.group];
    group.center = group.center + site.at * (1 / static_cast<float>(group.nodes.size()));
  }
}

Ids nodes_in(const ClusterLayout& places, core::Location place) {
  Ids inside;
  for (std::size_t i = 0; i < places.locations.size(); ++i)
    if (place.contains(places.locations[i])) inside.emplace_back(i + 1);
  return inside;
}

const PlaceFrame* frame_holding(const ClusterLayout& places, const Ids& nodes) {
  for (const PlaceFrame& frame : places.frames)
    if (frame.is_region() && nodes_in(places, frame.place) == nodes) return &frame;
  return nullptr;
}

}  // namespace window
