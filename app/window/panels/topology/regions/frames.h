// The boxes of regions and their zones. The canvas draws them as a map of where the nodes are.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/topology/geometry.h"
#include "mechanisms/core/location.h"

struct ImDrawList;

namespace window {

struct PlaceFrame {
  core::Location place;
  Box box;
  std::string trouble{};  // "down"
  bool grave = false;

  bool is_region() const { return place.zone == core::Zone::any; }
};
using PlaceFrames = std::vector<PlaceFrame>;  // Each region is followed by its zones.

// The size of a region's frame and its parts.
struct RegionShape {
  static constexpr float kPadding = 10;
  float header = 0, zone_height = 0;
  std::array<float, core::kZones.size()> zone_widths{};

  Point size() const;
  void add_frames(core::Region region, Point corner, PlaceFrames& frames) const;
};

// The innermost one; no region if there is none.
core::Location place_at(const PlaceFrames& frames, Point point);
std::string location_title(core::Location place);                 // "Tokyo", "Tokyo, zone a"
std::string round_trip_text(core::Location a, core::Location b);  // "71 ms"
// To each other region, one on a line.
std::string round_trips_from(core::Region region, const PlaceFrames& frames);
// `lit`: where a dragged item would land.
void paint_frames(ImDrawList& list, const PlaceFrames& frames, const Camera& camera,
                  core::Location lit);

}  // namespace window
