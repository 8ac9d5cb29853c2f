// Which frames a system has, and which lines join them. In a system with regions or cells, a group has
// a frame in each that holds some of its nodes.
#pragma once
#include "app/window/panels/topology/cluster_layout.h"
#include "labs/output/diagram/nesting.h"

namespace window {

// The groups of a system and their connections, without any frames yet. `locations`: where the nodes
// are now; empty without regions.
ClusterLayout connect_hosts(const Nodes& nodes, const world::System& system,
                            std::vector<core::Location> locations);

struct FrameGraph {
  std::vector<GroupFrame> frames;  // Without their boxes.
  std::vector<FrameLine> lines;    // Without their routes.

  diagram::NestedGraph nested() const;
};

// `has_containers`: otherwise each group has one frame, wherever its nodes are. A region that all nodes
// have left keeps its container.
FrameGraph frame_graph(const Nodes& nodes, const world::System& system, const ClusterLayout& places,
                       bool has_containers);

}  // namespace window
