// The stage of a system: a frame for each group, and one line for each connection. Text does not
// shrink. Where the room is too small, frames close and then show less, and a long chain of calls may
// run downward.
#pragma once
#include <map>
#include <string>

#include "app/window/panels/topology/cluster_layout.h"
#include "labs/guide/lab.h"

namespace window {

// What the person has done to the frames, by the name of their group.
struct FrameChoices {
  std::map<std::string, bool> is_open;
  std::map<std::string, Point> offsets;
};

// True if one group of servers calls another. A cluster with its clients and companions is not a
// system, and neither is one with regions or cells, which has frames of its own.
bool is_system(const Nodes& nodes, const world::System& system);

// `room` is at scale 1, and so is the result. It is larger only if even the names do not fit, or if
// the person has opened more than fits.
ClusterLayout place_system(const Nodes& nodes, const guide::Lab& lab, const FrameChoices& choices,
                           Point room);

}  // namespace window
