// The top bar: playback controls, the current branch, recording status and search.
#pragma once
#include "app/window/shell/view.h"

namespace window {

// Draws the program's name if it fits, and leaves the cursor where the place tabs start.
void draw_name();
// Drawn right after the place tabs.
void draw_transport(const View& view, const Selection& selection, ActionQueue& actions);
// The search field on the right, or just its icon, that opens the palette.
void draw_find(ActionQueue& actions);
// Help and preferences, at the right end.
void draw_corner(ActionQueue& actions);
float tools_width();  // Of both.

}  // namespace window
