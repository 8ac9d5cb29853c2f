// Where nodes are: in one of three zones of a region. Zones fail independently and are a
// millisecond apart; regions are up to a fifth of a second apart.
#pragma once
#include <array>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/time.h"

namespace core {

enum class Region : std::uint8_t {
  none,
  virginia,
  oregon,
  sao_paulo,
  ireland,
  frankfurt,
  cape_town,
  mumbai,
  singapore,
  tokyo,
  sydney
};
constexpr auto names(Region) {
  return std::array<std::string_view, 11>{"none",           "us-east-1",     "us-west-2",
                                          "sa-east-1",      "eu-west-1",     "eu-central-1",
                                          "af-south-1",     "ap-south-1",    "ap-southeast-1",
                                          "ap-northeast-1", "ap-southeast-2"};
}
std::string_view title_of(Region region);  // "Virginia"
std::string_view continent_of(Region region);

enum class Zone : std::uint8_t { any, a, b, c };
constexpr auto names(Zone) { return std::array<std::string_view, 4>{"any", "a", "b", "c"}; }
inline constexpr std::array kZones{Zone::a, Zone::b, Zone::c};

// A zone, or with Zone::any a whole region.
struct Location {
  Region region{};
  Zone zone{};
  FIELDS(Location, region, zone)

  bool contains(Location other) const {
    return region == other.region && (zone == Zone::any || zone == other.zone);
  }
};
// `eu-west-1` or `eu-west-1b`
std::string location_text(Location location);
// Returns what is wrong with the text, or an empty string.
std::string parse_location(std::string_view text, Location& into);

// 0 if either has no region.
Duration round_trip(Location a, Location b);

// The region that a key such as `eu-west-1/anna` may not leave; none for any other key.
Region home_region(std::string_view key);

// The zones of all nodes of a world. Copies share one immutable list.
class Locations {
 public:
  Locations() = default;  // A world without regions, in which all nodes are equally near.
  explicit Locations(std::vector<Location> by_node)
      : zones_(std::make_shared<const std::vector<Location>>(std::move(by_node))) {}

  bool empty() const { return zones_ == nullptr; }
  Location of(NodeId id) const {
    return zones_ && id >= 1 && id <= zones_->size() ? (*zones_)[id - 1] : Location{};
  }
  Locations with_moved(NodeId id, Location to) const;

  // Those in the nearest region that has any, in their order.
  std::vector<NodeId> nearest(Location from, std::span<const NodeId> nodes) const;
  // How much of its fate a node shares with these: how many are in its zone, and in its region.
  std::pair<std::size_t, std::size_t> overlap(NodeId node, std::span<const NodeId> others) const;
  // Nodes for `count` copies, in as many zones and regions as possible. Earlier candidates are
  // preferred, so the first is always taken.
  std::vector<NodeId> spread(std::vector<NodeId> candidates, std::size_t count) const;

  friend bool operator==(const Locations& a, const Locations& b) {
    return a.zones_ == b.zones_ || (a.zones_ && b.zones_ && *a.zones_ == *b.zones_);
  }

 private:
  std::shared_ptr<const std::vector<Location>> zones_;
};

}  // namespace core
