// Shows on the stage that slow motion is on, and why. Clicking it turns slow motion off.
#pragma once
#include "app/window/shell/view.h"

namespace window {

// Draws over the last item in the current region.
// `veiled`: a prediction is open, so the chip doesn't name the moment.
void draw_slow_motion_chip(const RunView& view, bool veiled, ActionQueue& actions);

}  // namespace window
