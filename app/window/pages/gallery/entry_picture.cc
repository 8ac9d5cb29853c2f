#include "app/window/pages/gallery/entry_picture.h"

#include <cmath>
#include <vector>

#include "app/window/pages/emblem.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

// The leader is cut off, and another server has taken over.
void draw_cluster_picture(ImDrawList& list, ImVec2 center) {
  using Kind = EmblemShape::Kind;
  const ImVec2 nodes[] = {{0, -1}, {1.15f, -0.15f}, {0.7f, 1}, {-0.7f, 1}, {-1.15f, -0.15f}};
  std::vector<EmblemShape> shapes;
  for (std::size_t i = 0; i < std::size(nodes); ++i) {
    for (std::size_t j = i + 1; j < std::size(nodes); ++j)
      shapes.push_back({i == 0 ? Kind::broken_link : Kind::link, nodes[i].x, nodes[i].y, nodes[j].x,
                        nodes[j].y});
    shapes.push_back(
        {i == 0 || i == 2 ? Kind::chosen_node : Kind::node, nodes[i].x, nodes[i].y, 0, 0, 0.26f});
  }
  draw_emblem(list, center, px(76), shapes);
  list.AddBezierQuadratic({center.x - px(50), center.y - px(30)}, {center.x, center.y - px(10)},
                          {center.x + px(50), center.y - px(30)}, theme().bad, px(2.5f));
}

void draw_boxes_picture(ImDrawList& list, ImVec2 center) {
  struct PictureBox {
    float x, y;
    std::size_t caller;
  };
  constexpr PictureBox kBoxes[] = {{-93, 0, 0},  {-35, 0, 0}, {35, -25, 1},
                                   {93, -25, 2}, {35, 25, 1}, {93, 25, 4}};
  const auto point = [&](const PictureBox& box, float x, float y) {
    return ImVec2(center.x + px(box.x + x), center.y + px(box.y + y));
  };
  for (const PictureBox& box : kBoxes) {
    const PictureBox& caller = kBoxes[box.caller];
    const bool fails = &box == std::end(kBoxes) - 1;
    if (&box != &caller)
      list.AddBezierCubic(point(caller, 17, 0), point(caller, 35, 0), point(box, -35, 0),
                          point(box, -17, 0), fails ? theme().bad : theme().accent, px(1.8f));
    list.AddRectFilled(point(box, -17, -12), point(box, 17, 12), theme().ground, px(5));
    list.AddRect(point(box, -17, -12), point(box, 17, 12),
                 fails ? theme().bad : theme().strong_line, px(5), 0, px(1.2f));
  }
}

// Callers, a cache, and a cluster whose leader is cut off.
void draw_stage_picture(ImDrawList& list, ImVec2 center) {
  const auto point = [&](float x, float y) { return ImVec2(center.x + px(x), center.y + px(y)); };
  const auto frame = [&](ImVec2 least, ImVec2 greatest, Color edge) {
    list.AddRectFilled(least, greatest, theme().ground, px(5));
    list.AddRect(least, greatest, edge, px(5), 0, px(1.2f));
  };
  const auto load_bar = [&](float x, float y, float width, float part, Color color) {
    list.AddRectFilled(point(x, y - 2), point(x + width, y + 2), theme().hovered, px(2));
    list.AddRectFilled(point(x, y - 2), point(x + width * part, y + 2), color, px(2));
  };
  list.AddLine(point(-104, 0), point(-72, 0), theme().accent, px(3));
  for (const auto& [y, color] : {std::pair{-40.0f, theme().accent}, {18.0f, theme().bad}})
    list.AddBezierCubic(point(-20, 0), point(4, 0), point(0, y), point(24, y), color, px(1.8f));
  frame(point(-144, -13), point(-104, 13), theme().strong_line);
  frame(point(-72, -21), point(-20, 21), theme().strong_line);
  for (const float y : {-10.0f, 0.0f, 10.0f}) load_bar(-63, y, 34, 0.45f + y / 80, theme().accent);
  frame(point(24, -52), point(104, -28), theme().strong_line);
  load_bar(34, -40, 60, 0.6f, theme().warn);
  frame(point(24, -18), point(144, 54), theme().bad);
  const ImVec2 nodes[] = {point(52, 18), point(116, 0), point(116, 36)};
  for (std::size_t i = 0; i < std::size(nodes); ++i)
    list.AddLine(nodes[i], nodes[(i + 1) % std::size(nodes)], theme().strong_line, px(1));
  for (const ImVec2& node : nodes) {
    list.AddCircleFilled(node, px(10), theme().ground);
    list.AddCircle(node, px(10), &node == &nodes[1] ? theme().accent : theme().muted, 0, px(1.6f));
  }
  list.AddBezierQuadratic(point(74, -8), point(90, 18), point(74, 44), theme().bad, px(2.5f));
}

// A success rate that drops.
void draw_outage_picture(ImDrawList& list, ImVec2 center) {
  const auto height = [&](float pixel) {
    const float x = (pixel - center.x) / px(1);
    const float drop = std::clamp((x - 20) / 26, 0.0f, 1.0f);
    return center.y + px(drop * 54 - 34 + std::sin(x * 0.45f) * std::sin(x * 0.13f) * 1.4f);
  };
  for (float x = std::floor(center.x - px(110)); x < center.x + px(110); x += 2) {
    list.AddRectFilled({x, height(x)}, {x + 2, center.y + px(38)}, faded(theme().bad, 0.12f));
    list.PathLineTo({x + 1, height(x)});
  }
  list.PathStroke(theme().bad, 0, px(1.8f));
}

}  // namespace

void draw_entry_picture(guide::Syllabus::Entry::Picture picture, ImVec2 center) {
  using Kind = guide::Syllabus::Entry::Picture;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (picture == Kind::stage) draw_stage_picture(list, center);
  if (picture == Kind::cluster) draw_cluster_picture(list, center);
  if (picture == Kind::boxes) draw_boxes_picture(list, center);
  if (picture == Kind::outage) draw_outage_picture(list, center);
}

}  // namespace window
