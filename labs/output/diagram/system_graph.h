// A system as frames and lines, and its picture where nothing runs.
#pragma once
#include <vector>

#include "labs/engine/world/system.h"
#include "labs/output/diagram/arrangement.h"
#include "labs/output/diagram/shapes.h"

namespace diagram {

struct SystemGraph {
  // By frame: its group, and then the companions and sidecars that live in it.
  std::vector<std::vector<const world::Group*>> frames;
  std::vector<Edge> edges;
  std::vector<bool> carries_messages;  // By edge.
};

// The result points into the system. A companion that the system spells out has a frame of its own.
SystemGraph graph_of(const world::System& system);
bool carries_messages(const world::Group& from, const world::Group& to);

// With the group's icon, name, size and kind.
Frame frame_of(const world::Group& group);

// Closed frames and their lines, which have no places yet.
struct Sketch {
  std::vector<Frame> frames;
  std::vector<Edge> edges;
  std::vector<Line> lines;  // By edge.
};
Sketch sketch_of(const SystemGraph& graph);
// `zoom`: pixels for each unit of the layout. The layout's bounds begin at `corner`.
void paint_sketch(charts::Painter& painter, Sketch sketch, const Layout& layout, Point corner,
                  float zoom);

// Paints the system with closed frames, as large as the width allows, and returns its height.
float paint_system(charts::Painter& painter, const world::System& system, Point corner,
                   float width);

}  // namespace diagram
