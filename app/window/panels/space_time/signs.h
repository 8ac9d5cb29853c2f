// The glyphs on a space-time diagram's lanes. Each has a distinct shape.
#pragma once
#include "app/window/widgets/charts.h"
#include "app/window/widgets/theme.h"
#include "imgui.h"

namespace window {

// `part`: opacity.
void paint_sign(ImDrawList& list, const Sign& sign, float part);

}  // namespace window
