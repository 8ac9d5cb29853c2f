#include "mechanisms/core/location.h"

#include <algorithm>

#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/text.h"

namespace core {
namespace {

struct RegionFacts {
  std::string_view title, continent;
  std::array<int, 9> round_trip_ms;  // To each of the regions below it.
};

// Mean round trips between AWS regions, measured in June 2020 and published in the repository
// vitorenesduarte/fantoch. A detour can be faster than the direct path.
constexpr std::array<RegionFacts, names(Region{}).size()> kRegionFacts{{
    {"", "", {}},
    {"Virginia", "North America", {73, 113, 71, 86, 216, 182, 236, 152, 198}},
    {"Oregon", "North America", {180, 127, 158, 272, 223, 163, 101, 139}},
    {"São Paulo", "South America", {184, 203, 329, 299, 338, 268, 309}},
    {"Ireland", "Europe", {24, 151, 118, 187, 204, 254}},
    {"Frankfurt", "Europe", {199, 112, 178, 244, 282}},
    {"Cape Town", "Africa", {292, 357, 383, 413}},
    {"Mumbai", "Asia", {63, 137, 143}},
    {"Singapore", "Asia", {77, 90}},
    {"Tokyo", "Asia", {104}},
    {"Sydney", "Oceania", {}},
}};
constexpr Duration kWithinZone = std::chrono::microseconds(100);
constexpr Duration kBetweenZones = std::chrono::milliseconds(2);

std::size_t row_of(Region region) { return static_cast<std::size_t>(region); }

}  // namespace

std::string_view title_of(Region region) { return kRegionFacts[row_of(region)].title; }
std::string_view continent_of(Region region) { return kRegionFacts[row_of(region)].continent; }

std::string location_text(Location location) {
  return std::string(name_of(location.region))
      .append(location.zone == Zone::any ? "" : name_of(location.zone));
}

std::string parse_location(std::string_view text, Location& into) {
  std::string known;
  for (std::size_t row = 1; row < kRegionFacts.size(); ++row) {
    const auto region = static_cast<Region>(row);
    for (const Zone zone : {Zone::any, Zone::a, Zone::b, Zone::c})
      if (location_text({region, zone}) == text) {
        into = {region, zone};
        return "";
      }
    known.append(known.empty() ? "" : ", ").append(name_of(region));
  }
  return "unknown region `" + abbreviate(text, 30) + "`. Use one of " + known +
         ", with a, b or c for a zone";
}

Duration round_trip(Location a, Location b) {
  if (a.region == Region::none || b.region == Region::none) return {};
  if (a.region == b.region) return a.zone == b.zone ? kWithinZone : kBetweenZones;
  const std::size_t upper = row_of(std::min(a.region, b.region));
  const std::size_t lower = row_of(std::max(a.region, b.region));
  return std::chrono::milliseconds(kRegionFacts[upper].round_trip_ms[lower - upper - 1]);
}

Region home_region(std::string_view key) {
  Region region = Region::none;
  if (const std::size_t slash = key.find('/'); slash != key.npos)
    parse(key.substr(0, slash), region);
  return region;
}

Locations Locations::with_moved(NodeId id, Location to) const {
  std::vector<Location> zones = *zones_;
  zones.at(id - 1) = to;
  return Locations(std::move(zones));
}

std::vector<NodeId> Locations::nearest(Location from, std::span<const NodeId> nodes) const {
  std::vector<NodeId> found(nodes.begin(), nodes.end());
  if (empty() || found.empty()) return found;
  const NodeId closest =
      *std::ranges::min_element(nodes, {}, [&](NodeId id) { return round_trip(from, of(id)); });
  std::erase_if(found, [&](NodeId id) { return of(id).region != of(closest).region; });
  return found;
}

std::pair<std::size_t, std::size_t> Locations::overlap(NodeId node,
                                                       std::span<const NodeId> others) const {
  std::size_t in_zone = 0;
  std::size_t in_region = 0;
  for (const NodeId other : others) {
    in_zone += of(other) == of(node);
    in_region += of(other).region == of(node).region;
  }
  return {in_zone, in_region};
}

std::vector<NodeId> Locations::spread(std::vector<NodeId> candidates, std::size_t count) const {
  std::vector<NodeId> chosen;
  while (chosen.size() < count && !candidates.empty()) {
    const auto best =
        std::ranges::min_element(candidates, {}, [&](NodeId id) { return overlap(id, chosen); });
    chosen.push_back(*best);
    candidates.erase(best);
  }
  return chosen;
}

}  // namespace core
