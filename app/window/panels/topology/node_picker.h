// Buttons that choose any set of nodes: one for each group, and one for each node of a small group.
#pragma once
#include "app/window/panels/topology/cluster_layout.h"

namespace window {

// `chosen` is ascending, before and after.
void node_picker(const Nodes& nodes, const ClusterLayout& places, Ids& chosen);

}  // namespace window
