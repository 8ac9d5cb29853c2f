// The pictures of an overview, for the window and for a report.
#pragma once
#include "labs/output/overview/overview.h"

namespace overview {

// Has the same colors as the run's lines in all plots.
charts::Color run_color(const charts::Theme& theme, std::size_t run);

// At scale 1, and the same at every moment. It is wider than `width` only if it cannot be otherwise.
diagram::Layout lay_out_sketch(const charts::Painter& painter, const diagram::Sketch& sketch,
                               float width);

inline constexpr float kLaneHeight = 17;  // At scale 1.
// Bars for its faults, and a tick with a label for what was done.
void paint_lane(charts::Painter& painter, const RunLane& lane, const charts::TimeAxis& time,
                float top, charts::Color color);

// With its title, its axes and the faults of each run. `cursor`: the time that the sketches show.
void paint_plot(charts::Painter& painter, const Overview& overview, const Plot& plot,
                const charts::Area& area, std::optional<core::Time> cursor = {});
float plot_height(const Overview& overview);  // At scale 1.

}  // namespace overview
