#include "labs/output/diagram/system_graph.h"

#include "labs/engine/world/layers/store_wiring.h"
#include "labs/engine/world/mesh/mesh.h"
#include "labs/engine/world/wiring.h"

namespace diagram {
namespace {

// The group in whose frame this one lives; null if it has its own.
const world::Group* host_of(const world::System& system, const world::Group& group) {
  const world::Group* host = &group;
  // A sidecar brings a companion itself. The bound stops a cycle in a damaged system.
  for (int depth = 0; depth < 3; ++depth) {
    const world::Group* const next =
        host->owner.empty() ? world::service_of(system, *host) : system.find(host->owner);
    if (next == nullptr) return host == &group ? nullptr : host;
    host = next;
  }
  return nullptr;
}

}  // namespace

bool carries_messages(const world::Group& from, const world::Group& to) {
  return world::is_subscription(from, to) || world::is_feed_line(from, to) ||
         to.contract.offer.is_topic();
}

SystemGraph graph_of(const world::System& system) {
  SystemGraph graph;
  for (const world::Group& group : system.groups)
    if (host_of(system, group) == nullptr) graph.frames.push_back({&group});
  const auto index_of = [&](const world::Group& group) {
    const world::Group* const host = host_of(system, group);
    const auto frame = std::ranges::find(graph.frames, host != nullptr ? host : &group,
                                         [](const auto& groups) { return groups.front(); });
    return static_cast<std::size_t>(frame - graph.frames.begin());
  };
  for (const world::Group& group : system.groups) {
    if (host_of(system, group) != nullptr) graph.frames[index_of(group)].push_back(&group);
    for (const std::string& name : group.to) {
      const world::Group* const callee = system.find(name);
      if (callee == nullptr) continue;
      const Edge edge{index_of(group), index_of(*callee)};
      if (edge.from == edge.to || std::ranges::count(graph.edges, edge) > 0) continue;
      graph.edges.push_back(edge);
      graph.carries_messages.push_back(carries_messages(group, *callee));
    }
  }
  return graph;
}

Frame frame_of(const world::Group& group) {
  return {.icon = icon_of(group.kind->descriptor),
          .name = group.name,
          .note = group.count > 1 ? "\u00d7" + std::to_string(group.count) : "",
          .subtitle = std::string(group.kind->descriptor.title)};
}

Sketch sketch_of(const SystemGraph& graph) {
  Sketch sketch{.frames = {}, .edges = graph.edges, .lines = {}};
  for (const auto& groups : graph.frames) sketch.frames.push_back(frame_of(*groups.front()));
  for (const bool is_dotted : graph.carries_messages)
    sketch.lines.emplace_back().carries_messages = is_dotted;
  return sketch;
}

void paint_sketch(charts::Painter& painter, Sketch sketch, const Layout& layout, Point corner,
                  float zoom) {
  const Camera camera{.zoom = zoom, .at = corner - layout.bounds().least * zoom};
  for (std::size_t i = 0; i < sketch.lines.size(); ++i) {
    static_cast<Route&>(sketch.lines[i]) = camera.on_screen(layout.routes[i]);
    paint_line(painter, sketch.lines[i]);
  }
  for (std::size_t i = 0; i < sketch.frames.size(); ++i) {
    sketch.frames[i].box = camera.on_screen(layout.boxes[i]);
    paint_frame(painter, sketch.frames[i]);
  }
}

float paint_system(charts::Painter& painter, const world::System& system, Point corner,
                   float width) {
  const Sketch sketch = sketch_of(graph_of(system));
  const Arrangement arrangement(sketch.frames.size(), sketch.edges);
  const float scale = painter.px(1), room = width / scale;
  const auto width_of = [&](const std::string& text, charts::Font font) {
    return std::ceil(painter.measure_text(text, font).x / scale) + 2 * kFramePadding;
  };
  std::vector<Point> strips, tags;
  for (const Frame& frame : sketch.frames) {
    strips.push_back(
        {std::max(width_of(frame.name + "   " + frame.note, charts::Font::strong) + kIconWidth,
                  width_of(frame.subtitle, charts::Font::small)),
         kStripHeight});
    tags.push_back({width_of(frame.name, charts::Font::small), kTagHeight});
  }
  const auto fits = [&](const std::vector<Point>& sizes, Direction direction) {
    return arrangement.extent(sizes, direction).x <= room;
  };
  const bool has_strips = fits(strips, Direction::rightward) || fits(strips, Direction::downward);
  const std::vector<Point>& sizes = has_strips ? strips : tags;
  const bool is_upright = !fits(sizes, Direction::rightward) && fits(sizes, Direction::downward);
  const Direction direction = is_upright ? Direction::downward : Direction::rightward;
  const Layout layout = arrangement.lay_out(sizes, direction, {room, 0});
  const Box bounds = layout.bounds();
  const float zoom = scale * std::min(1.0f, room / std::max(1.0f, bounds.width()));
  paint_sketch(painter, sketch, layout, corner, zoom);
  return bounds.height() * zoom;
}

}  // namespace diagram
