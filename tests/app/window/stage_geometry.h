// What must hold for any picture on the stage, judged from its rectangles and its texts.
#pragma once
#include "app/window/panels/topology/topology.h"

namespace window {

inline std::string frame_flaws(const Drawing& drawing, const std::vector<TestProbe>& probes) {
  std::string flaws;
  for (const DrawnFrame& frame : drawing.frames) {
    for (const DrawnFrame& other : drawing.frames)
      if (frame.parent && &other == &drawing.frames[*frame.parent]) {
        if (!other.box.contains(frame.box.least) || !other.box.contains(frame.box.greatest))
          flaws += "\n  " + frame.name + " is not inside " + other.name;
      } else if (&other < &frame && overlap(frame.box, other.box))
        flaws += "\n  " + frame.name + " covers " + other.name;
    if (std::ranges::none_of(probes, [&](const TestProbe& probe) {
          return probe.name == "text:" + frame.name && frame.box.contains(to_point(probe.least)) &&
                 !probe.clipped;
        }))
      flaws += "\n  the name " + frame.name + " is cut";
  }
  for (const DrawnNode& node : drawing.nodes)
    for (const DrawnNode& other : drawing.nodes)
      if (&other < &node && other.shape != SiteShape::frame &&
          (node.box || other.box ? overlap(shape_of(node), shape_of(other))
                                 : distance(node.at, other.at) < node.radius + other.radius))
        flaws += "\n  " + node.name + " covers " + other.name;
  return flaws;
}

inline std::string line_flaws(const Drawing& drawing, const std::vector<TestProbe>& probes) {
  constexpr float kRoomToCut = 40;
  const auto is_explained = [&](const std::string& meaning) {
    return std::ranges::count(probes, "legend:" + meaning, &TestProbe::name) > 0;
  };
  std::string flaws;
  for (const DrawnConnection& line : drawing.connections) {
    const std::string name = "\n  the line from " + drawing.frames[line.caller].name + " to " +
                             drawing.frames[line.callee].name;
    if (line.length() < kRoomToCut) flaws += name + " is too short";
    for (const DrawnFrame& frame : drawing.frames) {
      bool enters = false;
      line.for_each_leg(
          [&](Point a, Point b) { enters |= enters_box(a, b, grown(frame.box, -1)); });
      const std::optional<std::size_t> own = drawing.frames[line.caller].parent;
      if (enters && !(own && &frame == &drawing.frames[*own]))
        flaws += name + " runs through " + frame.name;
    }
    if (!is_explained(
            std::array{"healthy", "degraded", "failing"}[static_cast<std::size_t>(line.health)]))
      flaws += name + " has a color that is not explained";
  }
  for (const DrawnLink& link : drawing.links)
    if (link.length() < kRoomToCut)
      flaws += "\n  the link between the nodes " + std::to_string(link.from) + " and " +
               std::to_string(link.to) + " has only " + std::to_string(std::lround(link.length())) +
               " px";
  for (const DrawnMessage& dot : drawing.dots) {
    const auto entry = std::ranges::find(drawing.legend, dot.type, &LegendEntry::type);
    if (dot.type != 0 && (entry == drawing.legend.end() || !is_explained(entry->name)))
      flaws += "\n  a message has a color that is not explained";
  }
  return flaws;
}

// Empty if there is none.
inline std::string stage_flaws(const Topology& stage, const std::vector<TestProbe>& probes) {
  return frame_flaws(stage.drawing(), probes) + line_flaws(stage.drawing(), probes);
}

}  // namespace window
