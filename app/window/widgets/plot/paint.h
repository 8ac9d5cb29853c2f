// The parts of plots that only the window has. The rest is in charts/paint_plot.h.
#pragma once
#include <string>

#include "app/window/widgets/charts.h"
#include "app/window/widgets/painter.h"
#include "app/window/widgets/ui_context.h"
#include "labs/output/charts/paint_plot.h"

namespace window {

using charts::Area;

Color series_color(std::size_t look);
// Commands are diamonds, crashes crosses, restarts triangles, violations bars with a notch.
void paint_event_marker(ImDrawList& list, timeline::Mark::Kind kind, ImVec2 center, float radius);
// A time label in a rounded box, centered on x and kept within the edges.
Area paint_pill(ImDrawList& list, float x, float top, float left, float right,
                const std::string& label, Color back, Color front);

}  // namespace window
