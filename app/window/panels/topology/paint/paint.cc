#include "app/window/panels/topology/paint/paint.h"

#include <array>
#include <cmath>
#include <numbers>

#include "app/window/widgets/padlock.h"
#include "app/window/widgets/text_space.h"
#include "app/window/widgets/widgets.h"
#include "imgui_internal.h"

namespace window {
namespace {

constexpr std::array<ImDrawIdx, 6> kCornersOfLine{0, 1, 2, 0, 2, 3};  // Two triangles.
constexpr std::ptrdiff_t kManyCut = 150;                              // Links.
// Messages drawn with anti-aliasing; more use the fast path.
constexpr std::size_t kMaxSmooth = 600;

// Writes a thin anti-aliased line directly into the draw list. With thousands of lines, ImGui's
// general path code costs more than computing their positions.
void emit_line(ImDrawList& list, Point a, Point b, Color color) {
  const int wide =
      std::clamp(static_cast<int>(std::lround(px(1))), 1, IM_DRAWLIST_TEX_LINES_WIDTH_MAX);
  const ImVec4 uv = list._Data->TexUvLines[wide];
  // One extra pixel for the texture's fade-out.
  const float half = static_cast<float>(wide) * 0.5f + 1;
  const float x = b.x - a.x, y = b.y - a.y, far = x * x + y * y,
              part = far > 0 ? half / std::sqrt(far) : 0;
  const float side_x = y * part, side_y = -x * part;
  list.PrimReserve(6, 4);
  const auto first = static_cast<ImDrawIdx>(list._VtxCurrentIdx);
  ImDrawIdx* const index = list._IdxWritePtr;
  ImDrawVert* const vertex = list._VtxWritePtr;
  for (std::size_t i = 0; i < 6; ++i) index[i] = static_cast<ImDrawIdx>(first + kCornersOfLine[i]);
  vertex[0] = {{a.x + side_x, a.y + side_y}, {uv.x, uv.y}, color};
  vertex[1] = {{b.x + side_x, b.y + side_y}, {uv.x, uv.y}, color};
  vertex[2] = {{b.x - side_x, b.y - side_y}, {uv.z, uv.w}, color};
  vertex[3] = {{a.x - side_x, a.y - side_y}, {uv.z, uv.w}, color};
  list._IdxWritePtr += 6;
  list._VtxWritePtr += 4;
  list._VtxCurrentIdx += 4;
}

// --- Links.

void paint_link(ImDrawList& list, const DrawnLink& link, bool hovered, bool many, float dash) {
  const Theme& t = theme();
  const bool lit = link.selected || hovered;
  Color color = faded(t.strong_line, link.idle && !many ? 0.3f : many ? 0.22f : 0.45f);
  if (link.is_busy) color = faded(t.accent, 0.6f);
  if (link.faulty) color = faded(t.warn, 0.75f);
  if (lit) color = t.accent;
  if (is_cut(link)) {
    link.for_each_leg([&](Point from, Point to) {
      if (dash > px(4) && !lit)
        for_each_dash(from, to, dash,
                      [&](Point a, Point b) { emit_line(list, a, b, faded(t.bad, 0.3f)); });
      else
        paint_dashed(list, from, to, lit ? t.accent : faded(t.bad, many ? 0.6f : 0.75f),
                     px(lit ? 2.0f : 1.3f));
    });
    if (link.cut_there != link.cut_back) {  // An arrow ending in a bar shows the cut direction.
      const Point way = normalized(link.cut_there ? link.b - link.a : link.a - link.b),
                  middle = link.at(0.5f);
      paint_chevron(list, middle, way, px(5), t.bad, px(1.6f));
      const Point side = Point{-way.y, way.x} * px(5), bar = middle + way * px(3);
      list.AddLine(to_imvec(bar - side), to_imvec(bar + side), t.bad, px(1.6f));
    }
  } else {
    const float width = px(lit ? 2.0f : link.faulty ? 1.6f : 1.1f);
    link.for_each_leg(
        [&](Point a, Point b) { list.AddLine(to_imvec(a), to_imvec(b), color, width); });
  }
}

void paint_links(ImDrawList& list, const Drawing& drawing, HitResult under) {
  const bool many = drawing.links.size() > 120;
  const float dash = cut_dash_length(drawing);
  for (std::size_t i = 0; i < drawing.links.size(); ++i) {
    const DrawnLink& link = drawing.links[i];
    paint_link(list, link, under == HitResult{HitResult::Kind::link, i}, many, dash);
    if (ui().probes == nullptr) continue;
    const Point middle = link.at(0.5f);
    add_test_probe("link:" + std::to_string(link.from) + "-" + std::to_string(link.to),
                   to_imvec(middle - Point{2, 2}), to_imvec(middle + Point{2, 2}));
  }
}

// --- Traffic.

// `flows`: the number of flows. More flows are drawn fainter, so that paths stand out even in a
// mesh of thousands.
void paint_flow(ImDrawList& list, const DrawnFlow& flow, Color color, float strength, double phase,
                bool hovered, std::size_t flows) {
  const bool many = flows > 300;
  const float lost =
      flow.rate > 0 ? static_cast<float>(std::clamp(flow.lost / flow.rate, 0.0, 1.0)) : 0;
  const float ordinary = paint_retry_and_failure_shares(list, flow, strength);
  const Point way = flow.b - flow.a, turn = flow.a + way * (1 - lost);
  const float width = (many ? px(1) : ordinary) + (hovered ? px(1.5f) : 0);
  const float ink =
      hovered || !many ? 0.6f : std::clamp(90 / static_cast<float>(flows), 0.016f, 0.3f);
  if (many && !hovered) {
    if (lost < 1) emit_line(list, flow.a, turn, faded(color, strength * ink));
    if (lost > 0)
      emit_line(list, turn, flow.b, faded(theme().bad, strength * std::min(1.0f, ink * 3)));
    return;
  }
  if (lost < 1) list.AddLine(to_imvec(flow.a), to_imvec(turn), faded(color, strength * ink), width);
  if (lost > 0 && many)
    list.AddLine(to_imvec(turn), to_imvec(flow.b),
                 faded(theme().bad, strength * std::min(1.0f, ink * 3)), width);
  else if (lost > 0)
    paint_dashed(list, turn, flow.b, faded(theme().bad, strength * 0.9f),
                 std::max(width, px(1.5f)));
  if (many || length(way) < px(40)) return;
  // Animated arrows show the direction. They rest off center, where two opposite ones make no cross.
  const float at = static_cast<float>(std::fmod(phase * 0.35 + 0.3, 1.0)) * 0.8f + 0.1f;
  if (at < 1 - lost)
    paint_chevron(list, flow.a + way * at, normalized(way), px(3.2f) + width * 0.35f,
                  faded(color, strength), px(1.8f));
}

// Shapes as triangle fans with a radius of 1.
struct TriangleFan {
  std::array<Point, 10> points{};
  int count = 0;
};
constexpr int kDiscSides = 10;

const std::array<TriangleFan, 5>& glyph_fans() {
  static const std::array<TriangleFan, 5> all = [] {
    std::array<TriangleFan, 5> made;
    const auto regular = [](int sides, float first, float size) {
      TriangleFan fan;
      for (int i = 0; i < sides; ++i)
        fan.points[static_cast<std::size_t>(i)] =
            unit_vector(first + 2 * std::numbers::pi_v<float> * static_cast<float>(i) /
                                    static_cast<float>(sides)) *
            size;
      fan.count = sides;
      return fan;
    };
    made[static_cast<std::size_t>(Glyph::disc)] = regular(kDiscSides, 0, 1);
    made[static_cast<std::size_t>(Glyph::square)] =
        regular(4, std::numbers::pi_v<float> / 4, 1.22f);
    made[static_cast<std::size_t>(Glyph::diamond)] = regular(4, 0, 1.3f);
    made[static_cast<std::size_t>(Glyph::triangle)] =
        regular(3, -std::numbers::pi_v<float> / 2, 1.35f);
    made[static_cast<std::size_t>(Glyph::ring)] = regular(kDiscSides, 0, 1);
    return made;
  }();
  return all;
}

void emit_smooth_glyph(ImDrawList& list, const MessageStyle& style, Point at, float radius,
                       Color color, bool hollow) {
  const TriangleFan& fan = glyph_fans()[static_cast<std::size_t>(style.glyph)];
  if (style.glyph == Glyph::disc && !hollow)
    return list.AddCircleFilled(to_imvec(at), radius, color, 12);
  ImVec2 points[10];
  for (int i = 0; i < fan.count; ++i)
    points[i] = to_imvec(at + fan.points[static_cast<std::size_t>(i)] * radius);
  if (hollow || style.glyph == Glyph::ring)
    list.AddPolyline(points, fan.count, color, ImDrawFlags_Closed, radius * 0.45f);
  else list.AddConvexPolyFilled(points, fan.count, color);
}

// Write pointers for the next vertices and indices.
struct VertexWriter {
  ImDrawVert* vertex;
  ImDrawIdx* index;
  ImDrawIdx first;
};

// The corner count is a constant so that the compiler can vectorize the writes.
template <std::size_t kCorners>
void emit_fan(VertexWriter& pens, const TriangleFan& fan, Point at, ImVec2 uv, Color color) {
  for (std::size_t k = 0; k < kCorners; ++k) {
    ImDrawVert& vertex = pens.vertex[k];
    vertex.pos.x = at.x + fan.points.data()[k].x;
    vertex.pos.y = at.y + fan.points.data()[k].y;
    vertex.uv = uv;
    vertex.col = color;
  }
  for (std::size_t k = 2; k < kCorners; ++k) {
    ImDrawIdx* const index = pens.index + (k - 2) * 3;
    index[0] = pens.first;
    index[1] = static_cast<ImDrawIdx>(pens.first + k - 1);
    index[2] = static_cast<ImDrawIdx>(pens.first + k);
  }
  pens.vertex += kCorners;
  pens.index += (kCorners - 2) * 3;
  pens.first = static_cast<ImDrawIdx>(pens.first + kCorners);
}

// For thousands of messages: reserves space in batches and writes directly.
void emit_dot_batch(ImDrawList& list, const std::vector<DrawnMessage>& dots, const NameCache& names,
                    float radius, const std::vector<Color>& colors) {
  constexpr std::size_t kAtOnce = 512;
  std::vector<TriangleFan> by_type(colors.size());
  for (std::size_t id = 0; id < colors.size(); ++id) {
    by_type[id] = glyph_fans()[static_cast<std::size_t>(
        names.at(static_cast<record::NameId>(id)).style.glyph)];
    for (Point& p : by_type[id].points) p = p * radius;
  }
  const auto type_of = [&](const DrawnMessage& dot) {
    return dot.type < colors.size() ? dot.type : 0;
  };
  const ImVec2 uv = ImGui::GetFontTexUvWhitePixel();
  for (std::size_t begin = 0; begin < dots.size(); begin += kAtOnce) {
    const std::size_t end = std::min(dots.size(), begin + kAtOnce);
    int corners = 0;
    for (std::size_t i = begin; i < end; ++i) corners += by_type[type_of(dots[i])].count;
    list.PrimReserve((corners - 2 * static_cast<int>(end - begin)) * 3, corners);
    VertexWriter pens{list._VtxWritePtr, list._IdxWritePtr,
                      static_cast<ImDrawIdx>(list._VtxCurrentIdx)};
    for (std::size_t i = begin; i < end; ++i) {
      const DrawnMessage& dot = dots[i];
      const TriangleFan& fan = by_type[type_of(dot)];
      const Color color = colors[type_of(dot)];
      if (fan.count == kDiscSides) emit_fan<kDiscSides>(pens, fan, dot.at, uv, color);
      else if (fan.count == 4) emit_fan<4>(pens, fan, dot.at, uv, color);
      else emit_fan<3>(pens, fan, dot.at, uv, color);
    }
    list._VtxWritePtr = pens.vertex;
    list._IdxWritePtr = pens.index;
    list._VtxCurrentIdx += static_cast<unsigned int>(corners);
  }
}

void paint_messages(ImDrawList& list, const Drawing& drawing, const NameCache& names,
                    float strength, HitResult under) {
  const bool smooth = drawing.dots.size() <= kMaxSmooth;
  const float radius = px(smooth ? 4.3f : 3.0f);
  // Looked up once per name, not per message.
  std::vector<Color> colors(names.size());
  for (std::size_t id = 0; id < names.size(); ++id)
    colors[id] =
        faded(color_of(names.at(static_cast<record::NameId>(id)).style, theme()), strength);
  if (!smooth) emit_dot_batch(list, drawing.dots, names, radius, colors);
  for (std::size_t i = 0; smooth && i < drawing.dots.size(); ++i) {
    const DrawnMessage& dot = drawing.dots[i];
    emit_smooth_glyph(list, names.at(dot.type).style, dot.at, radius,
                      colors[dot.type < colors.size() ? dot.type : 0], dot.copy);
  }
  if (under.what == HitResult::Kind::dot && under.index < drawing.dots.size())
    list.AddCircle(to_imvec(drawing.dots[under.index].at), px(8), theme().text, 0, px(1.5f));
  if (ui().probes == nullptr || !smooth) return;
  for (const auto& dot : drawing.dots)
    add_test_probe("message:" + names.at(dot.type).text + (dot.copy ? ":copy" : ""),
                   to_imvec(dot.at - Point{radius, radius}),
                   to_imvec(dot.at + Point{radius, radius}));
}

void paint_message_losses(ImDrawList& list, const Drawing& drawing, const NameCache& names) {
  for (const auto& lost : drawing.crosses) {
    paint_cross(list, lost.at, px(3.6f), faded(theme().bad, lost.strength), px(1.9f));
    if (ui().probes != nullptr)
      add_test_probe("lost:" + names.at(lost.why).text + ":" + std::to_string(lost.from) + ">" +
                         std::to_string(lost.to),
                     to_imvec(lost.at - Point{4, 4}), to_imvec(lost.at + Point{4, 4}));
  }
}

void paint_legend(ImDrawList& list, const Drawing& drawing, const LabelLayout& layout,
                  const NameCache& names, HitResult under) {
  ImFont* const font = ui().fonts.small;
  for (std::size_t i = 0; i < layout.legend.size(); ++i) {
    const Box& box = layout.legend[i];
    if (box.width() <= 0) continue;
    const bool last = i == drawing.legend.size();  // The entry for lost messages comes last.
    const bool hidden = !last && drawing.legend[i].hidden,
               hovered = under == HitResult{HitResult::Kind::legend, i};
    const Point mark{box.least.x + px(6), box.center().y};
    const std::string& text = last ? "dropped" : drawing.legend[i].name;
    const Color ink = hidden ? theme().faint : hovered ? theme().text : theme().muted;
    if (last) {
      paint_cross(list, mark, px(3.4f), theme().bad, px(1.8f));
    } else {
      const MessageStyle& style = names.at(drawing.legend[i].type).style;
      emit_smooth_glyph(list, style, mark, px(4),
                        hidden ? faded(theme().faint, 0.5f) : color_of(style, theme()), hidden);
    }
    const float y = box.center().y - text_size("M", font).y / 2;
    draw_text(list, {box.least.x + px(15), y}, text, ink, font);
    if (hidden)
      list.AddLine({box.least.x + px(15), box.center().y + px(1)},
                   {box.greatest.x - px(4), box.center().y + px(1)}, ink, px(1));
    add_test_probe("legend:" + text, to_imvec(box.least), to_imvec(box.greatest));
  }
}

}  // namespace

void paint_pill(ImDrawList& list, const Box& box, Color back, Color edge) {
  const float round = box.height() / 2;
  list.AddRectFilled(to_imvec(box.least), to_imvec(box.greatest), back, round);
  list.AddRect(to_imvec(box.least), to_imvec(box.greatest), edge, round, 0, px(1.1f));
}

void paint_note(ImDrawList& list, Point at, std::string_view text, Color color, const Box& window,
                ImFont* font) {
  const ImVec2 size = text_size(text, font);
  Box box{at, {at.x + size.x + px(20), at.y + size.y + px(10)}};
  const Point back{std::max(0.0f, box.greatest.x - window.greatest.x + px(8)),
                   std::max(0.0f, box.greatest.y - window.greatest.y + px(8))};
  box.least = box.least - back;
  box.greatest = box.greatest - back;
  list.AddRectFilled(to_imvec(box.least), to_imvec(box.greatest), theme().raised, px(6));
  list.AddRect(to_imvec(box.least), to_imvec(box.greatest), color, px(6), 0, px(1));
  draw_text(list, {box.least.x + px(10), box.least.y + px(5)}, text, theme().text, font);
}

void paint_cross(ImDrawList& list, Point at, float size, Color color, float thickness) {
  list.AddLine(to_imvec(at - Point{size, size}), to_imvec(at + Point{size, size}), color,
               thickness);
  list.AddLine(to_imvec(at + Point{-size, size}), to_imvec(at + Point{size, -size}), color,
               thickness);
}

void paint_chevron(ImDrawList& list, Point tip, Point way, float size, Color color,
                   float thickness) {
  const Point side{-way.y, way.x};
  const ImVec2 points[] = {to_imvec(tip - way * size + side * size), to_imvec(tip),
                           to_imvec(tip - way * size - side * size)};
  list.AddPolyline(points, 3, color, 0, thickness);
}

float cut_dash_length(const Drawing& drawing) {
  return px(std::count_if(drawing.links.begin(), drawing.links.end(), is_cut) > kManyCut ? 16 : 4);
}

void emit_glyph(ImDrawList& list, Glyph glyph, Point at, float radius, Color color) {
  const TriangleFan& fan = glyph_fans()[static_cast<std::size_t>(glyph)];
  const ImVec2 uv = ImGui::GetFontTexUvWhitePixel();
  list.PrimReserve((fan.count - 2) * 3, fan.count);
  const auto first = static_cast<ImDrawIdx>(list._VtxCurrentIdx);
  for (int i = 2; i < fan.count; ++i) {
    list.PrimWriteIdx(first);
    list.PrimWriteIdx(static_cast<ImDrawIdx>(first + i - 1));
    list.PrimWriteIdx(static_cast<ImDrawIdx>(first + i));
  }
  for (int i = 0; i < fan.count; ++i) {
    const Point p = fan.points[static_cast<std::size_t>(i)];
    list.PrimWriteVtx({at.x + p.x * radius, at.y + p.y * radius}, uv, color);
  }
}

void paint_dashed(ImDrawList& list, Point a, Point b, Color color, float thickness,
                  float dash_length) {
  for_each_dash(a, b, px(dash_length), [&](Point from, Point to) {
    list.AddLine(to_imvec(from), to_imvec(to), color, thickness);
  });
}

// paint_node.cc
void paint_node(ImDrawList& list, const DrawnNode& node, bool hovered, const Box& title);
void paint_node_labels(ImDrawList& list, const DrawnNode& node, const Box& title, float room);

void paint_topology(ImDrawList& list, const Drawing& drawing, const LabelLayout& layout,
                    const NameCache& names, float flow, double phase, HitResult under) {
  for (const Route& route : drawing.coverage)
    route.for_each_leg(
        [&](Point a, Point b) { paint_dashed(list, a, b, coverage_color(), px(1)); });
  paint_links(list, drawing, under);
  for (const DrawnRequestHop& hop : drawing.way) paint_hop(list, hop);
  for (std::size_t i = 0; i < drawing.flows.size(); ++i) {
    const DrawnFlow& drawn_flow = drawing.flows[i];
    const bool hovered = under == HitResult{HitResult::Kind::flow, i};
    paint_flow(list, drawn_flow, color_of(names.at(drawn_flow.most).style, theme()), flow, phase,
               hovered, drawing.flows.size());
    if (ui().probes != nullptr) {
      const Point middle = drawn_flow.at(0.5f);
      add_test_probe(
          "flow:" + std::to_string(drawn_flow.from) + ">" + std::to_string(drawn_flow.to),
          to_imvec(middle - Point{2, 2}), to_imvec(middle + Point{2, 2}));
    }
  }
  for (const DrawnPadlock& lock : drawing.padlocks)
    paint_padlock(list, to_imvec(lock.at),
                  std::to_string(lock.from) + "-" + std::to_string(lock.to));
  paint_messages(list, drawing, names, 1 - flow * 0.85f, under);
  paint_message_losses(list, drawing, names);
  for (std::size_t i = 0; i < drawing.nodes.size(); ++i)
    paint_node(list, drawing.nodes[i], under == HitResult{HitResult::Kind::node, i},
               layout.titles[i]);
  for (std::size_t i = 0; i < drawing.nodes.size(); ++i)
    paint_node_labels(list, drawing.nodes[i], layout.titles[i], layout.rooms[i]);
  paint_legend(list, drawing, layout, names, under);
  paint_line_legend(list, drawing, layout.footer);
  if (layout.title.width() > 0)
    draw_text(list, to_imvec(layout.title.least), drawing.title, theme().text, ui().fonts.strong);
}

}  // namespace window
