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
  if (picture == Kind::cluster) draw_cluster_picture(list, center);
  if (picture == Kind::boxes) draw_boxes_picture(list, center);
  if (picture == Kind::outage) draw_outage_picture(list, center);
}

}  // namespace window
