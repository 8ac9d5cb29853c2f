// The trials see only a few runs of each timer. In a week, a job also has its slow draws and its failed calls, and
// meets the other jobs at every offset that their periods allow.
#pragma once
#include "labs/engine/world/system.h"

namespace review {

// Makes every run like those. Returns what to say if a requirement is then not met, or nothing if it has changed
// nothing.
std::string worsen_jobs(world::System& system);

}  // namespace review
