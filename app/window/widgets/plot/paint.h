// The parts of plots that only the window has. The rest is in charts/paint_plot.h.
#pragma once
#include <string>

#include "app/window/widgets/charts.h"
#include "app/window/widgets/painter.h"
#include "app/window/widgets/ui_context.h"
#include "labs/output/charts/marks/action_marks.h"
#include "labs/output/charts/paint_plot.h"

namespace window {

using charts::Area;

Color series_color(std::size_t look);
// Commands are diamonds, crashes crosses, restarts triangles, violations bars with a notch.
void paint_event_marker(ImDrawList& list, timeline::Mark::Kind kind, ImVec2 center, float radius);
// The least distance between two numbered dots, at scale 1.
inline constexpr float kActionDotDistance = 19;
void paint_action_dots(ImDrawList& list, const std::vector<charts::ActionMark>& marks, float y);
// The labels of these marks and of the run's alerts, on one line, as many as fit.
void paint_action_labels(ImDrawList& list, const timeline::Timeline& line,
                         const std::vector<charts::Action>& actions,
                         const std::vector<charts::ActionMark>& marks, const TimeAxis& time,
                         float top);
// The mark whose dot covers `x`; null if there is none.
const charts::ActionMark* action_mark_at(const std::vector<charts::ActionMark>& marks, float x);
// A time label in a rounded box, centered on x and kept within the edges.
Area paint_pill(ImDrawList& list, float x, float top, float left, float right,
                const std::string& label, Color back, Color front);

}  // namespace window
