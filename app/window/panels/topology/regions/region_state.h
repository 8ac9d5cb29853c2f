// What the stage says about regions and zones: their faults, and the round trips between them.
#pragma once
#include "app/window/panels/topology/paint/paint.h"

namespace window {

struct PlaceFaults {
  std::size_t up = 0, down = 0;  // Machines. Users do not go down with their region.
  // On its links to the outside.
  bool has_cuts = false, is_cut_off = false;
  core::Duration delay{};  // What all of them have.
};
PlaceFaults faults_of(core::Location place, const ClusterLayout& places,
                      const timeline::ClusterSnapshot& moment);
PlaceFrames frames_with_faults(const ClusterLayout& places,
                               const timeline::ClusterSnapshot& moment);

// Once for each pair of regions, on a link between them, where there is room. A leader's come first.
void paint_round_trips(ImDrawList& list, const ClusterLayout& places, const Drawing& drawing,
                       const Camera& camera);

}  // namespace window
