// Paints one node: its circle or box, its labels and its problems.
#include <cmath>
#include <map>
#include <numbers>

#include "app/window/panels/insides/insides.h"
#include "app/window/panels/topology/badges.h"
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/widgets/text_space.h"
#include "app/window/widgets/widgets.h"

namespace window {

// A log entry; also used by the legend.
void paint_square(ImDrawList& list, Point at, LogEntryState square);

namespace {

Color appearance_color(DrawnNode::Appearance look) {
  const Theme& t = theme();
  switch (look) {
    case DrawnNode::Appearance::lead:
      return t.accent;
    case DrawnNode::Appearance::stale:
      return t.warn;
    case DrawnNode::Appearance::busy:
      return t.series[4];
    case DrawnNode::Appearance::down:
      return t.bad;
    case DrawnNode::Appearance::ordinary:
      break;
  }
  return t.strong_line;
}

void paint_dashed_circle(ImDrawList& list, Point at, float radius, Color color, float thickness) {
  const int dashes = std::max(10, static_cast<int>(radius / px(2)));
  for (int i = 0; i < dashes; ++i) {
    const float from =
        2 * std::numbers::pi_v<float> * static_cast<float>(i) / static_cast<float>(dashes);
    list.PathArcTo(to_imvec(at), radius, from,
                   from + std::numbers::pi_v<float> / static_cast<float>(dashes) * 1.1f, 3);
    list.PathStroke(color, 0, thickness);
  }
}

void paint_timer_rings(ImDrawList& list, const DrawnNode& node) {
  float radius = node.radius + px(5);
  for (const auto& ring : node.rings) {
    const float from = -std::numbers::pi_v<float> / 2,
                to = from + 2 * std::numbers::pi_v<float> * ring.left;
    list.PathArcTo(to_imvec(node.at), radius, from, to,
                   std::max(4, static_cast<int>(48 * ring.left)));
    list.PathStroke(faded(theme().muted, 0.5f), 0, px(1.8f));
    if (ui().probes != nullptr)
      add_test_probe("ring:" + node.name + ":" + ring.timer,
                     to_imvec(node.at + unit_vector(from) * radius - Point{2, 2}),
                     to_imvec(node.at + unit_vector(from) * radius + Point{2, 2}));
    radius += px(4);
  }
}

bool second_line_fits(const DrawnNode& node) {
  return node.detail == 2 && !node.second.empty() &&
         text_size(node.second, ui().fonts.small).x <= node.radius * 2 - px(10);
}

void paint_names(ImDrawList& list, const DrawnNode& node) {
  const Theme& t = theme();
  const Fonts& f = ui().fonts;
  const Color ink = node.look == DrawnNode::Appearance::down ? t.muted : t.text;
  if (node.detail == 0) {
    if (node.look == DrawnNode::Appearance::ordinary && !node.selected && !node.picked) return;
    TextSpace::caption(list, {node.at.x, node.at.y - node.radius - px(15)}, node.name, t.text,
                       f.small, 0.5f);
    return;
  }
  const bool two = node.detail == 2 && (second_line_fits(node) ||
                                        node.look == DrawnNode::Appearance::down || node.paused);
  ImFont* const font = node.detail == 2 ? f.strong : f.small;
  const float tall = text_size("M", font).y;
  float y = node.at.y - tall / 2 - (two ? px(7.5f) : 0);
  if (node.node == core::kNobody) y = node.at.y - tall / 2;
  // If the name does not fit in the circle, it goes beside it or, when crowded, above it.
  const bool outside = !node.box && text_size(node.name, font).x > node.radius * 2 - px(3);
  if (outside && node.beside && node.detail == 1) {
    const float side = node.outer_left ? -1.0f : 1.0f;
    return draw_text(list, {node.at.x + side * (node.radius + px(5)), node.at.y - tall / 2},
                     node.name, ink, font, node.outer_left ? 1.0f : 0.0f);
  }
  // On a tight ring a neighbor is directly above, so show only the number.
  if (const auto digits = node.name.find_first_of("0123456789");
      outside && node.is_crowded && node.detail == 1 && digits != std::string::npos)
    return draw_text(list, {node.at.x, y}, node.name.substr(digits), ink, font, 0.5f);
  if (outside) y = node.at.y - node.radius - tall - px(3);
  draw_text(list, {node.at.x, y}, node.name, ink, font, 0.5f);
  const Point low{node.at.x, node.at.y + px(9)};
  if (!two) return;
  if (node.look == DrawnNode::Appearance::down)
    draw_icon(list, Icon::cross, to_imvec(low), px(11), t.bad);
  else if (node.paused) draw_icon(list, Icon::pause, to_imvec(low), px(11), t.warn);
  else draw_text(list, {low.x, low.y - px(9)}, node.second, t.muted, f.small, 0.5f);
}

void paint_log_squares(ImDrawList& list, const DrawnNode& node, Point at) {
  for (const LogEntryState square : node.squares) {
    paint_square(list, at, square);
    at.x += px(11.5f);
  }
}

// Splits "commit 862 · applied 862" into two lines if it does not fit on one.
std::vector<std::string> lines_that_fit(const std::string& text, float room, ImFont* font) {
  constexpr std::string_view kBetween = " \u00b7 ";
  const std::size_t at = text_size(text, font).x > room ? text.find(kBetween) : std::string::npos;
  if (at == std::string::npos) return {ellipsize_to_width(text, room, font)};
  return {ellipsize_to_width(text.substr(0, at), room, font),
          ellipsize_to_width(text.substr(at + kBetween.size()), room, font)};
}

// Paints its logs with readers, and its windows. Returns their height.
float paint_logs_and_time_windows(ImDrawList& list, const DrawnNode& node, Point at, float room) {
  const float width = std::clamp(room, px(40), px(96)),
              left = node.outer_left ? at.x - width : at.x;
  float tall = 0;
  for (const core::LogOverview& strip : node.strips) {
    if (strip.cursors.empty() || tall > px(36)) continue;
    paint_log_with_readers(list, strip, {left, at.y + tall + px(2)}, {width, px(6)});
    add_test_probe("strip:" + node.name, {left, at.y + tall}, {left + width, at.y + tall + px(10)});
    tall += px(11);
  }
  if (!node.windows || node.windows->newest.empty()) return tall;
  paint_time_windows(list, *node.windows, {left, at.y + tall}, {width, px(22)});
  add_test_probe("windows:" + node.name, {left, at.y + tall}, {left + width, at.y + tall + px(22)});
  return tall + px(28);
}

// Paints a circle's outer side: squares or labels, and its last log line.
void paint_side_labels(ImDrawList& list, const DrawnNode& node, float room) {
  const Theme& t = theme();
  const Fonts& f = ui().fonts;
  const float x = side_labels_origin(node).x, align = node.outer_left ? 1.0f : 0.0f;
  float y = side_labels_origin(node).y;
  if (!node.squares.empty()) {
    const float width = px(11.5f) * static_cast<float>(node.squares.size());
    const Point at{node.outer_left ? x - width : x, y};
    paint_log_squares(list, node, at);
    add_test_probe("log:" + node.name, to_imvec(at), {at.x + width, at.y + px(9)});
    y += px(14);
    if (!node.words.empty()) {
      TextSpace::caption(list, {x, y}, ellipsize_to_width(node.words, room, f.small_mono), t.warn,
                         f.small_mono, align);
      y += px(15);
    }
  }
  if (!node.keys.empty()) {
    paint_key_tiles(list, node, {node.outer_left ? x - key_tiles_width(node, room) : x, y}, room);
    y += px(kKeyTall + 5);
  }
  if (node.clock) {
    paint_clock_skew(list, node, {node.outer_left ? x - px(kClockWide) : x, y});
    y += px(18);
  }
  for (const DrawnBadge& badge : node.badges) {
    paint_badge(list, node, badge, {node.outer_left ? x - badge_width(badge, room) : x, y}, room);
    y += px(kBadgeTall);
  }
  y += paint_logs_and_time_windows(list, node, {x, y}, room);
  if (node.squares.empty() && !node.words.empty()) {
    if (node.node == core::kNobody)
      TextSpace::caption(list, {node.at.x, node.at.y + node.radius + px(14)}, node.words, t.muted,
                         f.small, 0.5f);
    else if (room >= px(50))
      for (const auto& line : lines_that_fit(node.words, room, f.small_mono)) {
        TextSpace::caption(list, {x, y}, line, t.muted, f.small_mono, align);
        y += px(15);
      }
  }
  if (node.said.empty() || node.said_strength <= 0) return;
  if (room < px(40) || y > list.GetClipRectMax().y - px(42)) return;  // The stage's hint is there.
  const std::string caption = ellipsize_to_width(node.said, room, f.small);
  TextSpace::caption(list, {x, y}, caption,
                     faded(node.said_bad ? t.warn : t.muted, std::max(0.35f, node.said_strength)),
                     f.small, align);
  add_test_probe("said:" + node.name + ":" + node.said, {node.outer_left ? x - room : x, y},
                 {node.outer_left ? x : x + room, y + px(14)});
}

void paint_box(ImDrawList& list, const DrawnNode& node, bool hovered) {
  const Theme& t = theme();
  const Fonts& f = ui().fonts;
  const ImVec2 least = to_imvec(node.at - node.half), greatest = to_imvec(node.at + node.half);
  if (node.selected || node.picked)
    list.AddRectFilled({least.x - px(4), least.y - px(4)}, {greatest.x + px(4), greatest.y + px(4)},
                       faded(t.accent, 0.3f), px(11));
  const bool wrong = !node.trouble.empty(),
             ordinary = node.look == DrawnNode::Appearance::ordinary && !node.paused && !wrong;
  list.AddRectFilled(least, greatest, hovered ? t.hovered : t.ground, px(8));
  if (wrong) list.AddRectFilled(least, greatest, faded(problem_color(node), 0.14f), px(8));
  const Color edge = wrong         ? problem_color(node)
                     : node.paused ? t.warn
                     : ordinary    ? faded(t.strong_line, 0.5f)
                                   : appearance_color(node.look);
  list.AddRect(least, greatest, edge, px(8), 0, px(ordinary ? 1.1f : 2.0f));
  const float width = node.half.x * 2 - px(22);
  const bool one_line = node.half.y < px(20);
  std::string second = one_line                                   ? ""
                       : node.look == DrawnNode::Appearance::down ? "\u2717 down"
                       : node.paused                              ? "paused"
                       : wrong                                    ? node.trouble
                                                                  : node.second;
  const float x = least.x + px(12), middle = node.at.y,
              y_name = middle - (second.empty() ? px(8) : px(17));
  const std::string name = ellipsize_to_width(node.name, width, f.strong);
  draw_text(list, {x, y_name}, name, t.text, f.strong);
  if (text_size(name, f.strong).x + px(8) + text_size(node.kin, f.small).x <= width)
    draw_text(list, {greatest.x - px(10), y_name + small_text_baseline_offset()}, node.kin, t.faint,
              f.small, 1);
  if (!second.empty())
    draw_text(list, {x, middle + px(1)}, ellipsize_to_width(second, width, f.small),
              ordinary ? t.muted
              : wrong  ? problem_color(node)
                       : t.warn,
              f.small);
  if (wrong) add_test_probe("trouble:" + node.name + ":" + node.trouble, least, greatest);
  const float y = greatest.y + px(5);
  if (!node.said.empty() && node.said_strength > 0)
    TextSpace::caption(list, {x, y}, ellipsize_to_width(node.said, px(190), f.small),
                       faded(node.said_bad ? t.warn : t.muted, std::max(0.35f, node.said_strength)),
                       f.small);
}

// Tags on the node's right edge, from its upper corner downwards. Each version has its color.
void paint_versions(ImDrawList& list, const DrawnNode& node, Point corner) {
  std::map<std::uint32_t, std::size_t> counts;
  for (const std::uint32_t version : node.versions) ++counts[version];
  for (const auto& [version, count] : counts) {
    std::string text = 'v' + std::to_string(version);
    if (counts.size() > 1) text += " \u00d7" + std::to_string(count);
    const ImVec2 size = text_size(text, ui().fonts.small);
    const ImVec2 least{corner.x - px(3), corner.y + px(2)};
    const ImVec2 greatest{least.x + size.x + px(12), least.y + size.y};
    list.AddRectFilled(least, greatest, theme().series[(version - 1) % theme().series.size()],
                       px(4));
    draw_text(list, {least.x + px(6), least.y}, text, theme().ground, ui().fonts.small);
    add_test_probe("version:" + node.name + ":" + text, least, greatest);
    TextSpace::take(least, greatest);
    corner.y = greatest.y;
  }
}

}  // namespace

void paint_circle(ImDrawList& list, const DrawnNode& node, bool hovered) {
  const Theme& t = theme();
  const bool wrong = !node.trouble.empty() && node.look != DrawnNode::Appearance::down;
  const Color ink = wrong ? problem_color(node) : appearance_color(node.look);
  const bool strong = wrong || node.look != DrawnNode::Appearance::ordinary;
  if (node.selected || node.picked)
    list.AddCircleFilled(to_imvec(node.at), node.radius + px(7), faded(t.accent, 0.3f));
  list.AddCircleFilled(to_imvec(node.at), node.radius,
                       node.look == DrawnNode::Appearance::down ? t.sunken
                       : hovered                                ? t.hovered
                                                                : t.ground);
  // A problem fills the whole shape, so it is visible from across the room.
  if (wrong || node.has_fault)
    list.AddCircleFilled(to_imvec(node.at), node.radius,
                         faded(wrong ? problem_color(node) : t.warn, 0.2f));
  if (node.look == DrawnNode::Appearance::down || node.look == DrawnNode::Appearance::busy ||
      node.paused)
    paint_dashed_circle(list, node.at, node.radius, node.paused ? t.warn : ink, px(2.2f));
  else list.AddCircle(to_imvec(node.at), node.radius, ink, 0, px(strong ? 2.6f : 1.6f));
  // A leader has a second, inner outline, so it is recognizable without color or text.
  if (node.look == DrawnNode::Appearance::lead || node.look == DrawnNode::Appearance::stale) {
    // It stops short of the second line of text, if that reaches it.
    const bool tight = second_line_fits(node) &&
                       text_size(node.second, ui().fonts.small).x > node.radius * 2 - px(22);
    const float gap = tight ? 1.5f : 0, down = std::numbers::pi_v<float> / 2;
    list.PathArcTo(to_imvec(node.at), node.radius - px(4), down + gap,
                   down + 2 * std::numbers::pi_v<float> - gap, 40);
    list.PathStroke(faded(ink, 0.45f), 0, px(1));
  }
  if (node.node == core::kNobody)
    for (const float more : {4.0f, 8.0f})
      list.AddCircle(to_imvec(node.at), node.radius + px(more), faded(t.strong_line, 2.2f / more),
                     0, px(1));
}

bool paint_small_insides(ImDrawList& list, const DrawnNode& node, Point top) {
  const float room = px(56);
  const float half = std::max({room, key_tiles_width(node, px(100)),
                               node.badges.empty() ? 0 : badge_width(node.badges[0], px(90))}) /
                     2;
  if (!TextSpace::is_free({top.x - half, top.y}, {top.x + half, top.y + px(kKeyTall)}))
    return false;
  if (node.keys.size() == 1)
    paint_key_tiles(list, node, {top.x - key_tiles_width(node, px(100)) / 2, top.y}, px(100));
  else if (!node.badges.empty() && node.keys.empty())
    paint_badge(list, node, node.badges[0],
                {top.x - badge_width(node.badges[0], px(90)) / 2, top.y}, px(90));
  else if (node.clock) paint_clock_skew(list, node, {top.x - px(kClockWide / 2), top.y});
  else
    return paint_logs_and_time_windows(
               list, node, {top.x + (node.outer_left ? room : -room) / 2, top.y}, room) > 0;
  return true;
}

void paint_square(ImDrawList& list, Point at, LogEntryState square) {
  const Theme& t = theme();
  const ImVec2 least = to_imvec(at), greatest{at.x + px(9), at.y + px(9)};
  if (square == LogEntryState::committed)
    list.AddRectFilled(least, greatest, faded(t.accent, 0.85f), px(2));
  if (square == LogEntryState::outdated) list.AddRectFilled(least, greatest, t.warn, px(2));
  if (square == LogEntryState::appended)
    list.AddRectFilled(least, greatest, faded(t.accent, 0.22f), px(2));
  if (square != LogEntryState::committed && square != LogEntryState::outdated)
    list.AddRect(least, greatest,
                 square == LogEntryState::appended ? t.accent : faded(t.strong_line, 0.55f), px(2));
}

// After all nodes, because these labels give way to names and titles.
void paint_node_labels(ImDrawList& list, const DrawnNode& node, const Box& title, float room) {
  if (node.box || node.shape != SiteShape::free) return;
  if (node.detail == 2 && node.sides) paint_side_labels(list, node, room);
  // A small circle has room for one element below it.
  const float below = std::max(node.at.y + node.radius + px(6), title.greatest.y + px(2));
  if (node.detail < 2 && node.beside) paint_small_insides(list, node, {node.at.x, below});
}

void paint_node(ImDrawList& list, const DrawnNode& node, bool hovered, const Box& title) {
  const Point reach = node.box ? node.half : Point{node.radius, node.radius};
  if (ui().probes != nullptr)
    add_test_probe((node.node == core::kNobody ? "group:" : "node:") + node.name,
                   to_imvec(node.at - reach), to_imvec(node.at + reach));
  const bool is_framed = node.shape != SiteShape::free;
  if (node.box && !is_framed) TextSpace::take(to_imvec(node.at - reach), to_imvec(node.at + reach));
  if (is_framed && !node.trouble.empty())
    add_test_probe("trouble:" + node.name + ":" + node.trouble, to_imvec(node.at),
                   to_imvec(node.at));
  if (is_framed) paint_framed_node(list, node, hovered);
  else if (node.box) paint_box(list, node, hovered);
  else paint_circle(list, node, hovered);
  paint_versions(list, node, node.at + Point{reach.x, -reach.y});
  if (node.box || is_framed) return;
  if (node.detail == 2) paint_timer_rings(list, node);
  paint_names(list, node);
  if (title.width() <= 0) return;
  // A background keeps it readable over flows and cuts.
  list.AddRectFilled(to_imvec(title.least - Point{px(3), px(1)}),
                     to_imvec(title.greatest + Point{px(3), px(1)}), faded(theme().sunken, 0.92f),
                     px(4));
  const bool wrong = !node.trouble.empty();
  if (wrong)
    add_test_probe("trouble:" + node.name + ":" + node.trouble, to_imvec(title.least),
                   to_imvec(title.greatest));
  draw_text(list, to_imvec(title.least), node_headline(node),
            wrong                                          ? problem_color(node)
            : node.look == DrawnNode::Appearance::ordinary ? theme().warn
                                                           : appearance_color(node.look),
            wrong ? ui().fonts.strong : ui().fonts.small);
}

}  // namespace window
