// Places the legend and the titles of nodes, and finds what is under the mouse.
#include "app/window/panels/topology/badges.h"
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/panels/topology/status_line.h"
#include "app/window/widgets/widgets.h"
#include "labs/output/diagram/nesting.h"

namespace window {
namespace {

// Whether anything is drawn on its outer side.
bool has_side_labels(const DrawnNode& node) { return !node.box && node.detail == 2 && node.sides; }

// The area on a circle's outer side, below its center, for squares, labels and its last log line.
// At most `room` wide.
Box side_labels_box(const DrawnNode& node, float room) {
  if (!has_side_labels(node)) return {};
  const Fonts& f = ui().fonts;
  const float squares = px(11.5f) * static_cast<float>(node.squares.size());
  float badges = 0;
  for (const DrawnBadge& badge : node.badges) badges = std::max(badges, badge_width(badge, room));
  const float wide = std::max({squares, badges, text_size(node.words, f.small_mono).x,
                               std::min(room, text_size(node.said, f.small).x),
                               key_tiles_width(node, room), node.clock ? px(kClockWide) : 0});
  const float tall = (node.squares.empty() ? 0 : px(14)) +
                     (node.keys.empty() ? 0 : px(kKeyTall + 5)) + (node.clock ? px(18) : 0) +
                     px(kBadgeTall) * static_cast<float>(node.badges.size()) +
                     (node.words.empty() ? 0 : px(15)) + (node.said.empty() ? 0 : px(15));
  const auto [x, y] = side_labels_origin(node);
  return {{node.outer_left ? x - wide : x, y}, {node.outer_left ? x : x + wide, y + tall}};
}

// The distance from the start of those labels outwards to the nearest node or edge.
float space_beside(const Drawing& drawing, const Box& window, const DrawnNode& node) {
  if (!has_side_labels(node)) return 0;
  const float side = node.outer_left ? -1.0f : 1.0f;
  const auto [x, top] = side_labels_origin(node);
  float room =
      std::min(px(170), (node.outer_left ? x - window.least.x : window.greatest.x - x) - px(8));
  const float bottom = top + px(44);
  for (const auto& other : drawing.nodes) {
    const Point half = other.box ? other.half : Point{other.radius, other.radius};
    const float gap = (other.at.x - x) * side - half.x - px(6);
    if (&other != &node && other.at.y + half.y > top && other.at.y - half.y < bottom &&
        (other.at.x - x) * side > 0)
      room = std::min(room, gap);
  }
  return room;
}

// The penalty for a title that covers a node or text rather than just a line.
constexpr int kCovered = 10;

int overlap_penalty(const Box& box, const Drawing& drawing, const LabelLayout& layout) {
  int bad = 0;
  for (std::size_t i = 0; i < drawing.nodes.size(); ++i) {
    const auto& node = drawing.nodes[i];
    const Box sides = side_labels_box(node, layout.rooms[i]);
    if (sides.width() > 0 && overlap(box, sides)) bad += kCovered;
    const Point half = node.box ? node.half : Point{node.radius, node.radius};
    if (overlap(box, {node.at - half, node.at + half})) bad += kCovered;
  }
  if (layout.status.width() > 0 && overlap(box, layout.status)) bad += kCovered;
  for (const auto* boxes : {&layout.titles, &layout.pills, &layout.legend})
    for (const Box& other : *boxes)
      if (other.width() > 0 && overlap(box, other)) bad += kCovered;
  for (const auto& barrier : drawing.barriers)
    bad += std::any_of(barrier.begin(), barrier.end(), [&](Point p) { return box.contains(p); })
               ? 1
               : 0;
  return bad;
}

// A title goes above its node, or below it in the lower half of a ring. If that spot is taken, it
// shifts sideways or to the other end.
Box place_title(const Drawing& drawing, const LabelLayout& layout, const DrawnNode& node) {
  const std::string text = node_headline(node);
  if (text.empty() || node.detail == 0 || node.box) return {};
  const ImVec2 size = text_size(text, node.trouble.empty() ? ui().fonts.small : ui().fonts.strong);
  const float rings =
      node.radius + px(6) + (node.detail == 2 ? px(4) * static_cast<float>(node.rings.size()) : 0);
  const float above = node.at.y - rings - size.y, below = node.at.y + rings;
  const float least = layout.window.least.x + px(4),
              greatest = std::max(least, layout.window.greatest.x - px(4) - size.x);
  Box best;
  int fewest = 1'000'000;
  const auto take = [&](float wanted, float y) {
    const float x = std::clamp(wanted, least, greatest);
    const Box box{{x, y}, {x + size.x, y + size.y}};
    const int bad = overlap_penalty(box, drawing, layout);
    if (bad < fewest) {
      fewest = bad;
      best = box;
    }
  };
  for (const float y : {node.low ? below : above, node.low ? above : below})
    for (const float aside : {0.0f, -0.25f, 0.25f, -0.5f, 0.5f})
      take(node.at.x + (aside - 0.5f) * size.x, y);
  // There is room beside it unless squares or the name are there.
  const bool name_inside = text_size(node.name, ui().fonts.small).x <= node.radius * 2 - px(3);
  if (node.detail == 1 && name_inside)
    take(node.outer_left ? node.at.x - node.radius - px(6) - size.x
                         : node.at.x + node.radius + px(6),
         node.at.y - size.y / 2);
  // Overlapping text is unreadable, so fall back on the color and the second ring.
  return fewest < kCovered ? best : Box{};
}

// The headline has the first line, and the legends share the last.
void lay_out_system(const Drawing& drawing, LabelLayout& layout) {
  const Box& window = layout.window;
  const float left = window.least.x + px(14), right = window.greatest.x - px(16);
  layout.status = {{left, window.least.y + px(10)}, {right, window.least.y + px(38)}};
  layout.footer = {{left + px(kLegendButtonWidth), window.greatest.y - px(22)},
                   {right, window.greatest.y - px(7)}};
  layout.legend.resize(drawing.legend.size());
  // The colors of the lines come first.
  constexpr float kLineEntry = 104;
  std::set<Health> colors;
  for (const DrawnConnection& line : drawing.connections) colors.insert(line.health);
  const float reserved = px(kLineEntry) * static_cast<float>(colors.size());
  for (std::size_t i = drawing.legend.size(); i-- > 0;) {
    const float width = px(27) + text_size(drawing.legend[i].name, ui().fonts.small).x;
    if (width > layout.footer.width() - reserved) continue;
    layout.footer.greatest.x -= width;
    layout.legend[i] = {{layout.footer.greatest.x + px(4), layout.footer.least.y},
                        layout.footer.greatest + Point{width, 0}};
  }
  layout.titles.resize(drawing.nodes.size());
  layout.rooms.resize(drawing.nodes.size());
}

Box status_line_of_cluster(const Box& window) {
  constexpr float kTop = 56, kTall = 18;
  if (header_height(window, ui().scale) < px(kTop + kTall)) return {};
  const Point at{window.least.x + px(20), window.least.y + px(kTop)};
  return {at, {window.greatest.x - px(18), at.y + px(kTall)}};
}

float header_height_of(const DrawnFrame& frame) {
  return px(frame.is_container ? diagram::kContainerHeader : diagram::kHeaderHeight);
}

HitResult hit_test_frames(const Drawing& drawing, Point mouse) {
  for (std::size_t i = drawing.frames.size(); i-- > 0;) {
    const DrawnFrame& frame = drawing.frames[i];
    for (std::size_t shard = 0; shard < frame.shards.size(); ++shard)
      if (frame.shards[shard].box.contains(mouse)) return {HitResult::Kind::shard, i, shard};
    if (!frame.box.contains(mouse)) continue;
    const bool is_header = mouse.y < frame.box.least.y + header_height_of(frame);
    return {is_header ? HitResult::Kind::header : HitResult::Kind::frame, i};
  }
  return {};
}

}  // namespace

std::vector<Box> occupied_by_nodes(const Drawing& drawing, const Box& window) {
  std::vector<Box> boxes;
  for (const DrawnConnection& line : drawing.connections) {
    for (const float part : {0.1f, 0.3f, 0.5f, 0.7f, 0.85f})
      boxes.push_back(grown({line.at(part), line.at(part)}, px(3)));
    boxes.push_back(
        grown({line.b, line.b}, px(16)));  // A label at the tip would seem to be the line's.
  }
  for (const DrawnFrame& frame : drawing.frames) {
    boxes.push_back(
        {frame.box.least, {frame.box.greatest.x, frame.box.least.y + header_height_of(frame)}});
    if (!frame.shards.empty()) boxes.push_back(frame.shards_room);
  }
  for (const DrawnNode& node : drawing.nodes) {
    if (node.label_room.width() > 0) boxes.push_back(node.label_room);
    const float reach = node.radius + px(node.detail == 2 ? 10 : 2);
    const Point half = node.box ? node.half : Point{reach, reach};
    boxes.push_back({node.at - half, node.at + half});
    if (!has_side_labels(node)) continue;
    const Point at = side_labels_origin(node);
    const float wide = std::clamp(space_beside(drawing, window, node), 0.0f, px(140));
    boxes.push_back(box_around(at, at + Point{node.outer_left ? -wide : wide, px(38)}));
  }
  return boxes;
}

const Route* find_route(const ClusterLayout& places, const Drawing& drawing, const Ids& near,
                        const Ids& far) {
  if (near.empty() || far.empty()) return nullptr;
  for (const core::NodeId end : far)
    if (const FrameLine* const line =
            places.line_between(places.site_for(near.front()).frame, places.site_for(end).frame))
      return &drawing.connections[static_cast<std::size_t>(line - places.lines.data())];
  const auto joins = [&](core::NodeId from, core::NodeId to) {
    return std::ranges::count(near, from) > 0 && std::ranges::count(far, to) > 0;
  };
  for (const DrawnLink& link : drawing.links)
    if (joins(link.from, link.to) || joins(link.to, link.from)) return &link;
  return nullptr;
}

const DrawnShard* find_shard(const ClusterLayout& places, const Drawing& drawing, const Ids& nodes,
                             std::optional<std::uint64_t> shard) {
  if (!shard || nodes.empty() || !places.is_system()) return nullptr;
  const std::vector<DrawnShard>& tiles =
      drawing.frames[places.site_for(nodes.front()).frame].shards;
  const auto tile = std::ranges::find(tiles, *shard, &DrawnShard::id);
  return tile == tiles.end() ? nullptr : &*tile;
}

LabelLayout lay_out(const Drawing& drawing, const Box& window, std::vector<Box> pills) {
  LabelLayout layout;
  layout.window = window;
  layout.pills = std::move(pills);
  if (!drawing.frames.empty()) {
    lay_out_system(drawing, layout);
    return layout;
  }
  layout.status = status_line_of_cluster(window);
  // The legend is right-aligned on the title's line and wraps as needed.
  ImFont* const font = ui().fonts.small;
  const float left = window.least.x + px(36) + text_size(drawing.title, ui().fonts.strong).x,
              right = window.greatest.x - px(18);
  const float tall = px(20);
  layout.legend.resize(drawing.legend.size() + (drawing.legend.empty() ? 0 : 1));
  float y = window.least.y + px(14);
  for (std::size_t i = 0; i < layout.legend.size();) {
    float width = 0;
    std::size_t end = i;
    std::vector<float> widths;
    for (; end < layout.legend.size(); ++end) {
      const float item_width =
          px(27) +
          text_size(end < drawing.legend.size() ? drawing.legend[end].name : std::string("dropped"),
                    font)
              .x;
      if (end > i && left + width + item_width > right) break;
      widths.push_back(item_width);
      width += item_width;
    }
    float x = std::max(left, right - width);
    const float head = y > window.least.y + px(20)
                           ? std::min(header_height(window, ui().scale) - px(24), px(56))
                       : window.height() < px(170) ? 0
                                                   : px(40);
    // No room above the status line; rely on tooltips.
    if (left + widths[0] > right || y + tall > window.least.y + head) break;
    for (const float item_width : widths) {
      layout.legend[i++] = {{x, y}, {x + item_width - px(4), y + tall}};
      x += item_width;
    }
    y += tall;
  }
  const ImVec2 size = text_size(drawing.title, ui().fonts.strong);
  const Point title{window.least.x + px(20), window.least.y + px(15)};
  layout.title = {title, title + Point{size.x, size.y}};
  for (const auto& node : drawing.nodes)
    if (node.box && overlap(layout.title, {node.at - node.half, node.at + node.half}))
      layout.title = {};  // The cluster takes priority.
  for (const auto& node : drawing.nodes)
    layout.rooms.push_back(space_beside(drawing, window, node));
  for (const auto& node : drawing.nodes)
    layout.titles.push_back(place_title(drawing, layout, node));
  return layout;
}

void uncolor_unexplained_messages(const LabelLayout& layout, Drawing& drawing) {
  std::vector<char> is_explained;  // By type.
  for (std::size_t i = 0; i < drawing.legend.size(); ++i) {
    const record::NameId type = drawing.legend[i].type;
    is_explained.resize(std::max<std::size_t>(is_explained.size(), type + 1));
    is_explained[type] = layout.legend[i].width() > 0;
  }
  for (DrawnMessage& dot : drawing.dots)
    if (dot.type >= is_explained.size() || !is_explained[dot.type]) dot.type = 0;
}

HitResult hit_test(const Drawing& drawing, const LabelLayout& layout, Point mouse) {
  using What = HitResult::Kind;
  for (std::size_t i = 0; i < layout.legend.size(); ++i)
    if (layout.legend[i].contains(mouse)) return {What::legend, i};
  float nearest = px(8);
  HitResult found{};
  for (std::size_t i = 0; i < drawing.dots.size(); ++i) {
    const Point off = drawing.dots[i].at - mouse;
    if (std::abs(off.x) > nearest || std::abs(off.y) > nearest) continue;
    if (const float far = length(off); far < nearest) {
      nearest = far;
      found = {What::dot, i};
    }
  }
  for (std::size_t i = 0; i < drawing.crosses.size(); ++i)
    if (const float far = distance(drawing.crosses[i].at, mouse); far < nearest) {
      nearest = far;
      found = {What::lost, i};
    }
  return found != HitResult{} ? found : hit_test_shapes(drawing, mouse);
}

HitResult hit_test_shapes(const Drawing& drawing, Point mouse) {
  using What = HitResult::Kind;
  for (std::size_t i = drawing.nodes.size(); i-- > 0;) {
    const DrawnNode& node = drawing.nodes[i];
    const Point off = mouse - node.at;
    if (node.box ? std::abs(off.x) <= node.half.x && std::abs(off.y) <= node.half.y
                 : length(off) <= std::max(node.radius + px(5),
                                           px(10)))  // Be lenient about clicks on the rim.
      return {What::node, i};
  }
  HitResult found{};
  float nearest = px(8);
  for (std::size_t i = 0; i < drawing.connections.size(); ++i)
    if (const float far = distance_to_route(mouse, drawing.connections[i]); far < nearest) {
      nearest = far;
      found = {What::connection, i};
    }
  nearest = px(5);
  for (std::size_t i = 0; i < drawing.flows.size(); ++i)
    if (const float far = distance_to_route(mouse, drawing.flows[i]); far < nearest) {
      nearest = far;
      found = {What::flow, i};
    }
  nearest = found == HitResult{} ? px(6) : 0;
  for (std::size_t i = 0; i < drawing.links.size(); ++i)
    if (const float far = distance_to_route(mouse, drawing.links[i]); far < nearest) {
      nearest = far;
      found = {What::link, i};
    }
  return found != HitResult{} ? found : hit_test_frames(drawing, mouse);
}

}  // namespace window
