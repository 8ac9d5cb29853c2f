// Paints the drawing of the cluster, registers test probes, and hit-tests the mouse.
#pragma once
#include <cmath>
#include <string>
#include <vector>

#include "app/window/panels/topology/build_drawing.h"
#include "app/window/widgets/ui_context.h"

namespace window {

inline ImVec2 to_imvec(Point p) { return {p.x, p.y}; }
inline Point to_point(ImVec2 v) { return {v.x, v.y}; }
// How much lower small text must start to share a baseline with strong text.
inline float small_text_baseline_offset() {
  return std::round(ui().fonts.strong->Ascent - ui().fonts.small->Ascent);
}

inline constexpr float kLegendButtonWidth = 64;  // It begins the last line of a system.
inline constexpr float kClickSlack = 4;          // The mouse may move this far during a click.

struct HitResult {
  enum class Kind : unsigned char {
    ground,
    node,
    dot,
    lost,
    link,
    flow,
    legend,
    connection,
    header,
    frame,
    shard
  } what{};
  std::size_t index =
      0;  // Index into the drawing's list of that kind; for the last three, a frame.
  std::size_t shard = 0;
  friend bool operator==(const HitResult&, const HitResult&) = default;
};

// Positions computed during painting.
struct LabelLayout {
  Box window;
  Box status;  // For what is wrong. Empty in a short window, where nodes need the room.
  Box footer;  // In a system: what its message legend leaves of the last line.
  std::vector<Box> legend;   // By entry; an empty box means it did not fit.
  std::vector<Box> pills;    // Labels that others paint over the stage.
  Box title;                 // Empty if the cluster needs the space.
  std::vector<Box> titles;   // By node; empty if it has none or it does not fit.
  std::vector<float> rooms;  // By node: the width available for its outer labels.
};
inline Box shape_of(const DrawnNode& node) {
  const Point half = node.box ? node.half : Point{node.radius, node.radius};
  return {node.at - half, node.at + half};
}

// layout.cc
// A line or link that is drawn between these two sets of nodes, and a shard's tile in the frame of
// these nodes. Both are null if there is none.
const Route* find_route(const ClusterLayout& places, const Drawing& drawing, const Ids& near,
                        const Ids& far);
const DrawnShard* find_shard(const ClusterLayout& places, const Drawing& drawing, const Ids& nodes,
                             std::optional<std::uint64_t> shard);
LabelLayout lay_out(const Drawing& drawing, const Box& window, std::vector<Box> pills = {});
// Messages whose entry has found no room in the legend turn gray.
void uncolor_unexplained_messages(const LabelLayout& layout, Drawing& drawing);
// The nodes and the room for their labels. It does not depend on what the labels say, so what
// avoids it stays in place.
std::vector<Box> occupied_by_nodes(const Drawing& drawing, const Box& window);
// The inner top corner of the labels beside a circle. Those of a ring's top node start higher,
// clear of its neighbor.
inline Point side_labels_origin(const DrawnNode& node) {
  return node.at + Point{(node.outer_left ? -1.0f : 1.0f) * (node.radius + px(14)),
                         node.radius * (node.top ? -0.5f : 0.42f)};
}
HitResult hit_test(const Drawing& drawing, const LabelLayout& layout, Point mouse);
// Likewise, but it looks through messages.
HitResult hit_test_shapes(const Drawing& drawing, Point mouse);

// `phase`: animation time in seconds. `flow`: the blend between single messages and flows.
void paint_topology(ImDrawList& list, const Drawing& drawing, const LabelLayout& layout,
                    const NameCache& names, float flow, double phase, HitResult under);

inline bool is_cut(const DrawnLink& link) { return link.cut_there || link.cut_back; }
// The dash length for cut links. Splitting a hundred nodes in half cuts 2,500 links, so each then
// gets only a few dashes.
float cut_dash_length(const Drawing& drawing);
template <class Visit>
void for_each_dash(Point a, Point b, float dash, const Visit& visit) {
  const float whole = distance(a, b), step = dash * 2.2f;
  const Point way = normalized(b - a);
  if (whole > 20'000) return;  // Zoomed in too far to see all of it.
  for (float at = 0; at < whole; at += step)
    visit(a + way * at, a + way * std::min(at + dash, whole));
}

// system/paint_system.cc
void paint_frames_and_lines(ImDrawList& list, const Drawing& drawing, HitResult under);
void paint_framed_node(ImDrawList& list, const DrawnNode& node, bool is_hovered);
void paint_line_legend(ImDrawList& list, const Drawing& drawing, const Box& room);

// paint_node.cc
void paint_circle(ImDrawList& list, const DrawnNode& node, bool hovered);
// One small picture, centered below `top`. Returns false if the node has none.
bool paint_small_insides(ImDrawList& list, const DrawnNode& node, Point top);

// paint_traffic.cc
// Returns the width that is left for its other messages.
float paint_retry_and_failure_shares(ImDrawList& list, const DrawnFlow& flow, float strength);
void paint_hop(ImDrawList& list, const DrawnRequestHop& hop);
Color color_of_retries();

// paint_insides.cc
inline constexpr float kKeyTall = 17, kClockWide = 92;
Color problem_color(const DrawnNode& node);
std::string node_headline(const DrawnNode& node);  // Its role and its problem, if any.
float key_tiles_width(const DrawnNode& node, float room);
void paint_key_tiles(ImDrawList& list, const DrawnNode& node, Point at, float room);
void paint_clock_skew(ImDrawList& list, const DrawnNode& node, Point at);

// Basic shapes.
// Framed, and kept inside the window.
void paint_note(ImDrawList& list, Point at, std::string_view text, Color color, const Box& window,
                ImFont* font);
void paint_pill(ImDrawList& list, const Box& box, Color back, Color edge);
void paint_cross(ImDrawList& list, Point at, float size, Color color, float thickness);
void paint_chevron(ImDrawList& list, Point tip, Point way, float size, Color color,
                   float thickness);
void paint_dashed(ImDrawList& list, Point a, Point b, Color color, float thickness, float dash = 4);

// Draws one message as a glyph centered on a point. Cheap enough for thousands per frame.
void emit_glyph(ImDrawList& list, Glyph glyph, Point at, float radius, Color color);

}  // namespace window
