// Paints the frames and lines of a system, and what stands inside the frames.
#include "app/window/panels/topology/badges.h"
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/widgets/painter.h"
#include "app/window/widgets/text_space.h"
#include "app/window/widgets/widgets.h"
#include "labs/output/diagram/nesting.h"

namespace window {
namespace {

Color health_color(Health health, Color normal) {
  return diagram::color_of(health, normal, theme());
}

void paint_utilization(ImDrawList& list, const Box& bar, float utilization, Health health) {
  if (bar.width() < px(16)) return;
  list.AddRectFilled(to_imvec(bar.least), to_imvec(bar.greatest), faded(theme().strong_line, 0.3f),
                     px(3));
  const float end = bar.least.x + std::max(px(3), bar.width() * std::min(utilization, 1.0f));
  list.AddRectFilled(to_imvec(bar.least), {end, bar.greatest.y},
                     health_color(health, theme().accent), px(3));
}

// A high tile has a line for its state, and a low one shows a problem in place of its rate.
void paint_shard(ImDrawList& list, const DrawnShard& shard, bool is_hovered) {
  const Box& box = shard.box;
  ImFont* const font = ui().fonts.small;
  list.AddRectFilled(to_imvec(box.least), to_imvec(box.greatest), theme().sunken, px(6));
  list.AddRect(to_imvec(box.least), to_imvec(box.greatest),
               health_color(shard.health, faded(theme().strong_line, is_hovered ? 1 : 0.45f)),
               px(6));
  const bool is_high = box.height() >= px(40), is_highest = box.height() >= px(56);
  TextSpace::take(to_imvec(box.least), {box.greatest.x, box.greatest.y - px(is_highest ? 24 : 0)});
  if (box.height() < px(18) || box.width() < px(120)) return;
  const float left = box.least.x + px(8), right = box.greatest.x - px(8);
  const float top = is_high ? box.least.y + px(5) : box.center().y - font->FontSize / 2;
  const bool shows_problem = !is_high && (shard.health != Health::normal || shard.rate.empty());
  const Color state_color = health_color(shard.health, theme().muted);
  draw_text(list, {left, top}, shard.name, theme().text, font);
  const float room = right - left - text_size(shard.name, font).x - px(6);
  std::string figures = shows_problem ? shard.state : shard.rate;
  // A problem has taken the line that explains the bar.
  if (const std::string both = shard.load + " \u00b7 " + shard.rate;
      is_high && shard.utilization && !shard.rate.empty() && shard.load != shard.state &&
      text_size(both, font).x <= room)
    figures = both;
  draw_text(list, {right, top}, ellipsize_to_width(figures, room, font),
            shows_problem ? state_color : theme().text, font, 1);
  if (!is_high) return;
  const float low = box.greatest.y - px(20), state_width = text_size(shard.state, font).x;
  draw_text(list, {is_highest ? left : right - state_width, low}, shard.state, state_color, font);
  const float y = is_highest ? top + px(20) : low + px(4);
  if (shard.utilization)
    paint_utilization(list,
                      {{left, y}, {is_highest ? right : right - state_width - px(6), y + px(7)}},
                      *shard.utilization, shard.health);
}

void paint_row(ImDrawList& list, const DrawnNode& node, bool is_hovered) {
  const Box row = shape_of(node);
  ImFont* const font = ui().fonts.small;
  if (node.selected || node.picked || is_hovered)
    list.AddRectFilled(to_imvec(row.least), to_imvec(row.greatest), theme().raised, px(5));
  if (node.selected || node.picked)
    list.AddRect(to_imvec(row.least), to_imvec(row.greatest), theme().accent, px(5));
  if (row.height() < font->FontSize) return;
  const float left = row.least.x + px(6), right = row.greatest.x - px(6);
  const float y = node.at.y - font->FontSize / 2;
  const std::string name = ellipsize_to_width(node.name, right - left, font);
  draw_text(list, {left, y}, name, health_color(node.label_health, theme().text), font);
  // The bars of a frame begin below each other, although digits differ in width.
  std::string widest = name;
  std::ranges::replace_if(
      widest, [](char c) { return c >= '0' && c <= '9'; }, '0');
  const float start = left + text_size(widest, font).x + px(10);
  if (right - start < px(30)) return;
  const std::string label = ellipsize_to_width(node.label, right - start, font);
  draw_text(list, {right, y}, label, health_color(node.label_health, theme().muted), font, 1);
  const float end = right - std::max(px(40), text_size(label, font).x + px(8));
  TextSpace::take(to_imvec(row.least), to_imvec(row.greatest));
  if (node.utilization)
    paint_utilization(list, {{start, node.at.y - px(4)}, {end, node.at.y + px(4)}},
                      *node.utilization, node.label_health);
}

void paint_companion(ImDrawList& list, const DrawnNode& node, bool is_hovered) {
  ImFont* const font = ui().fonts.small;
  const Color quiet = faded(theme().strong_line, is_hovered ? 1 : 0.45f);
  paint_pill(list, shape_of(node), theme().sunken,
             health_color(node.label_health, node.selected ? theme().accent : quiet));
  if (text_size(node.label, font).x <= 2 * node.half.x)
    draw_text(list, {node.at.x, node.at.y - font->FontSize / 2}, node.label,
              health_color(node.label_health, theme().muted), font, 0.5f);
}

// Within its frame, `orders-2` is just 2.
std::string short_name(const DrawnNode& node) {
  if (text_size(node.name, ui().fonts.strong).x <= 2 * node.radius - px(8)) return node.name;
  return node.name.substr(node.name.find_last_not_of("0123456789") + 1);
}

void paint_framed_circle(ImDrawList& list, const DrawnNode& node, bool is_hovered) {
  const Fonts& fonts = ui().fonts;
  paint_circle(list, node, is_hovered);
  if (const std::string name = short_name(node); text_size(name, fonts.strong).x < 2 * node.radius)
    draw_text(list, {node.at.x, node.at.y - fonts.strong->FontSize / 2}, name, theme().text,
              fonts.strong, 0.5f);
  if (node.zone != core::Zone::any)
    TextSpace::caption(list, to_imvec(node.at + Point{-node.radius - px(3), -node.radius}),
                       core::name_of(node.zone), theme().faint, fonts.small, 1);
  const Box& room = node.label_room;
  if (room.height() < px(14)) return;
  if (node.is_label_dull && paint_small_insides(list, node, {room.center().x, room.least.y}))
    return;
  const bool is_beside = room.least.x > node.at.x;
  const Color normal = node.look == DrawnNode::Appearance::lead ? theme().accent : theme().muted;
  draw_text(list, {is_beside ? room.least.x : room.center().x, room.least.y},
            ellipsize_to_width(node.label, room.width() + px(2), fonts.small),
            health_color(node.label_health, normal), fonts.small, is_beside ? 0 : 0.5f);
}

// Beside the line, as near to its `middle` as the frames and the other lines allow.
void paint_line_label(ImDrawList& list, const std::string& label, Color color,
                      const DrawnConnection& line, const Drawing& drawing, float middle = 0.5f) {
  ImFont* const font = ui().fonts.small;
  const Point half = to_point(text_size(label, font)) * 0.5f;
  const auto is_free = [&](const Box& box) {
    const DrawnFrame& caller = drawing.frames[line.caller];
    for (std::size_t i = 0; i < drawing.frames.size(); ++i)
      if (i != caller.parent && overlap(box, drawing.frames[i].box)) return false;
    bool is_crossed = false;
    for (const DrawnConnection& other : drawing.connections)
      other.for_each_leg(
          [&](Point a, Point b) { is_crossed = is_crossed || enters_box(a, b, box); });
    return !is_crossed && TextSpace::is_free(to_imvec(box.least), to_imvec(box.greatest));
  };
  for (const float shift : {0.0f, -0.15f, 0.15f, -0.3f, 0.3f}) {
    const float part = std::clamp(middle + shift, 0.1f, 0.9f);
    const Point normal = right_normal(line.at(part - 0.05f), line.at(part + 0.05f));
    const float reach =
        std::abs(normal.x) * half.x + std::abs(normal.y) * half.y + px(line.width + 3);
    for (const float side : {-1.0f, 1.0f}) {
      const Point center = line.at(part) + normal * (side * reach);
      if (!is_free({center - half, center + half})) continue;
      // A rate gives way to chips. What stands between regions is placed for good.
      if (line.has_arrow)
        return TextSpace::caption(list, to_imvec(center - half), label, color, font);
      return draw_text(list, to_imvec(center - half), label, color, font);
    }
  }
}

void paint_container(ImDrawList& list, const DrawnFrame& frame, bool is_hovered) {
  DrawListPainter painter(list);
  diagram::paint_frame(painter, frame);
  const Box handle{frame.box.least, frame.box.least + Point{px(60), px(diagram::kContainerHeader)}};
  if (frame.places.empty())
    add_test_probe("frame:" + frame.name, to_imvec(frame.box.least), to_imvec(frame.box.greatest));
  for (const PlaceFrame& place : frame.places) {
    const Box& box = place.is_region() ? handle : place.box;
    add_test_probe("frame:" + core::location_text(place.place) + ":" + place.trouble,
                   to_imvec(box.least), to_imvec(box.greatest));
    if (place.is_region() || box.height() < px(15)) continue;
    const bool is_lit = is_hovered && box.contains(to_point(ImGui::GetMousePos()));
    const Health health = place.grave ? Health::failing : Health::normal;
    list.AddRect(to_imvec(box.least), to_imvec(box.greatest),
                 health_color(health, faded(theme().strong_line, is_lit ? 1 : 0.45f)), px(4));
    draw_text(list, {box.center().x, box.center().y - ui().fonts.small->FontSize / 2 - px(1)},
              core::name_of(place.place.zone), health_color(health, theme().muted),
              ui().fonts.small, 0.5f);
  }
}

// A square for each worker, or a bar if there are too many, and then the queue.
void paint_workers(ImDrawList& list, const Box& line, const core::WorkerStats& workers) {
  const float square = px(9), step = px(12), top = line.center().y - square / 2;
  const bool is_full = workers.busy >= workers.count;
  const Health health = !is_full                         ? Health::normal
                        : workers.queued > workers.count ? Health::failing
                                                         : Health::degraded;
  draw_text(list, {line.greatest.x, line.least.y}, "queue " + std::to_string(workers.queued),
            health == Health::failing ? theme().bad : theme().muted, ui().fonts.small, 1);
  const Box room{{line.least.x, top}, {line.greatest.x - px(66), top + square}};
  TextSpace::take(to_imvec(room.least), to_imvec(room.greatest));
  const auto count = static_cast<float>(workers.count);
  if (count * step > room.width() + px(3))
    return paint_utilization(list, room, static_cast<float>(workers.busy) / count, health);
  for (std::uint32_t i = 0; i < workers.count; ++i) {
    const ImVec2 least{room.least.x + step * static_cast<float>(i), top};
    const ImVec2 greatest{least.x + square, top + square};
    if (i < workers.busy)
      list.AddRectFilled(least, greatest, health_color(health, theme().accent), px(2));
    else list.AddRect(least, greatest, faded(theme().strong_line, 0.7f), px(2));
  }
}

// On the card's last line, or above it if that is taken and there is room.
void paint_workers_of(ImDrawList& list, const DrawnFrame& frame) {
  const bool has_two_lines = frame.box.height() > px(diagram::kTallCardHeight + 16);
  if (frame.box.height() < px(diagram::kCardHeight - 1) ||
      (!has_two_lines && !frame.status.empty()))
    return;
  const float top = frame.box.greatest.y - px(has_two_lines ? 45 : 23);
  paint_workers(list,
                {{frame.box.least.x + px(diagram::kFramePadding), top},
                 {frame.box.greatest.x - px(diagram::kFramePadding), top + px(15)}},
                *frame.workers);
}

}  // namespace

void paint_frames_and_lines(ImDrawList& list, const Drawing& drawing, HitResult under) {
  DrawListPainter painter(list);
  for (std::size_t i = 0; i < drawing.frames.size() && drawing.frames[i].is_container; ++i)
    paint_container(list, drawing.frames[i], under == HitResult{HitResult::Kind::header, i});
  for (const DrawnConnection& line : drawing.connections) {
    diagram::paint_line(painter, line);
    // The chip of an open breaker takes the middle.
    if (!line.label.empty())
      paint_line_label(list, line.label, health_color(line.health, theme().muted), line, drawing,
                       line.breaker != core::BreakerViewState::closed ? 0.25f : 0.5f);
    const Point middle = line.at(0.5f);
    add_test_probe(
        "line:" + drawing.frames[line.caller].name + ">" + drawing.frames[line.callee].name,
        to_imvec(middle - Point{2, 2}), to_imvec(middle + Point{2, 2}));
  }
  for (std::size_t i = 0; i < drawing.frames.size(); ++i) {
    const DrawnFrame& frame = drawing.frames[i];
    if (frame.is_container) continue;
    diagram::paint_frame(painter, frame);
    if (frame.workers) paint_workers_of(list, frame);
    if (frame.is_open)
      add_test_probe("header:" + frame.name, to_imvec(frame.box.least),
                     to_imvec(frame.box.least + Point{px(70), px(diagram::kHeaderHeight)}));
    for (std::size_t j = 0; j < frame.shards.size(); ++j) {
      const DrawnShard& shard = frame.shards[j];
      paint_shard(list, shard, under == HitResult{HitResult::Kind::shard, i, j});
      add_test_probe("shard:" + frame.name + ":" + shard.name, to_imvec(shard.box.least),
                     to_imvec(shard.box.greatest));
    }
    if (frame.more_shards > 0)
      TextSpace::caption(list, to_imvec(frame.shards_room.greatest - Point{0, px(13)}),
                         std::to_string(frame.more_shards) + " more", theme().muted,
                         ui().fonts.small, 1);
  }
  for (const DrawnConnection& line : drawing.connections) {
    for (const diagram::Line& branch : line.branches) diagram::paint_line(painter, branch);
    // A rate takes the middle of its line only later, so the routes keep away from it.
    if (!line.carried.empty())
      paint_line_label(list, line.carried.front().first, theme().text, line, drawing,
                       line.has_arrow ? 0.8f : 0.5f);
  }
}

void paint_framed_node(ImDrawList& list, const DrawnNode& node, bool is_hovered) {
  // A large card has a free line for the logs of its only node.
  if (node.shape == SiteShape::frame && !node.strips.empty() &&
      2 * node.half.y > px(diagram::kTallCardHeight + 16))
    paint_small_insides(list, node, node.at + Point{px(44) - node.half.x, node.half.y - px(46)});
  if (node.shape == SiteShape::row) paint_row(list, node, is_hovered);
  if (node.shape == SiteShape::pill) paint_companion(list, node, is_hovered);
  if (node.shape == SiteShape::circle) paint_framed_circle(list, node, is_hovered);
}

// It explains only what is on the stage, and ends where the room does.
void paint_line_legend(ImDrawList& list, const Drawing& drawing, const Box& room) {
  DrawListPainter painter(list);
  ImFont* const font = ui().fonts.small;
  float x = room.least.x;
  const auto explain = [&](const std::string& meaning, const auto& is_like, const auto& style) {
    const float text_left = x + px(30), end = text_left + text_size(meaning, font).x;
    if (std::ranges::none_of(drawing.connections, is_like) || end > room.greatest.x) return;
    diagram::Line sample{{{x, room.center().y}, {x + px(24), room.center().y}}};
    style(sample);
    diagram::paint_line(painter, sample);
    draw_text(list, {text_left, room.least.y}, meaning, theme().muted, font);
    add_test_probe("legend:" + meaning, {x, room.least.y}, {end, room.greatest.y});
    x = end + px(16);
  };
  for (const auto& [health, meaning] : {std::pair{Health::normal, "healthy"},
                                        {Health::degraded, "degraded"},
                                        {Health::failing, "failing"}})
    explain(
        meaning, [shown = health](const diagram::Line& line) { return line.health == shown; },
        [shown = health](diagram::Line& line) { line.health = shown; });
  explain("idle", &diagram::Line::is_idle, [](diagram::Line& line) { line.is_idle = true; });
  explain("messages", &diagram::Line::carries_messages, [&](diagram::Line& line) {
    line.carries_messages = true;
    line.is_idle = std::ranges::none_of(drawing.connections, [](const diagram::Line& other) {
      return other.carries_messages && !other.is_idle;
    });
  });
}

}  // namespace window
