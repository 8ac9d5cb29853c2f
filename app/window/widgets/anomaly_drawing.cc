#include "app/window/widgets/anomaly_drawing.h"

#include <algorithm>
#include <cmath>

#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr std::size_t kStepsShown = 5;
constexpr float kLine = 17, kApart = 64;  // A text line's height; the gap between rows of boxes.

struct TransactionBox {
  ImVec2 least, greatest;
  ImVec2 center() const { return {(least.x + greatest.x) / 2, (least.y + greatest.y) / 2}; }
};

float transaction_box_height(const isolation::AnomalyGraph::Node& node) {
  return px(30 + kLine * static_cast<float>(std::min(node.steps.size(), kStepsShown)));
}

// Lays the boxes out as a cycle: the first half on top from left to right, the rest below in
// reverse. Two boxes go side by side.
std::vector<TransactionBox> lay_out_boxes(const isolation::AnomalyGraph& graph, ImVec2 at,
                                          float width, float& bottom) {
  const std::size_t count = graph.nodes.size(), above = count <= 2 ? count : (count + 1) / 2;
  const float between = px(count <= 2 ? 150 : 40);
  const float wide = std::min(
      px(230), (width - between * static_cast<float>(above - 1)) / static_cast<float>(above));
  float tall = 0;
  for (const auto& node : graph.nodes) tall = std::max(tall, transaction_box_height(node));
  std::vector<TransactionBox> boxes;
  for (std::size_t i = 0; i < count; ++i) {
    const bool up = i < above;
    const auto place = static_cast<float>(up ? i : count - 1 - i);
    // Center the bottom row if it is shorter.
    const float shift = up ? 0 : (wide + between) * static_cast<float>(above - (count - above)) / 2;
    const ImVec2 least{at.x + shift + place * (wide + between),
                       at.y + (up ? 0 : tall + px(kApart))};
    boxes.push_back({least, {least.x + wide, least.y + transaction_box_height(graph.nodes[i])}});
  }
  bottom = at.y + tall + (count > above ? tall + px(kApart) : 0);
  return boxes;
}

// Where the straight line to `to` leaves the box.
ImVec2 border_point(const TransactionBox& box, ImVec2 to) {
  const ImVec2 c = box.center();
  const float dx = to.x - c.x, dy = to.y - c.y;
  const float across = dx == 0 ? 1e9f : (box.greatest.x - c.x) / std::abs(dx);
  const float along = dy == 0 ? 1e9f : (box.greatest.y - c.y) / std::abs(dy);
  const float part = std::min({across, along, 1.0f});
  return {c.x + dx * part, c.y + dy * part};
}

void draw_arrow(ImDrawList& list, ImVec2 from, ImVec2 to, Color color) {
  const float dx = to.x - from.x, dy = to.y - from.y,
              length = std::max(1.0f, std::sqrt(dx * dx + dy * dy));
  const ImVec2 u{dx / length, dy / length};
  const float head = px(9);
  list.AddLine(from, {to.x - u.x * head, to.y - u.y * head}, color, px(1.6f));
  const ImVec2 back{to.x - u.x * head, to.y - u.y * head};
  list.AddTriangleFilled(to, {back.x - u.y * head / 2, back.y + u.x * head / 2},
                         {back.x + u.y * head / 2, back.y - u.x * head / 2}, color);
}

void draw_edge(const isolation::AnomalyGraph& graph, const std::vector<TransactionBox>& boxes,
               std::size_t i, Color ground) {
  const auto& edge = graph.edges[i];
  const TransactionBox &a = boxes[edge.from], &b = boxes[edge.to];
  ImVec2 from = border_point(a, b.center()), to = border_point(b, a.center());
  if (graph.nodes.size() == 2) {
    // Draw the two directions one above the other.
    const float y = std::min(a.greatest.y, b.greatest.y) - px(10), up = a.least.y + px(18);
    const float at = edge.from < edge.to ? up : std::max(y, up + px(30));
    from.y = to.y = at;
  }
  const Color color = edge.order == isolation::DependencyKind::rw ? theme().bad : theme().muted;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  draw_arrow(list, from, to, color);
  ImFont* const font = ui().fonts.small;
  const ImVec2 size = text_size(edge.words, font), middle{(from.x + to.x) / 2, (from.y + to.y) / 2};
  const bool flat = std::abs(from.y - to.y) < px(4);
  const ImVec2 at{middle.x - size.x / 2, middle.y - (flat ? size.y + px(2) : size.y / 2)};
  if (!flat)
    list.AddRectFilled({at.x - px(4), at.y - px(1)}, {at.x + size.x + px(4), at.y + size.y + px(1)},
                       ground, px(3));
  draw_text(list, at, edge.words, color, font);
  add_test_probe(
      "edge:" + graph.nodes[edge.from].name + " " + edge.words + " " + graph.nodes[edge.to].name,
      at, {at.x + size.x, at.y + size.y});
}

}  // namespace

void draw_anomaly(const isolation::AnomalyGraph& graph) {
  if (graph.nodes.empty()) return;
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x;
  float bottom = at.y;
  const auto boxes = lay_out_boxes(graph, at, width, bottom);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  for (std::size_t i = 0; i < graph.edges.size(); ++i) draw_edge(graph, boxes, i, theme().ground);
  for (std::size_t i = 0; i < boxes.size(); ++i) {
    const auto& node = graph.nodes[i];
    const TransactionBox& box = boxes[i];
    list.AddRectFilled(box.least, box.greatest, theme().raised, px(6));
    list.AddRect(box.least, box.greatest, theme().strong_line, px(6));
    draw_text(list, {box.least.x + px(10), box.least.y + px(5)}, node.name, theme().text,
              ui().fonts.strong);
    for (std::size_t line = 0; line < std::min(node.steps.size(), kStepsShown); ++line)
      draw_text(list,
                {box.least.x + px(10), box.least.y + px(24) + px(kLine) * static_cast<float>(line)},
                ellipsize_to_width(node.steps[line], box.greatest.x - box.least.x - px(16),
                                   ui().fonts.small_mono),
                theme().muted, ui().fonts.small_mono);
    add_test_probe("transaction:" + node.name, box.least, box.greatest);
  }
  ImGui::Dummy({width, bottom - at.y + px(6)});
}

}  // namespace window
