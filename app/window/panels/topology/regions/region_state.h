// Which nodes are in a region or a zone, and which faults it has.
#pragma once
#include "app/window/panels/topology/cluster_layout.h"
#include "labs/engine/timeline/timeline.h"

namespace window {

Ids nodes_in(const ClusterLayout& places, core::Location place);
// The region that has exactly these nodes, or null.
const PlaceFrame* frame_holding(const ClusterLayout& places, const Ids& nodes);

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

}  // namespace window
