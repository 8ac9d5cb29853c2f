#include "app/window/panels/topology/guide_overlay.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/topology/status_line.h"
#include "app/window/widgets/text_space.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

Point node_half_size(const DrawnNode& node) {
  return node.box ? node.half : Point{node.radius, node.radius};
}

// Tries all sides of the node, and takes the one where the label covers least. Nodes count for more
// than their labels.
Box place_beside(const DrawnNode& node, Point half, const Drawing& drawing,
                 const LabelLayout& layout) {
  Box best;
  float least = 0;
  for (const float far : {14.0f, 36.0f, 64.0f, 100.0f})
    for (const Point way :
         {Point{0, -1}, {0, 1}, {1, 0}, {-1, 0}, {0.8f, -1}, {-0.8f, -1}, {0.8f, 1}, {-0.8f, 1}}) {
      const Point reach = node_half_size(node) + half + Point{px(far), px(far)};
      const Point middle = clamp_to_window(node.at + Point{way.x * reach.x, way.y * reach.y}, half,
                                           layout.window, ui().scale);
      const Box box{middle - half, middle + half};
      float covered = px(far) * px(20);
      if (!TextSpace::is_free(to_imvec(box.least), to_imvec(box.greatest)))
        covered += 4 * box.width() * box.height();
      for (const DrawnNode& other : drawing.nodes) {
        const Point size = node_half_size(other);
        covered +=
            shared_area(box, {other.at - size, other.at + size}) * (&other == &node ? 40 : 4);
        // Its log and its last words.
        const Point side{other.outer_left ? -px(100) : px(100), px(30)};
        if (!other.box) covered += shared_area(box, box_around(other.at, other.at + side)) / 2;
      }
      if (best.width() == 0 || covered < least) {
        best = box;
        least = covered;
      }
    }
  return best;
}

void paint_callout(ImDrawList& list, const std::string& text, const DrawnNode& node,
                   const Drawing& drawing, const LabelLayout& layout) {
  const Theme& t = theme();
  const ImFont* const font = ui().fonts.strong;
  const float wrap = std::min(px(210), layout.window.width() / 2);
  const Point padding{px(10), px(6)},
      half = to_point(font->CalcTextSizeA(font->FontSize, FLT_MAX, wrap, text.c_str())) * 0.5f +
             padding;
  const Box box = place_beside(node, half, drawing, layout);
  TextSpace::take(to_imvec(box.least), to_imvec(box.greatest));
  const Point ring = node_half_size(node) + Point{px(7), px(7)},
              way = normalized(box.center() - node.at);
  list.AddRect(to_imvec(node.at - ring), to_imvec(node.at + ring), t.warn,
               node.box ? px(13) : ring.x, 0, px(2));
  const float rim =
      node.box ? 1 / std::max(std::abs(way.x) / ring.x, std::abs(way.y) / ring.y) : ring.x;
  list.AddLine(to_imvec(node.at + way * rim), to_imvec(box.center()), t.warn, px(1.5f));
  list.AddRectFilled(to_imvec(box.least), to_imvec(box.greatest), t.ground, px(7));
  list.AddRectFilled(to_imvec(box.least), to_imvec(box.greatest), faded(t.warn, 0.16f), px(7));
  list.AddRect(to_imvec(box.least), to_imvec(box.greatest), t.warn, px(7));
  list.AddText(font, font->FontSize,
               {std::floor(box.least.x + padding.x), std::floor(box.least.y + padding.y)}, t.text,
               text.c_str(), nullptr, wrap);
  add_test_probe("moment at " + node.name + ":" + text, to_imvec(box.least),
                 to_imvec(box.greatest));
}

}  // namespace

void hide_numbers(Drawing& drawing) {
  for (DrawnNode& node : drawing.nodes) {
    if (node.box) node.second.clear();  // A circle's is its term.
    if (node.node != core::kNobody) node.words.clear();
    node.badges.clear();
    node.trouble.clear();
    node.said.clear();
    node.tip.clear();
    if (node.shape == SiteShape::row && node.look != DrawnNode::Appearance::down) node.label = "?";
    else if (node.shape == SiteShape::circle && node.label_health != Health::normal)
      node.label = node.look == DrawnNode::Appearance::down ? node.label : node.title;
    if (node.look != DrawnNode::Appearance::down) node.label_health = Health::normal;
    node.utilization.reset();
  }
  for (DrawnFrame& frame : drawing.frames) {
    if (frame.is_container) continue;
    frame.workers.reset();
    for (diagram::Figure& figure : frame.figures) figure = {"?", figure.caption};
    if (frame.is_open) frame.note = frame.subtitle;
    frame.status = frame.figures.empty() ? "" : frame.subtitle;
    frame.health = frame.status_health = Health::normal;
    for (DrawnShard& shard : frame.shards) {
      shard.rate = shard.state = "";
      shard.utilization.reset();
      shard.health = Health::normal;
    }
  }
  for (DrawnConnection& line : drawing.connections) {
    if (line.has_arrow) line.label.clear();  // A round trip is given, and not measured.
    line.branches.clear();
    if (!line.is_broken) line.health = Health::normal;
  }
}

void paint_guide_overlay(ImDrawList& list, const RunView& view, bool veiled,
                         const ClusterLayout& places, const Drawing& drawing,
                         const LabelLayout& layout) {
  if (veiled) {
    const Box line = layout.status;
    if (line.width() <= 0) return;
    ImFont* const font = ui().fonts.small;
    return draw_text(list, to_imvec(line.least),
                     ellipsize_to_width("Numbers and insides are shown after your prediction",
                                        line.width(), font),
                     theme().muted, font);
  }
  const core::NodeId node = view.decisive.node;
  if (node == core::kNobody || node > places.site_of.size()) return;
  paint_callout(list, view.decisive.words, drawing.nodes[places.site_of[node - 1]], drawing,
                layout);
}

}  // namespace window
