// Paints a space-time diagram (charts/paint_space_time.h), and adds what only the window has.
#pragma once
#include <vector>

#include "app/window/shell/view.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/painter.h"
#include "app/window/widgets/theme.h"
#include "imgui.h"
#include "labs/output/charts/paint_space_time.h"
#include "labs/output/charts/state_bands.h"
#include "labs/output/charts/turning_points.h"

namespace window {

struct SpaceTimePaintInput {
  const RunView& view;
  const Selection& selection;
  const Lanes& lanes;
  const SpaceTimeShapes& shapes;
  const FaultTracker& faults;
  const CollapsedLanes& folded;
  TimeAxis time;
  float top = 0, bottom = 0;  // The lane area; mark labels go above, times below.
  float label_y = 0;          // The y position of mark labels.
  std::uint32_t hovered = kNoRow;
  // Drawn when there are too many messages; null: activity only.
  const std::vector<const TrafficSlice*>* traffic = nullptr;
  const std::vector<const charts::StateSlice*>* insides = nullptr;  // Null: no bands of insides.
  const charts::TurningPoint* marked = nullptr;                     // What a close-up is about.
};

using charts::LabelPlacer;

void paint_space_time(ImDrawList& list, const SpaceTimePaintInput& picture);

}  // namespace window
