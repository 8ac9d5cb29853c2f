// Says on the stage why the run is slower than the speed that was set. Both chips draw over the last
// item in the current region.
#pragma once
#include "app/window/shell/view.h"

namespace window {

// Slow motion is on, and why. Clicking it turns slow motion off.
// `veiled`: a prediction is open, so the chip doesn't name the moment.
void draw_slow_motion_chip(const RunView& view, bool veiled, ActionQueue& actions);

// The simulation cannot keep up, and by how much.
void draw_lag_chip(const RunView& view);
// Empty if it keeps up. `wanted` 0, as fast as possible, is compared with real time.
std::string lag_text(double wanted, std::optional<double> top_speed);

}  // namespace window
