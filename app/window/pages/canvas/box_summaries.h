// The short summary shown in each group's box on the canvas.
#pragma once
#include <vector>

#include "app/window/pages/canvas/diagram.h"
#include "labs/analysis/capacity/capacity.h"

namespace window {

std::vector<Diagram::BoxSummary> box_summaries(const world::System& system,
                                               const catalog::Capacity& estimate,
                                               std::optional<double> required_write_share = {});

}  // namespace window
