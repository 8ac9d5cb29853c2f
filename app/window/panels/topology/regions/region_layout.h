// The layout of a system with regions or cells: each node stands in the frame of its zone or cell.
#pragma once
#include "app/window/panels/topology/cluster_layout.h"

namespace window {

// Replaces the sites of a layout, and adds its frames. `locations`: where the nodes are now. A region
// that they have all left keeps its frame. The regions stand in the rows that fit `room` best.
void place_in_regions(ClusterLayout& places, const Nodes& nodes,
                      const std::vector<core::Location>& locations, Point room);

// For a system without regions. The groups that all cells share stand in a column. More than two cells
// stand on both sides of it, so that no line to one cell crosses another.
ClusterLayout place_in_cells(const Nodes& nodes, const std::vector<world::Group>& groups);

Ids nodes_in(const ClusterLayout& places, core::Location place);
// The region that has exactly these nodes, or null.
const PlaceFrame* frame_holding(const ClusterLayout& places, const Ids& nodes);

}  // namespace window
