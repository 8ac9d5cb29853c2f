// Paints the shapes of a space-time diagram.
#pragma once
#include <vector>

#include "app/window/shell/view.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/theme.h"
#include "imgui.h"
#include "labs/output/charts/decisive.h"
#include "labs/output/charts/insides_bands.h"

namespace window {

struct SpaceTimePicture {
  const View& view;
  const Selection& selection;
  const Lanes& lanes;
  const SpaceTimeShapes& shapes;
  const Faults& faults;
  const CollapsedLanes& folded;
  TimeAxis time;
  float top = 0, bottom = 0;  // The lane area; mark labels go above, times below.
  float label_y = 0;          // The y position of mark labels.
  std::uint32_t hovered = kNoRow;
  const std::vector<const TrafficSlice*>* traffic = nullptr;  // Drawn when there are too many messages; null: activity only.
  const std::vector<const charts::InsidesSlice*>* insides = nullptr;  // Null: no bands of insides.
  const charts::DecisiveMoment* marked = nullptr;                     // What a close-up is about.
};

// The space that labels have taken, so that none covers another.
class LabelSpace {
 public:
  // Takes the box (left, top, right, bottom) if it is free.
  bool claim(const ImVec4& box);

 private:
  std::vector<ImVec4> taken_;
};

void paint_space_time(ImDrawList& list, const SpaceTimePicture& picture);
// Paints only the numerous shapes: arrows, operations and signs. The benchmark measures this.
void paint_shapes(ImDrawList& list, const record::Recording& run, const SpaceTimeShapes& shapes);
// The arrow style for a message type, also used in the legend.
struct ArrowStyle {
  Colour colour{};
  ImVec2 dash;  // On and off lengths; 0: solid.
};
ArrowStyle arrow_style(const std::string& type);
void paint_dashed(ImDrawList& list, ImVec2 a, ImVec2 b, Colour colour, float thickness, ImVec2 dash);
// The cross that marks a lost message.
void paint_cross(ImDrawList& list, ImVec2 centre, float half, Colour colour, float thickness);

}  // namespace window
