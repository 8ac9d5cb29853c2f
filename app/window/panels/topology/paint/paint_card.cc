// Paints nodes that serve requests and the traffic between them: cards, lines whose width shows the
// traffic, and their breakers. Problems must be visible from across the room.
#include <cmath>

#include "app/window/panels/topology/badges.h"
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/widgets/text_space.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

// With a small window or a large font, a card fits only its name and two lines.
bool is_compact_card(const DrawnNode& node) { return node.half.y < px(36); }
float card_padding(const DrawnNode& node) { return px(is_compact_card(node) ? 6 : 10); }

// Adds lines to a card while there is room.
class CardWriter {
 public:
  CardWriter(ImDrawList& list, const DrawnNode& node)
      : list_(list),
        left_(node.at.x - node.half.x + card_padding(node)),
        right_(node.at.x + node.half.x - card_padding(node)),
        tall_(is_compact_card(node) ? px(13) : px(14)),
        y_(node.at.y - node.half.y + px(is_compact_card(node) ? 18 : 24)),
        bottom_(node.at.y + node.half.y - px(is_compact_card(node) ? 1 : 4)) {}

  float width() const { return right_ - left_; }
  bool has_room(int lines = 1) const {
    return y_ + tall_ * static_cast<float>(lines) <= bottom_ + px(1);
  }

  void add_text(std::string_view text, Color color, ImFont* font) {
    draw_text(list_, {left_, y_}, ellipsize_to_width(std::string(text), width(), font), color,
              font);
    y_ += tall_;
  }
  // A square per worker, or a bar if there are too many.
  void add_workers(const core::WorkerStats& workers) {
    const bool full = workers.busy >= workers.count, late = workers.queued > workers.count;
    const Color ink = full && late ? theme().bad : full ? theme().warn : theme().accent;
    const auto fit = static_cast<std::uint32_t>(width() / px(kSquare + 3));
    if (workers.count > fit)
      return add_bar("busy", fraction_of(workers.busy, workers.count), std::to_string(workers.busy),
                     full && late);
    for (std::uint32_t i = 0; i < workers.count; ++i) {
      const ImVec2 least{left_ + px(kSquare + 3) * static_cast<float>(i), y_ + px(2)},
          greatest{least.x + px(kSquare), least.y + px(kSquare)};
      if (i < workers.busy) list_.AddRectFilled(least, greatest, ink, px(2));
      else list_.AddRect(least, greatest, faded(theme().strong_line, 0.7f), px(2));
    }
    y_ += tall_;
  }
  void add_bar(std::string_view label, float part, std::string_view text, bool bad) {
    ImFont* const small = ui().fonts.small;
    ImFont* const mono = ui().fonts.small_mono;
    const float name = text_size(label, small).x + px(7), number = text_size(text, mono).x + px(7);
    draw_text(list_, {left_, y_}, ellipsize_to_width(label, width() - number + px(5), small),
              theme().muted, small);
    draw_text(list_, {right_ - number + px(7), y_}, text, bad ? theme().bad : theme().text, mono);
    const float from = left_ + name, to = right_ - number;
    if (to - from > px(10)) {
      const float top = y_ + px(4), low = y_ + px(10);
      list_.AddRectFilled({from, top}, {to, low}, faded(theme().strong_line, 0.3f), px(2));
      if (part > 0)
        list_.AddRectFilled({from, top},
                            {from + std::max(px(2), (to - from) * std::min(part, 1.0f)), low},
                            bad ? theme().bad : theme().accent, px(2));
    }
    y_ += tall_;
  }
  void add_keys(const DrawnNode& node) {
    paint_key_tiles(list_, node, {left_, y_ + px(3)}, width());
    y_ += px(kKeyTall + 2);
  }
  void add_badge(const DrawnNode& node, const DrawnBadge& badge) {
    paint_badge(list_, node, badge, {left_, y_}, width());
    y_ += tall_;
  }
  static float fraction_of(std::uint32_t some, std::uint32_t total) {
    return total == 0 ? 0 : static_cast<float>(some) / static_cast<float>(total);
  }

 private:
  static constexpr float kSquare = 8;
  ImDrawList& list_;
  float left_, right_, tall_, y_, bottom_;
};

// Splits the text into two lines if it does not fit on one.
std::vector<std::string> split_in_two_lines(const std::string& text, float width, ImFont* font) {
  if (text.empty()) return {};
  if (text_size(text, font).x <= width) return {text};
  std::size_t cut = text.rfind(' ');
  while (cut != std::string::npos && cut > 0 && text_size(text.substr(0, cut), font).x > width)
    cut = text.rfind(' ', cut - 1);
  if (cut == std::string::npos || cut == 0) return {text};
  return {text.substr(0, cut), text.substr(cut + 1)};
}

Color border_color(const DrawnNode& node) {
  const Theme& t = theme();
  if (node.look == DrawnNode::Appearance::down) return t.bad;
  if (!node.trouble.empty()) return problem_color(node);
  if (node.paused || node.look == DrawnNode::Appearance::stale) return t.warn;
  return node.look == DrawnNode::Appearance::lead ? t.accent : faded(t.strong_line, 0.55f);
}

void paint_frame(ImDrawList& list, const DrawnNode& node, bool hovered) {
  const Theme& t = theme();
  const ImVec2 least = to_imvec(node.at - node.half), greatest = to_imvec(node.at + node.half);
  const float round = px(8);
  if (node.selected || node.picked)
    list.AddRectFilled({least.x - px(4), least.y - px(4)}, {greatest.x + px(4), greatest.y + px(4)},
                       faded(t.accent, 0.3f), px(11));
  const bool down = node.look == DrawnNode::Appearance::down, wrong = !node.trouble.empty();
  list.AddRectFilled(least, greatest, hovered ? t.hovered : down ? t.sunken : t.ground, round);
  if (wrong && !down) list.AddRectFilled(least, greatest, faded(problem_color(node), 0.14f), round);
  if (!down)
    return list.AddRect(least, greatest, border_color(node), round, 0,
                        px(wrong || node.look != DrawnNode::Appearance::ordinary ? 2.0f : 1.1f));
  const Point corners[] = {to_point(least),
                           {greatest.x, least.y},
                           to_point(greatest),
                           {least.x, greatest.y},
                           to_point(least)};
  for (int i = 0; i < 4; ++i) paint_dashed(list, corners[i], corners[i + 1], t.bad, px(2), 5);
}

// A problem gets space before anything else.
void paint_content(CardWriter& lines, const DrawnNode& node) {
  const Theme& t = theme();
  const Fonts& f = ui().fonts;
  const auto trouble = split_in_two_lines(node.trouble, lines.width(), f.small);
  const int wrong = static_cast<int>(trouble.size());
  if (!node.second.empty() && !node.workers && lines.has_room(1 + wrong)) {
    const bool fits = text_size(node.second, f.small).x <= lines.width();
    lines.add_text(fits ? node.second : node.second.substr(0, node.second.find(" \u00b7 ")),
                   t.muted, f.small);
  }
  if (node.workers && lines.has_room(1 + wrong)) lines.add_workers(*node.workers);
  if (node.workers && node.workers->room > 0 && lines.has_room(1 + wrong))
    lines.add_bar("queue", CardWriter::fraction_of(node.workers->queued, node.workers->room),
                  std::to_string(node.workers->queued),
                  node.workers->queued * 2 > node.workers->room);
  for (const auto& bar : node.bars)
    if (lines.has_room(1 + wrong)) lines.add_bar(bar.label, bar.part, bar.words, bar.bad);
  for (const auto& problem : trouble)
    if (lines.has_room()) lines.add_text(problem, problem_color(node), f.small);
  if (!node.words.empty() && lines.has_room()) lines.add_text(node.words, t.muted, f.small);
  if (!node.keys.empty() && lines.has_room(2)) lines.add_keys(node);
  for (const DrawnBadge& badge : node.badges)
    if (lines.has_room()) lines.add_badge(node, badge);
}

}  // namespace

Color color_of_retries() { return theme().series[3]; }

void paint_card(ImDrawList& list, const DrawnNode& node, bool hovered) {
  const Theme& t = theme();
  const Fonts& f = ui().fonts;
  paint_frame(list, node, hovered);
  const bool down = node.look == DrawnNode::Appearance::down;
  const float side = card_padding(node), left = node.at.x - node.half.x + side,
              width = (node.half.x - side) * 2, top = node.at.y - node.half.y;
  if (node.half.y < px(16))  // When zoomed out, only the name is shown.
    return draw_text(list, {node.at.x, node.at.y - px(7)},
                     ellipsize_to_width(node.name, width + px(14), f.small), t.text, f.small, 0.5f);
  const std::string name = ellipsize_to_width(node.name, width, f.strong);
  const float y_name = top + px(is_compact_card(node) ? 3 : 7);
  draw_text(list, {left, y_name}, name, down ? t.muted : t.text, f.strong);
  CardWriter lines(list, node);
  const std::string state = down ? "down" : !node.title.empty() ? node.title : node.kin;
  // The group name can be omitted for lack of space, but the node's state cannot.
  if (text_size(state, f.small).x <= width - text_size(name, f.strong).x - px(8))
    draw_text(list, {left + width, y_name + small_text_baseline_offset()}, state,
              state == node.kin ? t.faint : border_color(node), f.small, 1);
  else if (state != node.kin && lines.has_room())
    lines.add_text(state, border_color(node), f.small);
  paint_content(lines, node);
  if (!node.trouble.empty())
    add_test_probe("trouble:" + node.name + ":" + node.trouble, to_imvec(node.at),
                   to_imvec(node.at));
}

// Three parallel strands: successes, retries and failures.
static void paint_strands(ImDrawList& list, const DrawnFlow& flow, Point a, Point b, double phase,
                          bool hovered) {
  const Theme& t = theme();
  const double total_rate = std::max(flow.rate, 1e-9);
  const auto strand = [&](double part) {
    return part <= 0 ? 0 : std::max(px(1.6f), flow.width * static_cast<float>(part / total_rate));
  };
  const float well = strand(flow.rate - flow.again - flow.lost), again = strand(flow.again),
              failed = strand(flow.lost);
  const Point side = right_normal(a, b);
  float at = -(well + again + failed + px(2)) / 2;
  const auto next = [&](float width) {
    const Point off = side * (at + width / 2);
    at += width + px(1);
    return off;
  };
  if (hovered)
    list.AddLine(to_imvec(a), to_imvec(b), faded(t.accent, 0.2f), well + again + failed + px(8));
  if (again > 0) {
    const Point off = next(again),
                way = normalized(b - a) * px(7) * static_cast<float>(std::fmod(phase * 2, 1.0));
    paint_dashed(list, a + off + way, b + off, color_of_retries(), std::min(again, px(4)), 3);
  }
  if (well > 0) {
    const Point off = next(well);
    list.AddLine(to_imvec(a + off), to_imvec(b + off), faded(t.accent, 0.75f), well);
  }
  if (failed > 0) {
    const Point off = next(failed);
    list.AddLine(to_imvec(a + off), to_imvec(b + off), t.bad, failed);
  }
}

void paint_request_flow(ImDrawList& list, const DrawnFlow& flow, double phase, bool hovered) {
  flow.for_each_leg([&](Point a, Point b) { paint_strands(list, flow, a, b, phase, hovered); });
}

// Retries and failures are strands on the outer side of the line, as wide as their share of it.
float paint_retry_and_failure_shares(ImDrawList& list, const DrawnFlow& flow, float strength) {
  if (flow.rate <= 0 || flow.again + flow.failed <= 0) return flow.width;
  const float rest =
      std::max(px(1), flow.width * static_cast<float>(1 - (flow.again + flow.failed) / flow.rate));
  const Point side = right_normal(flow.a, flow.b);
  float at = rest / 2 + px(1);
  for (const bool again : {true, false}) {
    const double rate = again ? flow.again : flow.failed;
    if (rate <= 0) continue;
    const float width =
        std::max(px(1.6f), flow.width * static_cast<float>(std::min(1.0, rate / flow.rate)));
    const Point a = flow.a + side * (at + width / 2), b = flow.b + side * (at + width / 2);
    if (again) paint_dashed(list, a, b, faded(color_of_retries(), strength), width, 3);
    else list.AddLine(to_imvec(a), to_imvec(b), faded(theme().bad, strength), width);
    if (ui().probes != nullptr)
      add_test_probe((again ? "retries:" : "failures:") + std::to_string(flow.from) + ">" +
                         std::to_string(flow.to),
                     to_imvec(a), to_imvec(a));
    at += width + px(1);
  }
  return rest;
}

void paint_hop(ImDrawList& list, const DrawnRequestHop& hop) {
  const Point way = hop.last_direction(), base = hop.b - way * px(12),
              side = right_normal({}, way) * px(6);
  Route{hop.a, base, hop.corners}.for_each_leg([&](Point a, Point b) {
    list.AddLine(to_imvec(a), to_imvec(b), faded(theme().accent, 0.22f), px(16));
    list.AddLine(to_imvec(a), to_imvec(b), theme().accent, px(2));
  });
  list.AddTriangleFilled(to_imvec(hop.b), to_imvec(base + side), to_imvec(base - side),
                         theme().accent);
  add_test_probe("way:" + std::to_string(hop.from) + ">" + std::to_string(hop.to), to_imvec(base),
                 to_imvec(base));
}

void paint_request_flow_legend(ImDrawList& list, ImVec2 right) {
  ImFont* const font = ui().fonts.small;
  const auto entry = [&](std::string_view text, const auto& sample) {
    const float length = px(24), width = text_size(text, font).x;
    const Point end{right.x, right.y + px(7)}, begin{right.x - length, end.y};
    sample(begin, end);
    draw_text(list, {begin.x - px(6) - width, right.y}, text, theme().muted, font);
    add_test_probe("legend:" + std::string(text), {begin.x - px(6) - width, right.y},
                   {right.x, right.y + px(14)});
    right.x = begin.x - px(22) - width;
  };
  entry("retries",
        [&](Point a, Point b) { paint_dashed(list, a, b, color_of_retries(), px(4), 3); });
  entry("failed",
        [&](Point a, Point b) { list.AddLine(to_imvec(a), to_imvec(b), theme().bad, px(4)); });
  entry("requests", [&](Point a, Point b) {
    list.AddLine(to_imvec(a), to_imvec(b), faded(theme().accent, 0.75f), px(4));
  });
}

void paint_breaker(ImDrawList& list, const DrawnBreaker& drawn_breaker) {
  const Color ink =
      drawn_breaker.state == core::BreakerViewState::open ? theme().warn : theme().series[4];
  const Point half{px(17), px(9)}, left = drawn_breaker.at - Point{px(8), px(-2)},
                                   right = drawn_breaker.at + Point{px(8), px(2)};
  list.AddRectFilled(to_imvec(drawn_breaker.at - half), to_imvec(drawn_breaker.at + half),
                     theme().sunken, px(6));
  list.AddRect(to_imvec(drawn_breaker.at - half), to_imvec(drawn_breaker.at + half), ink, px(6), 0,
               px(1.5f));
  list.AddCircleFilled(to_imvec(left), px(2.2f), ink, 10);
  list.AddCircleFilled(to_imvec(right), px(2.2f), ink, 10);
  const Point tip = left + Point{px(11), px(-7)};
  if (drawn_breaker.state == core::BreakerViewState::open)
    list.AddLine(to_imvec(left), to_imvec(tip), ink, px(1.8f));
  else paint_dashed(list, left, left + Point{px(13), px(-4)}, ink, px(1.8f), 2.5f);
  add_test_probe(
      "breaker:" + std::to_string(drawn_breaker.from) + ">" + std::to_string(drawn_breaker.to),
      to_imvec(drawn_breaker.at - half), to_imvec(drawn_breaker.at + half));
}

}  // namespace window
