// The short summary shown in each group's box on the canvas.
#pragma once
#include <vector>

#include "app/window/pages/canvas/diagram.h"
#include "labs/analysis/review/requirements.h"

namespace window {

outcome::Health health_at(double utilization);
// `run`: of this system; it may be empty. With requirements, the users share their peak.
std::vector<Diagram::BoxSummary> box_summaries(
    const world::System& system, const outcome::Outcome& run,
    const std::optional<review::Requirements>& required = {});

}  // namespace window
