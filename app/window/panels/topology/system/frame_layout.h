// The stage of a system: a frame for each group, and one line for each connection. Regions and cells are
// frames around frames. Text does not shrink. Where the room is too small, frames close and then show
// less, a long chain of calls may run downward, and at last the regions and cells are left out.
#pragma once
#include <map>
#include <string>

#include "app/window/panels/topology/cluster_layout.h"
#include "labs/guide/lab.h"

namespace window {

// What an editor has added to the running system, by the names of groups.
struct Additions {
  std::vector<std::pair<std::string, Point>> boxes{};  // With their corners on the canvas.
  std::vector<std::pair<std::string, std::string>> lines{};
  friend bool operator==(const Additions&, const Additions&) = default;
};

// What the person has done to the frames, by their names.
struct FrameChoices {
  std::map<std::string, bool> is_open;
  std::map<std::string, Point> offsets;
  std::optional<Additions> edits;  // While the system is edited, each group has just one frame.
};

// A run file may list other nodes than its lab does.
bool can_have_frames(const Nodes& nodes, const world::System& system);
// False for a cluster with its clients and companions, and for clusters without clients, unless they
// have workers or span regions.
bool is_system(const Nodes& nodes, const world::System& system);

// `locations`: where the nodes are now. `room` is at scale 1, and so is the
// result. It is larger only if even the names do not fit, or if the person has opened more than fits.
ClusterLayout place_system(const Nodes& nodes, const guide::Lab& lab,
                           std::vector<core::Location> locations, const FrameChoices& choices,
                           Point room);

// How much of a stage of this size its frames cover, which tells how much they show.
float framed_area(const Nodes& nodes, const guide::Lab& lab, Point room);

}  // namespace window
