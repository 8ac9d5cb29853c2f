// The review of the open design as it comes in, alone or beside that of another.
#pragma once
#include "app/window/pages/design/design_frame.h"

namespace window {

void draw_design_review(DesignFrame& frame);
void draw_design_comparison(DesignFrame& frame);

// One line with a bar. Returns true if its Cancel button is pressed.
bool draw_review_progress(double part, const std::string& activity);
void draw_review_error(const std::string& title, const std::string& why);

}  // namespace window
