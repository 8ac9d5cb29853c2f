#include "labs/engine/world/regions/deployment.h"

#include <algorithm>
#include <map>
#include <set>

namespace world {
namespace {

void locate_group(const Group& group, const std::vector<core::Location>& places,
                  std::vector<core::Location>& zones) {
  std::map<core::Region, std::size_t> placed;
  const std::size_t cell_size = std::max<std::size_t>(group.count / group.cells, 1);
  const std::size_t shard_size = std::max<std::size_t>(group.shard_size(), 1);
  for (std::size_t i = 0; i < group.count; ++i) {
    core::Location at = places[(group.cells > 1 ? i / cell_size : i % shard_size) % places.size()];
    if (at.zone == core::Zone::any)
      at.zone = core::kZones[placed[at.region]++ % core::kZones.size()];
    zones.push_back(at);
  }
}

std::size_t count_zones(const Group& group) {
  std::vector<core::Location> nodes;
  locate_group(group, group.place, nodes);
  nodes.resize(group.shard_size());
  std::set<std::pair<core::Region, core::Zone>> zones;
  for (const core::Location at : nodes) zones.emplace(at.region, at.zone);
  return zones.size();
}

}  // namespace

std::uint64_t copies_wanted(const Group& group) {
  const std::string_view setting = group.kind->descriptor.copies_setting;
  std::uint64_t copies = 0;
  for (const core::SettingInfo& info : group.kind->settings)
    if (info.name == setting) core::parse(info.initial, copies);
  for (const auto& [name, value] : group.settings)
    if (name == setting) core::parse(value, copies);
  return copies;
}

bool spans_regions(const System& system) {
  std::set<core::Region> regions;
  for (const Group& group : system.groups)
    for (const core::Location place : group.place) regions.insert(place.region);
  return regions.size() > 1;
}

// So that a single monitor does not fail together with the primary that it watches.
std::vector<core::Location> places_of(const System& system, const Group& group) {
  const Group* const owner = system.find(group.owner);
  if (!group.place.empty() || owner == nullptr) return group.place;
  if (group.cells > 1) return owner->place;
  if (owner->place.size() == 1 && owner->place[0].zone == core::Zone::any) {
    const core::Region region = owner->place[0].region;
    return {{region, core::Zone::c}, {region, core::Zone::b}, {region, core::Zone::a}};
  }
  return {owner->place.rbegin(), owner->place.rend()};
}

core::Locations locate_nodes(const System& system) {
  const auto first =
      std::ranges::find_if(system.groups, [](const Group& group) { return !group.place.empty(); });
  if (first == system.groups.end()) return {};
  std::vector<core::Location> zones;
  for (const Group& group : system.groups) {
    std::vector<core::Location> places = places_of(system, group);
    if (places.empty()) places.push_back({.region = first->place.front().region});
    locate_group(group, places, zones);
  }
  return core::Locations(std::move(zones));
}

void add_wide_area_defaults(System& system) {
  if (!spans_regions(system)) return;
  for (Group& group : system.groups)
    for (const core::SettingInfo& info : group.kind->settings) {
      if (info.wide_area.empty() ||
          std::ranges::count(group.settings, info.name, &SettingValues::value_type::first) > 0)
        continue;
      group.settings.emplace_back(info.name, info.wide_area);
      group.wide_area_defaults.push_back(group.settings.back());
    }
}

void remove_wide_area_defaults(Group& group) {
  for (const auto& added : group.wide_area_defaults) std::erase(group.settings, added);
  group.wide_area_defaults.clear();
}

WiringError zone_error(const System& system) {
  for (const Group& group : system.groups) {
    // A controller holds no copies itself.
    const bool controls = group.kind->descriptor.provides.empty() && !group.to.empty();
    const Group* const store = controls ? system.find(group.to.front()) : &group;
    if (store == nullptr || store->place.empty()) continue;
    const std::uint64_t copies = std::min<std::uint64_t>(copies_wanted(group), store->shard_size());
    if (const std::size_t zones = count_zones(*store); copies > zones)
      return {.message = "`" + store->name + "` keeps " + std::to_string(copies) +
                         " copies in different zones, but its nodes are in only " +
                         std::to_string(zones) +
                         ". Add zones or a region to its `place`, or lower `" + group.name + "." +
                         std::string(group.kind->descriptor.copies_setting) + "`",
              .group = store->name};
  }
  return {};
}

}  // namespace world
