// Wheel handling for all time-based views: it scrolls, Shift scrolls through time, and Ctrl zooms
// at the pointer.
#pragma once
#include "app/window/shell/view.h"

namespace window {

// Call while hovered. `under`: the time at the pointer. Returns the pixels that the panel should
// scroll down. If the panel cannot scroll (`scrolls`), the wheel moves through time instead.
float handle_time_wheel(const RunView& view, Selection& selection, core::Time under, bool scrolls);

}  // namespace window
