// Makes a steady system look steady. Where a line turns too often for the eye to follow, it is
// drawn as a trend inside a band of its extremes. Everywhere else it stays exact: a step, a single
// spike, and any line that is zoomed in far enough.
#pragma once
#include "labs/output/charts/plot_data.h"

namespace charts {

// Sets the line's trend, or leaves it empty if no part needs one. `pixel`: the time that one covers.
void smooth(PlotLine& line, core::Duration pixel);

}  // namespace charts
