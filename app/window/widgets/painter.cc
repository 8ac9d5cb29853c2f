#include "app/window/widgets/painter.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "app/window/widgets/widgets.h"
#include "imgui_internal.h"

namespace window {
namespace {

ImFont* chart_font(charts::Font font) {
  const Fonts& fonts = ui().fonts;
  const std::array by_font{fonts.small, fonts.small_mono, fonts.strong, fonts.title};
  return by_font[static_cast<std::size_t>(font)];
}

}  // namespace

void DrawListPainter::line(Vertex from, Vertex to, Color color, float width, DashPattern dash) {
  const float length = dash.off > 0 ? std::hypot(to.x - from.x, to.y - from.y) : 0;
  const float period = px(dash.on + dash.off);
  if (length <= 0 || length > period * 2000)
    return list_.AddLine({from.x, from.y}, {to.x, to.y}, color, width);
  const ImVec2 way{(to.x - from.x) / length, (to.y - from.y) / length};
  for (float at = 0; at < length; at += period) {
    const float end = std::min(at + px(dash.on), length);
    list_.AddLine({from.x + way.x * at, from.y + way.y * at},
                  {from.x + way.x * end, from.y + way.y * end}, color, width);
  }
}

// Writes vertices directly: with thousands of arrows, ImGui's general path code costs more than
// finding them.
void DrawListPainter::segments(std::span<const charts::Segment> batch) {
  const ImVec4 uv = list_._Data->TexUvLines[1];
  const int count = static_cast<int>(batch.size());
  list_.PrimReserve(count * 6, count * 4);
  // Use local pointers and update the list once; writing through its own pointers would serialize
  // the stores.
  ImDrawVert* vertex = list_._VtxWritePtr;
  ImDrawIdx* index = list_._IdxWritePtr;
  auto first = static_cast<ImDrawIdx>(list_._VtxCurrentIdx);
  for (const charts::Segment s : batch) {
    const float dx = s.to.x - s.from.x, dy = s.to.y - s.from.y, length = dx * dx + dy * dy;
    // Half a pixel, plus one for the texture's fade-out.
    const float wide = length > 0 ? 1.5f / std::sqrt(length) : 0;
    const float nx = dy * wide, ny = -dx * wide;
    index[0] = index[3] = first;
    index[1] = static_cast<ImDrawIdx>(first + 1);
    index[2] = index[4] = static_cast<ImDrawIdx>(first + 2);
    index[5] = static_cast<ImDrawIdx>(first + 3);
    index += 6;
    *vertex++ = {{s.from.x + nx, s.from.y + ny}, {uv.x, uv.y}, s.color};
    *vertex++ = {{s.to.x + nx, s.to.y + ny}, {uv.x, uv.y}, s.color};
    *vertex++ = {{s.to.x - nx, s.to.y - ny}, {uv.z, uv.w}, s.color};
    *vertex++ = {{s.from.x - nx, s.from.y - ny}, {uv.z, uv.w}, s.color};
    first = static_cast<ImDrawIdx>(first + 4);
  }
  list_._VtxWritePtr = vertex;
  list_._IdxWritePtr = index;
  list_._VtxCurrentIdx += count * 4;
}

void DrawListPainter::dotted_vertical_line(float x, float top, float bottom, Color color) {
  const float dot = std::max(1.0f, std::round(px(1.5f))), step = std::round(px(4));
  x = std::floor(x);
  for (float y = top; y < bottom; y += step)
    list_.AddRectFilled({x, y}, {x + dot, std::min(bottom, y + dot)}, color);
}

void DrawListPainter::polyline(const Polyline& shape, Color color, float width) {
  for (std::size_t s = 0; s < shape.begins.size(); ++s) {
    const std::size_t begin = shape.begins[s], end = s + 1 < shape.begins.size()
                                                         ? shape.begins[s + 1]
                                                         : shape.corners.size();
    if (end - begin == 1)
      list_.AddCircleFilled({shape.corners[begin].x, shape.corners[begin].y}, width, color, 8);
    for (std::size_t i = begin; i < end && end - begin > 1; ++i)
      list_.PathLineTo({shape.corners[i].x, shape.corners[i].y});
    list_.PathStroke(color, 0, width);
  }
}

// Two vertices per rib, without ImGui's normals and fringes, so that horizontal and vertical edges
// align with pixels.
void DrawListPainter::fill_ribbon(const Ribbon& shape, Color color) {
  const ImVec2 uv = ImGui::GetFontTexUvWhitePixel();
  for (std::size_t s = 0; s < shape.begins.size(); ++s) {
    const std::size_t begin = shape.begins[s],
                      end = s + 1 < shape.begins.size() ? shape.begins[s + 1] : shape.ribs.size();
    if (end - begin < 2) continue;
    const int count = static_cast<int>(end - begin);
    list_.PrimReserve((count - 1) * 6, count * 2);
    const unsigned int first = list_._VtxCurrentIdx;
    for (std::size_t i = begin; i < end; ++i) {
      const RibbonEdge& rib = shape.ribs[i];
      list_.PrimWriteVtx({rib.x, rib.top}, uv, color);
      list_.PrimWriteVtx({rib.x, rib.bottom}, uv, color);
    }
    for (int i = 0; i + 1 < count; ++i)
      for (const unsigned int corner : {0u, 1u, 3u, 0u, 3u, 2u})
        list_.PrimWriteIdx(
            static_cast<ImDrawIdx>(first + static_cast<unsigned int>(i) * 2 + corner));
  }
}

void DrawListPainter::rect(const charts::Area& area, Color color, float rounding) {
  list_.AddRectFilled({area.left, area.top}, {area.right, area.bottom}, color, rounding);
}

void DrawListPainter::polygon(std::initializer_list<Vertex> convex, Color color) {
  for (const Vertex& corner : convex) list_.PathLineTo({corner.x, corner.y});
  list_.PathFillConvex(color);
}

void DrawListPainter::circle(Vertex center, float radius, Color color, int sides, float outline) {
  if (outline > 0) list_.AddCircle({center.x, center.y}, radius, color, sides, outline);
  else list_.AddCircleFilled({center.x, center.y}, radius, color, sides);
}

void DrawListPainter::text(Vertex at, std::string_view content, Color color, charts::Font font,
                           float align) {
  draw_text(list_, {at.x, at.y}, content, color, chart_font(font), align);
}

bool DrawListPainter::icon(Vertex center, char32_t icon, Color color) {
  const ImFont* const font = ui().fonts.icons;
  const ImFontGlyph* const glyph = font->FindGlyphNoFallback(static_cast<ImWchar>(icon));
  if (glyph == nullptr) return false;
  const ImVec2 at{std::round(center.x - (glyph->X0 + glyph->X1) / 2),
                  std::round(center.y - (glyph->Y0 + glyph->Y1) / 2)};
  font->RenderChar(&list_, font->FontSize, at, color, static_cast<ImWchar>(icon));
  return true;
}

Vertex DrawListPainter::measure_text(std::string_view content, charts::Font font) const {
  const ImVec2 size = text_size(content, chart_font(font));
  return {size.x, size.y};
}

}  // namespace window
