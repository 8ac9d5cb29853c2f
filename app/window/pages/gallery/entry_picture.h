// The illustrations on the start page's large cards.
#pragma once
#include "imgui.h"
#include "labs/guide/syllabus.h"

namespace window {

// It takes up to 220 by 104 pixels at scale 1.
void draw_entry_picture(guide::Syllabus::Entry::Picture picture, ImVec2 center);

}  // namespace window
