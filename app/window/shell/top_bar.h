// The top bar: playback controls, the current branch, recording status and search.
#pragma once
#include "app/window/shell/view.h"

namespace window {

inline constexpr float kTopBarHeight = 44;

// Draws the program's name if it fits, and leaves the cursor where the place tabs start.
void draw_program_name();
// Drawn right after the place tabs.
void draw_playback_controls(const RunView& view, const Selection& selection, ActionQueue& actions);
// It opens the palette.
void draw_search_button(ActionQueue& actions);
// Help and preferences, at the right end.
void draw_help_and_preferences_buttons(ActionQueue& actions);
float search_and_buttons_width();  // Of both.

}  // namespace window
