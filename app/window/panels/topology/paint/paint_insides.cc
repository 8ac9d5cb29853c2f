// A node's insides in miniature: its keys and its clock. The large view is in
// panels/insides/.
#include <cmath>

#include "app/window/panels/topology/paint/paint.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/text_space.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

float width_of_tile(const std::string& text) {
  return text_size(text, ui().fonts.small).x + px(10);
}

// The texts of the tiles that fit. The first of each kind explains itself: `k13: 5 versions`, then
// `k18: 3`.
std::vector<std::string> tile_texts(const DrawnNode& node, float room) {
  using State = DrawnKey::State;
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < node.keys.size(); ++i) {
    const DrawnKey& key = node.keys[i];
    const bool first = i == 0 || node.keys[i - 1].state != key.state;
    std::string text = key.name;
    if (key.state == State::siblings)
      text += ": " + std::to_string(key.values) + (first ? " versions" : "");
    if (key.state == State::older && first) text += ": stale";
    if (i == 0 && width_of_tile(text) > room) text = key.name;
    if (width_of_tile(text) > room) break;
    room -= width_of_tile(text) + px(4);
    texts.push_back(std::move(text));
  }
  return texts;
}

}  // namespace

Color problem_color(const DrawnNode& node) { return node.grave ? theme().bad : theme().warn; }

std::string node_headline(const DrawnNode& node) {
  if (node.trouble.empty() || node.title.empty()) return node.title + node.trouble;
  return node.title + " \u00b7 " + node.trouble;
}

float key_tiles_width(const DrawnNode& node, float room) {
  float width = 0;
  for (const std::string& text : tile_texts(node, room))
    width += (width > 0 ? px(4) : 0) + width_of_tile(text);
  return width;
}

// A tile per key, as many as fit. A stale value is an outline, and siblings show their count.
void paint_key_tiles(ImDrawList& list, const DrawnNode& node, Point at, float room) {
  const Theme& t = theme();
  const auto texts = tile_texts(node, room);
  for (std::size_t i = 0; i < texts.size(); ++i) {
    const DrawnKey& key = node.keys[i];
    const float width = width_of_tile(texts[i]);
    const ImVec2 least = to_imvec(at), greatest{at.x + width, at.y + px(kKeyTall)};
    const bool well = key.state == DrawnKey::State::newest;
    const Color ink = well ? t.accent : t.warn;
    list.AddRectFilled(least, greatest, t.sunken, px(4));  // Links pass behind it.
    if (key.state != DrawnKey::State::older)
      list.AddRectFilled(least, greatest, faded(ink, well ? 0.16f : 0.24f), px(4));
    list.AddRect(least, greatest, faded(ink, well ? 0.6f : 1.0f), px(4), 0, px(1.1f));
    draw_text(list, {at.x + px(5), at.y + px(1)}, texts[i],
              key.state == DrawnKey::State::older ? t.warn : t.text, ui().fonts.small);
    const char* const state = well                                  ? "newest"
                              : key.state == DrawnKey::State::older ? "older"
                                                                    : "siblings";
    add_test_probe("key:" + node.name + ":" + key.name + ":" + state, least, greatest);
    add_test_probe("tile:" + node.name + ":" + texts[i], least, greatest);
    at.x += width + px(4);
  }
}

// True time in the center and the node's clock next to it, scaled so that small errors are visible
// and large ones stay in view.
void paint_clock_skew(ImDrawList& list, const DrawnNode& node, Point at) {
  const Theme& t = theme();
  const core::Duration off = node.clock->off, size{std::abs(off.count())};
  const bool wrong = size > node.clock->error && size >= std::chrono::milliseconds(5);
  const float label = text_size("clock", ui().fonts.small).x + px(6),
              half = (px(kClockWide) - label) / 2;
  TextSpace::caption(list, {at.x, at.y - px(1)}, "clock", wrong ? t.warn : t.muted,
                     ui().fonts.small);
  const auto place = [&](core::Duration d) {
    const double part = std::sqrt(std::min(1.0, std::abs(static_cast<double>(d.count())) / 4e8));
    return static_cast<float>(d.count() < 0 ? -part : part) * (half - px(3));
  };
  const float middle = at.x + label + half, y = at.y + px(7);
  const Color ink = wrong ? t.warn : t.accent;
  TextSpace::take({at.x + label, at.y}, {at.x + px(kClockWide), at.y + px(14)});
  list.AddLine({at.x + label, y}, {at.x + px(kClockWide), y}, faded(t.strong_line, 0.7f), px(1));
  list.AddLine({middle, y - px(4)}, {middle, y + px(5)}, t.muted, px(1));
  const float left = middle + place(off - node.clock->error),
              right = middle + place(off + node.clock->error);
  list.AddRectFilled({left, y - px(4)}, {std::max(right, left + px(2)), y + px(4)},
                     faded(ink, 0.35f), px(2));
  list.AddRectFilled({middle + place(off) - px(1), y - px(6)},
                     {middle + place(off) + px(1), y + px(6)}, ink);
  add_test_probe("clock:" + node.name + (wrong ? ":wrong" : ":right"), to_imvec(at),
                 {at.x + px(kClockWide), at.y + px(14)});
}

}  // namespace window
