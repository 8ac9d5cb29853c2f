// The parts of plots that only the window has. The rest is in charts/paint_plot.h.
#pragma once
#include <string>

#include "app/window/widgets/charts.h"
#include "app/window/widgets/look.h"
#include "app/window/widgets/painter.h"
#include "labs/output/charts/paint_plot.h"

namespace window {

using charts::Area;

Colour series_colour(std::size_t look);
// Commands are diamonds, crashes crosses, restarts triangles, violations bars with a notch.
void paint_mark(ImDrawList& list, timeline::Mark::Kind kind, ImVec2 centre, float radius);
// A time label in a rounded box, centred on x and kept within the edges.
Area paint_pill(ImDrawList& list, float x, float top, float left, float right, const std::string& words, Colour back,
                Colour front);

}  // namespace window
