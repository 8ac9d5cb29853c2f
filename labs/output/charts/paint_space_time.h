// Paints a space-time diagram, for the window and for exported pictures: lanes, roles, messages,
// signs and faults.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "labs/output/charts/paint_plot.h"
#include "labs/output/charts/space_time.h"

namespace charts {

// The space that labels have taken, so that none covers another.
class LabelPlacer {
 public:
  // Takes the box if it is free.
  bool try_reserve(const Area& box);

 private:
  std::vector<Area> taken_;
};

struct LabeledMark {
  MarkGlyph glyph;
  std::string label;
};
// Commands and violations; other marks have a sign on their lane.
std::vector<LabeledMark> labeled_marks(const timeline::Timeline& line, const TimeAxis& time,
                                       float apart);
// Drops the bands of single nodes, which are shown on their lanes.
std::vector<FaultBand> only_network_faults(std::vector<FaultBand> bands);

// Required if the painter has groups.
struct ShapeTooltips {
  std::function<std::string(const Arrow&)> arrow;
  std::function<std::string(const OperationBar&)> operation;
  std::function<std::string(const EventMarker&)> sign;
};

struct SpaceTimeChart {
  const timeline::Timeline& line;
  const Lanes& lanes;
  const SpaceTimeShapes& shapes;
  const std::vector<FaultBand>& bands;
  const std::vector<LabeledMark>& marks;  // The caller places their labels.
  TimeAxis time;
  core::Time end;
  float top = 0, bottom = 0;  // The lane area; times go below.
  float clip_top = 0;         // Lanes and messages may reach up to here.
  bool show_density = true;
  ShapeTooltips tooltips{};
  // Optional layers of the caller's own, in the order in which they are painted.
  std::function<void()> under_lanes{};
  std::function<void(const RoleRow&, const RoleBar&, const Area&)> on_role{};
  std::function<void(LabelPlacer&)> before_names{};
  std::function<void()> under_marks{};
};
void paint_space_time(Painter& p, const SpaceTimeChart& chart);

// Paints only the numerous shapes: arrows, operations and signs. The benchmark measures this.
void paint_shapes(Painter& p, const record::Recording& run, const SpaceTimeShapes& shapes,
                  const ShapeTooltips& tooltips = {});
// Vertical grid lines, with their times below.
void paint_time_grid(Painter& p, const TimeAxis& time, float top, float bottom);

// For legends.
struct ArrowStyle {
  Color color{};
  DashPattern dash;
};
ArrowStyle arrow_style(const Theme& theme, std::string_view type);
// `part`: opacity.
void paint_event_marker(Painter& p, const EventMarker& sign, float part);

}  // namespace charts
