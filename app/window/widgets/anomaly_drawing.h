// Draws a transaction anomaly as a graph: a dependency cycle that no serial order explains.
#pragma once
#include "labs/analysis/check/isolation/anomaly_graph.h"

namespace window {

// Uses the full width of the region.
void draw_anomaly(const isolation::AnomalyGraph& graph);

}  // namespace window
