#include "app/window/panels/topology/paint/paint.h"

#include <array>
#include <cmath>
#include <numbers>

#include "app/window/widgets/widgets.h"
#include "imgui_internal.h"

namespace window {
namespace {

constexpr std::array<ImDrawIdx, 6> kCornersOfLine{0, 1, 2, 0, 2, 3};  // Two triangles.
constexpr std::ptrdiff_t kManyCut = 150;                              // Links.
constexpr std::size_t kMostSmooth = 600;  // Messages drawn with anti-aliasing; more use the fast path.

// Writes a thin anti-aliased line directly into the draw list. With thousands of lines, ImGui's general path code costs more than
// computing their positions.
void put_line(ImDrawList& list, Point a, Point b, Colour colour) {
  const int wide = std::clamp(static_cast<int>(std::lround(px(1))), 1, IM_DRAWLIST_TEX_LINES_WIDTH_MAX);
  const ImVec4 uv = list._Data->TexUvLines[wide];
  const float half = static_cast<float>(wide) * 0.5f + 1;  // One extra pixel for the texture's fade-out.
  const float x = b.x - a.x, y = b.y - a.y, far = x * x + y * y, part = far > 0 ? half / std::sqrt(far) : 0;
  const float side_x = y * part, side_y = -x * part;
  list.PrimReserve(6, 4);
  const auto first = static_cast<ImDrawIdx>(list._VtxCurrentIdx);
  ImDrawIdx* const index = list._IdxWritePtr;
  ImDrawVert* const vertex = list._VtxWritePtr;
  for (std::size_t i = 0; i < 6; ++i) index[i] = static_cast<ImDrawIdx>(first + kCornersOfLine[i]);
  vertex[0] = {{a.x + side_x, a.y + side_y}, {uv.x, uv.y}, colour};
  vertex[1] = {{b.x + side_x, b.y + side_y}, {uv.x, uv.y}, colour};
  vertex[2] = {{b.x - side_x, b.y - side_y}, {uv.z, uv.w}, colour};
  vertex[3] = {{a.x - side_x, a.y - side_y}, {uv.z, uv.w}, colour};
  list._IdxWritePtr += 6, list._VtxWritePtr += 4, list._VtxCurrentIdx += 4;
}

// --- Links.

void paint_link(ImDrawList& list, const DrawnLink& link, bool hovered, bool many, float dash) {
  const Theme& t = theme();
  const bool lit = link.selected || hovered;
  Colour colour = faded(t.strong_line, link.idle ? 0.17f : many ? 0.22f : 0.45f);
  if (link.faulty) colour = faded(t.warn, 0.75f);
  if (lit) colour = t.accent;
  if (is_cut(link)) {
    if (dash > px(4) && !lit)
      each_dash(link.a, link.b, dash, [&](Point a, Point b) { put_line(list, a, b, faded(t.bad, 0.3f)); });
    else paint_dashed(list, link.a, link.b, lit ? t.accent : faded(t.bad, many ? 0.6f : 0.75f), px(lit ? 2.0f : 1.3f));
    if (link.cut_there != link.cut_back) {  // An arrow ending in a bar shows the cut direction.
      const Point way = unit(link.cut_there ? link.b - link.a : link.a - link.b), middle = (link.a + link.b) * 0.5f;
      paint_chevron(list, middle, way, px(5), t.bad, px(1.6f));
      const Point side = Point{-way.y, way.x} * px(5), bar = middle + way * px(3);
      list.AddLine(im(bar - side), im(bar + side), t.bad, px(1.6f));
    }
  } else {
    list.AddLine(im(link.a), im(link.b), colour, px(lit ? 2.0f : link.faulty ? 1.6f : 1.1f));
  }
}

Box place_of_words(const DrawnLink& link, float part) {
  const ImVec2 size = text_size(link.words, look().fonts.small);
  const Point middle = link.a + (link.b - link.a) * part, half{size.x / 2 + px(6), size.y / 2 + px(2)};
  return {middle - half, middle + half};
}

// A label shared by all of a node's links is shown once: labels that would overlap a node or another label are skipped if they
// appear elsewhere.
void paint_link_words(ImDrawList& list, const Drawing& drawing) {
  constexpr std::size_t kMostWords = 24;
  std::vector<Box> taken;
  std::vector<std::string_view> said;
  const auto say = [&](const DrawnLink& link, const Box& box) {
    paint_pill(list, box, theme().sunken, faded(theme().warn, 0.5f));
    draw_text(list, {box.middle().x, box.least.y + px(2)}, link.words, theme().warn, look().fonts.small, 0.5f);
    taken.push_back(box), said.push_back(link.words);
  };
  const auto covers = [&](const Box& box) {
    return std::any_of(taken.begin(), taken.end(), [&](const Box& other) { return overlap(box, other); }) ||
           std::any_of(drawing.nodes.begin(), drawing.nodes.end(), [&](const DrawnNode& node) {
             const Point half = node.box ? node.half : Point{node.radius, node.radius};
             return overlap(box, {node.at - half, node.at + half});
           });
  };
  constexpr std::array kParts{0.42f, 0.25f, 0.6f, 0.8f};
  for (const auto& link : drawing.links) {
    if (!link.faulty || (!link.selected && said.size() >= kMostWords)) continue;
    const bool first = std::find(said.begin(), said.end(), link.words) == said.end();
    for (std::size_t i = 0; i < (first ? kParts.size() : 1); ++i)
      if (const Box box = place_of_words(link, kParts[i]); link.selected || !covers(box)) {
        say(link, box);
        break;
      }
  }
}

void paint_links(ImDrawList& list, const Drawing& drawing, Hit under) {
  const bool many = drawing.links.size() > 120;
  const float dash = dash_of_cuts(drawing);
  for (std::size_t i = 0; i < drawing.links.size(); ++i) {
    const DrawnLink& link = drawing.links[i];
    paint_link(list, link, under == Hit{Hit::What::link, i}, many, dash);
    if (look().probes == nullptr) continue;
    const Point middle = (link.a + link.b) * 0.5f;
    probe("link:" + std::to_string(link.from) + "-" + std::to_string(link.to), im(middle - Point{2, 2}),
          im(middle + Point{2, 2}));
  }
}

// --- Traffic.

// `flows`: the number of flows. More flows are drawn fainter, so that paths stand out even in a mesh of thousands.
void paint_flow(ImDrawList& list, const DrawnFlow& flow, Colour colour, float strength, double phase, bool hovered,
                std::size_t flows) {
  const bool many = flows > 300;
  const float lost = flow.rate > 0 ? static_cast<float>(std::clamp(flow.lost / flow.rate, 0.0, 1.0)) : 0;
  const float ordinary = paint_shares(list, flow, strength);
  const Point way = flow.b - flow.a, turn = flow.a + way * (1 - lost);
  const float width = (many ? px(1) : ordinary) + (hovered ? px(1.5f) : 0);
  const float ink = hovered || !many ? 0.6f : std::clamp(90 / static_cast<float>(flows), 0.016f, 0.3f);
  if (many && !hovered) {
    if (lost < 1) put_line(list, flow.a, turn, faded(colour, strength * ink));
    if (lost > 0) put_line(list, turn, flow.b, faded(theme().bad, strength * std::min(1.0f, ink * 3)));
    return;
  }
  if (lost < 1) list.AddLine(im(flow.a), im(turn), faded(colour, strength * ink), width);
  if (lost > 0 && many) list.AddLine(im(turn), im(flow.b), faded(theme().bad, strength * std::min(1.0f, ink * 3)), width);
  else if (lost > 0) paint_dashed(list, turn, flow.b, faded(theme().bad, strength * 0.9f), std::max(width, px(1.5f)));
  if (many || length(way) < px(40)) return;
  // Animated arrows show the direction of the messages.
  const float at = static_cast<float>(std::fmod(phase * 0.35 + 0.5, 1.0)) * 0.8f + 0.1f;
  if (at < 1 - lost)
    paint_chevron(list, flow.a + way * at, unit(way), px(3.2f) + width * 0.35f, faded(colour, strength), px(1.8f));
}

// Shapes as triangle fans with a radius of 1.
struct Fan {
  std::array<Point, 10> points{};
  int count = 0;
};
constexpr int kDiscSides = 10;

const std::array<Fan, 5>& fans() {
  static const std::array<Fan, 5> all = [] {
    std::array<Fan, 5> made;
    const auto regular = [](int sides, float first, float size) {
      Fan fan;
      for (int i = 0; i < sides; ++i)
        fan.points[static_cast<std::size_t>(i)] =
            towards(first + 2 * std::numbers::pi_v<float> * static_cast<float>(i) / static_cast<float>(sides)) * size;
      fan.count = sides;
      return fan;
    };
    made[static_cast<std::size_t>(Glyph::disc)] = regular(kDiscSides, 0, 1);
    made[static_cast<std::size_t>(Glyph::square)] = regular(4, std::numbers::pi_v<float> / 4, 1.22f);
    made[static_cast<std::size_t>(Glyph::diamond)] = regular(4, 0, 1.3f);
    made[static_cast<std::size_t>(Glyph::triangle)] = regular(3, -std::numbers::pi_v<float> / 2, 1.35f);
    made[static_cast<std::size_t>(Glyph::ring)] = regular(kDiscSides, 0, 1);
    return made;
  }();
  return all;
}

void put_smooth(ImDrawList& list, const MessageStyle& style, Point at, float radius, Colour colour, bool hollow) {
  const Fan& fan = fans()[static_cast<std::size_t>(style.glyph)];
  if (style.glyph == Glyph::disc && !hollow) return list.AddCircleFilled(im(at), radius, colour, 12);
  ImVec2 points[10];
  for (int i = 0; i < fan.count; ++i) points[i] = im(at + fan.points[static_cast<std::size_t>(i)] * radius);
  if (hollow || style.glyph == Glyph::ring) list.AddPolyline(points, fan.count, colour, ImDrawFlags_Closed, radius * 0.45f);
  else list.AddConvexPolyFilled(points, fan.count, colour);
}

// Write pointers for the next vertices and indices.
struct Pens {
  ImDrawVert* vertex;
  ImDrawIdx* index;
  ImDrawIdx first;
};

// The corner count is a constant so that the compiler can vectorize the writes.
template <std::size_t kCorners>
void put_fan(Pens& pens, const Fan& fan, Point at, ImVec2 uv, Colour colour) {
  for (std::size_t k = 0; k < kCorners; ++k) {
    ImDrawVert& vertex = pens.vertex[k];
    vertex.pos.x = at.x + fan.points.data()[k].x, vertex.pos.y = at.y + fan.points.data()[k].y;
    vertex.uv = uv, vertex.col = colour;
  }
  for (std::size_t k = 2; k < kCorners; ++k) {
    ImDrawIdx* const index = pens.index + (k - 2) * 3;
    index[0] = pens.first, index[1] = static_cast<ImDrawIdx>(pens.first + k - 1),
    index[2] = static_cast<ImDrawIdx>(pens.first + k);
  }
  pens.vertex += kCorners, pens.index += (kCorners - 2) * 3;
  pens.first = static_cast<ImDrawIdx>(pens.first + kCorners);
}

// For thousands of messages: reserves space in batches and writes directly.
void put_many(ImDrawList& list, const std::vector<DrawnDot>& dots, const KnownNames& names, float radius,
              const std::vector<Colour>& colours) {
  constexpr std::size_t kAtOnce = 512;
  std::vector<Fan> by_type(colours.size());
  for (std::size_t id = 0; id < colours.size(); ++id) {
    by_type[id] = fans()[static_cast<std::size_t>(names.at(static_cast<record::NameId>(id)).style.glyph)];
    for (Point& p : by_type[id].points) p = p * radius;
  }
  const auto type_of = [&](const DrawnDot& dot) { return dot.type < colours.size() ? dot.type : 0; };
  const ImVec2 uv = ImGui::GetFontTexUvWhitePixel();
  for (std::size_t begin = 0; begin < dots.size(); begin += kAtOnce) {
    const std::size_t end = std::min(dots.size(), begin + kAtOnce);
    int corners = 0;
    for (std::size_t i = begin; i < end; ++i) corners += by_type[type_of(dots[i])].count;
    list.PrimReserve((corners - 2 * static_cast<int>(end - begin)) * 3, corners);
    Pens pens{list._VtxWritePtr, list._IdxWritePtr, static_cast<ImDrawIdx>(list._VtxCurrentIdx)};
    for (std::size_t i = begin; i < end; ++i) {
      const DrawnDot& dot = dots[i];
      const Fan& fan = by_type[type_of(dot)];
      const Colour colour = colours[type_of(dot)];
      if (fan.count == kDiscSides) put_fan<kDiscSides>(pens, fan, dot.at, uv, colour);
      else if (fan.count == 4) put_fan<4>(pens, fan, dot.at, uv, colour);
      else put_fan<3>(pens, fan, dot.at, uv, colour);
    }
    list._VtxWritePtr = pens.vertex, list._IdxWritePtr = pens.index, list._VtxCurrentIdx += static_cast<unsigned int>(corners);
  }
}

void paint_dots(ImDrawList& list, const Drawing& drawing, const KnownNames& names, float strength, Hit under) {
  const bool smooth = drawing.dots.size() <= kMostSmooth;
  const float radius = px(smooth ? 4.3f : 3.0f);
  // Looked up once per name, not per message.
  std::vector<Colour> colours(names.size());
  for (std::size_t id = 0; id < names.size(); ++id)
    colours[id] = faded(colour_of(names.at(static_cast<record::NameId>(id)).style, theme()), strength);
  if (!smooth) put_many(list, drawing.dots, names, radius, colours);
  for (std::size_t i = 0; smooth && i < drawing.dots.size(); ++i) {
    const DrawnDot& dot = drawing.dots[i];
    put_smooth(list, names.at(dot.type).style, dot.at, radius, colours[dot.type < colours.size() ? dot.type : 0], dot.copy);
  }
  if (under.what == Hit::What::dot && under.index < drawing.dots.size())
    list.AddCircle(im(drawing.dots[under.index].at), px(8), theme().text, 0, px(1.5f));
  if (look().probes == nullptr || !smooth) return;
  for (const auto& dot : drawing.dots)
    probe("message:" + names.at(dot.type).text + (dot.copy ? ":copy" : ""), im(dot.at - Point{radius, radius}),
          im(dot.at + Point{radius, radius}));
}

void paint_crosses(ImDrawList& list, const Drawing& drawing, const KnownNames& names) {
  for (const auto& lost : drawing.crosses) {
    paint_cross(list, lost.at, px(3.6f), faded(theme().bad, lost.strength), px(1.9f));
    if (look().probes != nullptr)
      probe("lost:" + names.at(lost.why).text + ":" + std::to_string(lost.from) + ">" + std::to_string(lost.to),
            im(lost.at - Point{4, 4}), im(lost.at + Point{4, 4}));
  }
}

void paint_legend(ImDrawList& list, const Drawing& drawing, const Layout& layout, const KnownNames& names, Hit under) {
  ImFont* const font = look().fonts.small;
  if (drawing.paths) {
    const float right = layout.window.greatest.x - px(18), taken = layout.title.greatest.x;
    const bool beside = right - taken > px(290);  // Otherwise it goes below the title.
    return paint_legend_of_paths(list, {right, layout.window.least.y + px(beside ? 16 : 36)});
  }
  for (std::size_t i = 0; i < layout.legend.size(); ++i) {
    const Box& box = layout.legend[i];
    if (box.width() <= 0) continue;
    const bool last = i == drawing.legend.size();  // The entry for lost messages comes last.
    const bool hidden = !last && drawing.legend[i].hidden, hovered = under == Hit{Hit::What::legend, i};
    const Point mark{box.least.x + px(6), box.middle().y};
    const std::string& words = last ? "dropped" : drawing.legend[i].name;
    const Colour ink = hidden ? theme().faint : hovered ? theme().text : theme().muted;
    if (last) {
      paint_cross(list, mark, px(3.4f), theme().bad, px(1.8f));
    } else {
      const MessageStyle& style = names.at(drawing.legend[i].type).style;
      put_smooth(list, style, mark, px(4), hidden ? faded(theme().faint, 0.5f) : colour_of(style, theme()), hidden);
    }
    const float y = box.middle().y - text_size("M", font).y / 2;
    draw_text(list, {box.least.x + px(15), y}, words, ink, font);
    if (hidden)
      list.AddLine({box.least.x + px(15), box.middle().y + px(1)}, {box.greatest.x - px(4), box.middle().y + px(1)}, ink, px(1));
    probe("legend:" + words, im(box.least), im(box.greatest));
  }
}

}  // namespace

void paint_pill(ImDrawList& list, const Box& box, Colour back, Colour edge) {
  const float round = box.height() / 2;
  list.AddRectFilled(im(box.least), im(box.greatest), back, round);
  list.AddRect(im(box.least), im(box.greatest), edge, round, 0, px(1.1f));
}

void paint_cross(ImDrawList& list, Point at, float size, Colour colour, float thickness) {
  list.AddLine(im(at - Point{size, size}), im(at + Point{size, size}), colour, thickness);
  list.AddLine(im(at + Point{-size, size}), im(at + Point{size, -size}), colour, thickness);
}

void paint_chevron(ImDrawList& list, Point tip, Point way, float size, Colour colour, float thickness) {
  const Point side{-way.y, way.x};
  const ImVec2 points[] = {im(tip - way * size + side * size), im(tip), im(tip - way * size - side * size)};
  list.AddPolyline(points, 3, colour, 0, thickness);
}

float dash_of_cuts(const Drawing& drawing) {
  return px(std::count_if(drawing.links.begin(), drawing.links.end(), is_cut) > kManyCut ? 16 : 4);
}

void put_glyph(ImDrawList& list, Glyph glyph, Point at, float radius, Colour colour) {
  const Fan& fan = fans()[static_cast<std::size_t>(glyph)];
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
    list.PrimWriteVtx({at.x + p.x * radius, at.y + p.y * radius}, uv, colour);
  }
}

void paint_dashed(ImDrawList& list, Point a, Point b, Colour colour, float thickness, float dash_length) {
  each_dash(a, b, px(dash_length), [&](Point from, Point to) { list.AddLine(im(from), im(to), colour, thickness); });
}

// paint_node.cc
void paint_node(ImDrawList& list, const DrawnNode& node, bool hovered, const Box& window, const Box& title, float room);

void paint(ImDrawList& list, const Drawing& drawing, const Layout& layout, const KnownNames& names, float flow, double phase,
           Hit under) {
  paint_links(list, drawing, under);
  for (const DrawnHop& hop : drawing.way) paint_hop(list, hop);
  for (std::size_t i = 0; i < drawing.flows.size(); ++i) {
    const DrawnFlow& one = drawing.flows[i];
    const bool hovered = under == Hit{Hit::What::flow, i};
    if (one.both) paint_path(list, one, phase, hovered || one.marked);
    else paint_flow(list, one, colour_of(names.at(one.most).style, theme()), flow, phase, hovered, drawing.flows.size());
    if (look().probes != nullptr) {
      const Point middle = (one.a + one.b) * 0.5f;
      probe("flow:" + std::to_string(one.from) + ">" + std::to_string(one.to), im(middle - Point{2, 2}),
            im(middle + Point{2, 2}));
    }
  }
  for (const auto& one : drawing.switches) paint_switch(list, one);
  for (const auto& one : drawing.gates) paint_gate(list, one);
  paint_dots(list, drawing, names, 1 - flow * 0.85f, under);
  paint_crosses(list, drawing, names);
  paint_link_words(list, drawing);  // On top, so that passing messages do not hide them.
  for (std::size_t i = 0; i < drawing.nodes.size(); ++i)
    paint_node(list, drawing.nodes[i], under == Hit{Hit::What::node, i}, layout.window, layout.titles[i], layout.rooms[i]);
  paint_legend(list, drawing, layout, names, under);
  if (layout.title.width() > 0) draw_text(list, im(layout.title.least), drawing.title, theme().text, look().fonts.strong);
}

}  // namespace window
