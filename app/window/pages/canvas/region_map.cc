#include "app/window/pages/canvas/region_map.h"

#include "labs/engine/world/regions/deployment.h"

namespace window {
namespace {

constexpr Point kChipSlot{104, 30}, kChipMargin{4, 2}, kRegionGap{70, 24};
constexpr float kMapHeader = 34, kZoneLabel = 26, kBelowBoxes = 56;
constexpr std::size_t kRegionsInARow = 2;

std::vector<core::Location> zones_of_group(const world::System& system, std::size_t group) {
  const core::Locations all = world::locate_nodes(system);
  std::size_t first = 1;
  for (std::size_t i = 0; i < group; ++i) first += system.groups[i].count;
  std::vector<core::Location> zones;
  for (std::size_t i = 0; i < system.groups[group].count && !all.empty(); ++i)
    zones.push_back(all.of(core::NodeId(first + i)));
  return zones;
}

std::vector<RegionMap::Chip> collect_chips(const world::System& system) {
  std::vector<RegionMap::Chip> chips;
  for (std::size_t group = 0; group < system.groups.size(); ++group)
    for (auto zones = zones_of_group(system, group); !zones.empty();) {
      const core::Location zone = zones.front();
      chips.push_back({.group = group, .count = std::erase(zones, zone), .zone = zone});
    }
  return chips;
}

// A group without a place follows the system's first region, and must not move along with another.
void pin_unplaced_groups(world::System& system) {
  for (const RegionMap::Chip& chip : collect_chips(system))
    if (world::Group& group = system.groups[chip.group]; group.place.empty() && group.owner.empty())
      group.place = {{.region = chip.zone.region}};
}

}  // namespace

void RegionMap::lay_out(const Draft& draft) {
  chips = collect_chips(draft.system);
  std::ptrdiff_t rows = 2;
  for (const Chip& chip : chips) {
    regions.insert(chip.zone.region);
    rows = std::max(rows, std::ranges::count(chips, chip.zone, &Chip::zone));
  }
  RegionShape shape{.header = kMapHeader,
                    .zone_height = kZoneLabel + kChipSlot.y * static_cast<float>(rows)};
  shape.zone_widths.fill(kChipSlot.x);
  Box boxes = draft.spots.empty() ? Box{} : Box{draft.spots[0], draft.spots[0]};
  for (const BoxPosition spot : draft.spots) boxes = box_around(boxes, {spot, spot + kBoxSize});
  const Point step = shape.size() + kRegionGap;
  const float width =
      step.x * static_cast<float>(std::min(regions.size(), kRegionsInARow)) - kRegionGap.x;
  const Point corner{boxes.center().x - width / 2, boxes.greatest.y + kBelowBoxes};

  frames.clear();
  std::size_t i = 0;
  for (const core::Region region : regions) {
    const Point offset{step.x * static_cast<float>(i % kRegionsInARow),
                       step.y * static_cast<float>(i / kRegionsInARow)};
    shape.add_frames(region, corner + offset, frames);
    ++i;
  }
  for (const PlaceFrame& frame : frames) {
    Point at = frame.box.least + Point{0, kZoneLabel - kChipMargin.y};
    for (Chip& chip : chips) {
      if (chip.zone != frame.place) continue;
      chip.box = {at + kChipMargin, at + kChipSlot - kChipMargin};
      at.y += kChipSlot.y;
    }
  }
}

void place_group(Draft& draft, std::size_t group, core::Location to, bool spreads) {
  pin_unplaced_groups(draft.system);
  std::vector<core::Location>& places = draft.system.groups[group].place;
  if (!spreads) places.clear();
  if (std::ranges::count(places, to) == 0) places.push_back(to);
  update_wiring(draft);
}

void move_one_node(Draft& draft, std::size_t group, core::Location from, core::Location to) {
  std::vector<core::Location> zones = zones_of_group(draft.system, group);
  const auto node = static_cast<std::size_t>(std::ranges::find(zones, from) - zones.begin());
  if (node == zones.size() || to.contains(from)) return;
  pin_unplaced_groups(draft.system);
  world::Group& moved = draft.system.groups[group];
  if (moved.cells > 1) {
    const std::size_t cell_size = moved.count / moved.cells;
    std::vector<core::Location> cells;
    for (std::size_t i = 0; i < moved.cells; ++i)
      cells.push_back(moved.place.empty() ? zones[i * cell_size]
                                          : moved.place[i % moved.place.size()]);
    cells[node / cell_size] = cell_size > 1 ? core::Location{.region = to.region} : to;
    moved.place = std::move(cells);
  } else {
    zones.resize(std::max<std::size_t>(moved.shard_size(), 1));
    zones[node % zones.size()] = to;
    moved.place = std::move(zones);
  }
  update_wiring(draft);
}

void remove_region(Draft& draft, core::Region region) {
  for (world::Group& group : draft.system.groups)
    std::erase_if(group.place, [&](core::Location place) { return place.region == region; });
  update_wiring(draft);
}

}  // namespace window
