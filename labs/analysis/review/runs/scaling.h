// Puts a design's system under a load. One that is too high to simulate is divided by a scale, and so is
// the capacity of every node: it loses workers and cores, and when one is left, that gets slower. All nodes stay,
// and each is as busy as it would be, so knees and failovers carry over. Latency does only in part:
// fewer and slower workers mean longer waits, so a scaled run errs on the slow side.
#pragma once
#include "labs/analysis/review/design.h"

namespace review {

// Beyond it, heartbeats alone would keep a slowed node busy.
inline constexpr double kMaxScale = 128;
// A power of two, since workers mostly come in those.
double scale_for(double rate, double simulated_rate);

// Its users are where the requirements say, and keep their shares of the rate. Throws guide::BadLab.
world::System system_under_load(const Design& design, double rate, double scale);

}  // namespace review
