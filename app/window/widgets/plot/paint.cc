#include "app/window/widgets/plot/paint.h"

#include <algorithm>
#include <cmath>

#include "app/window/widgets/widgets.h"

namespace window {

using timeline::Mark;

Color series_color(std::size_t look) { return theme().series[look % theme().series.size()]; }

void paint_event_marker(ImDrawList& list, Mark::Kind kind, ImVec2 c, float r) {
  DrawListPainter painter(list);
  const Color color = charts::mark_color(theme(), kind);
  switch (kind) {
    case Mark::Kind::command:
      charts::paint_marker(painter, 3, {c.x, c.y}, r, color);
      break;
    case Mark::Kind::crash:
      charts::paint_marker(painter, 6, {c.x, c.y}, r, color);
      break;
    case Mark::Kind::restart:
      charts::paint_marker(painter, 2, {c.x, c.y}, r, color);
      break;
    case Mark::Kind::alert:  // A bell.
      list.AddCircleFilled({c.x, c.y - r * 0.4f}, r, color, 12);
      list.AddTriangleFilled({c.x, c.y - r * 1.6f}, {c.x + r * 1.5f, c.y + r},
                             {c.x - r * 1.5f, c.y + r}, color);
      list.AddCircleFilled({c.x, c.y + r * 1.2f}, r * 0.5f, color, 8);
      break;
    case Mark::Kind::violation:
      list.AddCircleFilled(c, r * 1.5f, color, 16);
      list.AddRectFilled({c.x - r * 0.22f, c.y - r * 0.95f}, {c.x + r * 0.22f, c.y + r * 0.2f},
                         theme().ground);
      list.AddRectFilled({c.x - r * 0.22f, c.y + r * 0.5f}, {c.x + r * 0.22f, c.y + r * 0.95f},
                         theme().ground);
      break;
  }
}

Area paint_pill(ImDrawList& list, float x, float top, float left, float right,
                const std::string& label, Color back, Color front) {
  ImFont* const font = ui().fonts.small_mono;
  const ImVec2 size = text_size(label, font);
  const float width = size.x + px(12), height = size.y + px(2);
  const float from = std::floor(std::clamp(x - width / 2, left, std::max(left, right - width)));
  list.AddRectFilled({from, top}, {from + width, top + height}, back, px(3));
  draw_text(list, {from + px(6), top + px(1)}, label, front, font);
  return {from, top, from + width, top + height};
}

}  // namespace window
