#include "labs/output/charts/paint_space_time.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>

#include "labs/output/charts/marks/command_label.h"
#include "labs/output/charts/message_style.h"

namespace charts {
namespace {

// A dashed arrow takes many lines, and above this count the dashes would be indistinguishable
// anyway.
constexpr std::size_t kDashed = 1200, kHeads = 160, kNamed = 400, kMany = 6000;
constexpr float kDimmed = 0.12f;

float opacity_of(Emphasis light) {
  return light == Emphasis::dimmed ? kDimmed : light == Emphasis::lit ? 1.0f : 0.85f;
}

constexpr std::size_t kMarksPerGlyph = 16;  // More would only cover each other.

float visible_x(const SpaceTimeChart& chart, core::Time at) {
  return std::max(chart.time.left, std::min(chart.time.x(at), chart.time.right));
}

bool is_collapsed(const Lanes& lanes, const std::string& group) {
  return std::any_of(lanes.all.begin(), lanes.all.end(),
                     [&](const Lane& lane) { return lane.folded && lane.group == group; });
}

// Styles by message type, each looked up once per picture.
class ArrowStyleCache {
 public:
  ArrowStyleCache(const Theme& theme, const record::Recording& run) : theme_(theme), run_(run) {}
  const ArrowStyle& style_for(record::NameId type) {
    if (type >= styles_.size()) styles_.resize(type + 1);
    if (!styles_[type]) styles_[type] = arrow_style(theme_, run_.name(type));
    return *styles_[type];
  }

 private:
  const Theme& theme_;
  const record::Recording& run_;
  std::vector<std::optional<ArrowStyle>> styles_;
};

void paint_arrow(Painter& p, const Arrow& a, const ArrowStyle& style, float crowd,
                 std::size_t count) {
  // Slow messages that only pass through a close-up would hide the relevant ones.
  const bool passes = count > kHeads && a.x1 - a.x0 > p.clip_width();
  const float part =
      opacity_of(a.light) * (a.light == Emphasis::lit ? 1 : crowd * (passes ? kDimmed : 1));
  const bool lost = a.ends == Arrow::Delivery::lost;
  const Color color = faded(lost ? p.theme.bad : style.color, part);
  const float thick = p.px(a.light == Emphasis::lit ? 1.7f : 1.1f);
  const Vertex from{a.x0, a.y0}, to{a.x1, a.y1};
  if (a.ends == Arrow::Delivery::under_way) {
    const Vertex half{(a.x0 + a.x1) / 2, (a.y0 + a.y1) / 2};
    p.line(from, half, color, thick);
    p.line(half, to, faded(color, 0.4f), thick);
    return;
  }
  p.line(from, to, color, thick, !passes && count <= kDashed ? style.dash : DashPattern{});
  if (lost)
    return paint_cross(p, to, p.px(count < kDashed ? 3.5f : 2.2f), faded(p.theme.bad, part),
                       p.px(1.6f));
  if (count < kHeads) {
    const float length = std::max(1.0f, std::hypot(to.x - from.x, to.y - from.y));
    const Vertex w{(to.x - from.x) / length * p.px(7), (to.y - from.y) / length * p.px(7)};
    const Vertex base{to.x - w.x, to.y - w.y};
    p.polygon({to,
               {base.x - w.y * 0.45f, base.y + w.x * 0.45f},
               {base.x + w.y * 0.45f, base.y - w.x * 0.45f}},
              color);
  } else {
    const float r = p.px(1.8f);
    p.rect({to.x - r, to.y - r, to.x + r, to.y + r}, color);
  }
}

// Thousands of arrows are plain lines, submitted in batches.
void paint_arrow_batch(Painter& p, const std::vector<Arrow>& arrows, ArrowStyleCache& styles,
                       std::size_t types, float crowd) {
  // By type and light; type 0 stands for lost messages. 0: not computed yet.
  constexpr std::size_t kLights = 4;
  std::vector<Color> colors(types * kLights);
  std::array<Segment, 1000> batch;
  for (std::size_t begin = 0; begin < arrows.size(); begin += batch.size()) {
    const std::size_t count = std::min(batch.size(), arrows.size() - begin);
    for (std::size_t i = 0; i < count; ++i) {
      const Arrow& a = arrows[begin + i];
      const record::NameId type = a.ends == Arrow::Delivery::lost || a.type >= types ? 0 : a.type;
      Color& color = colors[type * kLights + static_cast<std::size_t>(a.light)];
      if (color == 0)
        color = faded(type == 0 ? p.theme.bad : styles.style_for(type).color,
                      opacity_of(a.light) * (a.light == Emphasis::lit ? 1 : crowd));
      batch[i] = {{a.x0, a.y0}, {a.x1, a.y1}, color};
    }
    p.segments({batch.data(), count});
  }
}

void paint_marker_with_tooltip(Painter& p, const EventMarker& sign, float part,
                               const ShapeTooltips& tooltips) {
  const char* const name = sign.what == EventMarker::Kind::crash     ? "sign crash"
                           : sign.what == EventMarker::Kind::restart ? "sign restart"
                                                                     : "sign";
  const ScopedGroup group(p, name, [&] { return tooltips.sign(sign); });
  paint_event_marker(p, sign, part);
}

void paint_network_bands(Painter& p, const SpaceTimeChart& chart) {
  for (const FaultBand& band : merge_bands(chart.bands)) {
    const float x0 = visible_x(chart, band.from),
                x1 = visible_x(chart, std::min(band.to, chart.end));
    const bool cut = band.what == FaultBand::Kind::cut;
    if (x1 > x0)
      p.rect({x0, chart.top, x1, chart.bottom},
             faded(cut ? p.theme.bad : p.theme.warn, cut ? 0.09f : 0.06f));
  }
  add_band_tooltips(p, chart.bands, chart.time, chart.end,
                    {chart.time.left, chart.top, chart.time.right, chart.bottom});
}

void paint_density(Painter& p, const SpaceTimeChart& chart) {
  const float w = SpaceTimeShapes::kPiece, part = 1 - chart.shapes.detail;
  for (std::size_t lane = 0; lane < chart.shapes.density.size(); ++lane) {
    const float y = chart.lanes.all[lane].y,
                tall = std::max(p.px(2), std::min(chart.lanes.all[lane].height * 0.72f, p.px(40)));
    const ScopedGroup group(p, "density", [] { return ""; });
    const auto& parts = chart.shapes.density[lane];
    for (std::size_t i = 0; i < parts.size(); ++i) {
      if (parts[i] <= 0) continue;
      const float x = chart.time.left + w * static_cast<float>(i),
                  h = std::max(p.px(1.5f), parts[i] * tall) / 2;
      p.rect({x, y - h, x + w - 1, y + h}, faded(p.theme.accent, 0.3f * part));
    }
  }
}

void paint_lane_role(Painter& p, const SpaceTimeChart& chart, const RoleRow& row,
                     const RoleBar& bar) {
  using Kind = RoleBar::Kind;
  const float y = chart.lanes.y(row.node), x0 = visible_x(chart, bar.from),
              x1 = visible_x(chart, bar.to);
  if (x1 <= x0) return;
  const float thick =
      chart.lanes.is_thin(row.node) ? p.px(3) : p.px(chart.shapes.detail > 0.5f ? 5 : 6);
  const ScopedGroup group(p, bar.kind == Kind::leading ? "role leading" : "role",
                          [&] { return role_text(row, bar); });
  switch (bar.kind) {
    case Kind::usual:
      p.line({x0, y}, {x1, y}, faded(p.theme.strong_line, 0.45f), p.px(3));
      break;
    case Kind::changing:
    case Kind::worst:
    case Kind::other:
      p.line({x0, y}, {x1, y}, p.theme.strong_line, p.px(3));
      break;
    case Kind::leading:
      p.line({x0, y}, {x1, y}, p.theme.accent, thick);
      break;
    case Kind::outdated:
      // Dashed, so that it differs from the real leader by more than color.
      p.line({x0, y}, {x1, y}, faded(p.theme.warn, 0.45f), p.px(2));
      p.line({x0, y}, {x1, y}, p.theme.warn, thick, {9, 3});
      break;
    case Kind::paused:
      p.line({x0, y}, {x1, y}, faded(p.theme.strong_line, 0.3f), p.px(1));
      for (float x = x0; x < x1 - p.px(3); x += p.px(6))
        p.line({x, y + p.px(4)}, {x + p.px(5), y - p.px(4)}, p.theme.muted, p.px(1.2f));
      break;
    case Kind::down:
      p.line({x0, y}, {x1, y}, faded(p.theme.bad, 0.55f), p.px(1), {1, 5});
      break;
  }
  if (chart.on_role) chart.on_role(row, bar, {x0, y - thick / 2, x1, y + thick / 2});
}

void paint_lanes(Painter& p, const SpaceTimeChart& chart) {
  const float until = visible_x(chart, chart.end);
  for (const Lane& lane : chart.lanes.all) {
    p.line({until, lane.y}, {chart.time.right, lane.y}, p.theme.line, p.px(1));
    if (!lane.folded) continue;
    p.line({visible_x(chart, core::kStart), lane.y}, {until, lane.y},
           faded(p.theme.strong_line, 0.45f), p.px(3));
  }
  std::string group;
  for (const auto& node : chart.line.recording().header().nodes) {
    if (node.group == group || is_collapsed(chart.lanes, node.group)) continue;
    group = node.group;
    for (const RoleRow& row : role_rows(chart.line, group, chart.time, chart.end))
      for (const RoleBar& bar : row.bars) paint_lane_role(p, chart, row, bar);
  }
}

// Labels arrows with their message names where they fit without overlapping.
void paint_arrow_labels(Painter& p, const SpaceTimeChart& chart, LabelPlacer& space) {
  if (chart.shapes.arrows.size() > kNamed || chart.shapes.detail < 1) return;
  for (const Arrow& a : chart.shapes.arrows) {
    if (a.light == Emphasis::dimmed || a.ends == Arrow::Delivery::under_way) continue;
    const std::string name = chart.line.recording().name(a.type);
    const Vertex size = p.measure_text(name);
    if (std::hypot(a.x1 - a.x0, a.y1 - a.y0) < size.x + p.px(26) ||
        std::abs(a.x1 - a.x0) < size.x * 0.7f)
      continue;
    const float x = (a.x0 + a.x1) / 2 - size.x / 2, y = (a.y0 + a.y1) / 2 - size.y / 2;
    const Area box{x - p.px(4), y - p.px(1), x + size.x + p.px(4), y + size.y + p.px(1)};
    if (box.left < chart.time.left || box.right > chart.time.right) continue;
    const bool on_lane = std::any_of(
        chart.lanes.all.begin(), chart.lanes.all.end(),
        [&](const Lane& l) { return l.y > box.top - p.px(2) && l.y < box.bottom + p.px(2); });
    if (on_lane || !space.try_reserve(box)) continue;
    // Opaque, or the label's contrast would depend on the arrows below it.
    p.rect(box, p.theme.ground, p.px(3));
    p.text({x, y}, name, arrow_style(p.theme, name).color);
  }
}

// Crashes and restarts are shown even when individual events are not.
void paint_crashes_and_restarts(Painter& p, const SpaceTimeChart& chart) {
  using Kind = timeline::Mark::Kind;
  if (chart.shapes.detail >= 1) return;
  for (const MarkGlyph& glyph : merge_marks_into_glyphs(chart.line.marks(), chart.time, p.px(3))) {
    const float x = chart.time.x(chart.line.marks()[glyph.first].at);
    // A document lists them all.
    const std::size_t count = p.has_groups ? glyph.count : std::min(glyph.count, kMarksPerGlyph);
    for (const auto& mark : std::span(chart.line.marks()).subspan(glyph.first, count)) {
      if (mark.kind == Kind::command || mark.kind == Kind::alert) continue;
      const core::NodeId node = chart.line.recording().at(mark.row).event.node;
      if (node == core::kNobody) continue;
      const auto marker_kind = mark.kind == Kind::crash     ? EventMarker::Kind::crash
                               : mark.kind == Kind::restart ? EventMarker::Kind::restart
                                                            : EventMarker::Kind::violation;
      paint_marker_with_tooltip(
          p, {marker_kind, x, chart.lanes.y(node), static_cast<std::uint32_t>(mark.row)},
          1 - chart.shapes.detail, chart.tooltips);
    }
  }
}

}  // namespace

void paint_space_time(Painter& p, const SpaceTimeChart& chart) {
  paint_network_bands(p, chart);
  paint_time_grid(p, chart.time, chart.top, chart.bottom);
  // Clip scrolled lanes so that they do not cover the time labels.
  p.push_clip({chart.time.left, chart.clip_top, chart.time.right, chart.bottom});
  if (chart.show_density) paint_density(p, chart);
  if (chart.under_lanes) chart.under_lanes();
  paint_lanes(p, chart);
  paint_shapes(p, chart.line.recording(), chart.shapes, chart.tooltips);
  paint_crashes_and_restarts(p, chart);
  LabelPlacer space;  // The most important labels claim theirs first.
  if (chart.before_names) chart.before_names(space);
  paint_arrow_labels(p, chart, space);
  p.pop_clip();
  if (chart.under_marks) chart.under_marks();
  for (const LabeledMark& mark : chart.marks) {
    const bool violation = mark.glyph.kind == timeline::Mark::Kind::violation;
    const ScopedGroup group(p, violation ? "violation" : "command",
                            [&] { return glyph_text(chart.line, mark.glyph, 12); });
    const float x = std::floor(mark.glyph.x) + 0.5f;
    p.line({x, chart.top - p.px(3)}, {x, chart.bottom},
           faded(violation ? p.theme.bad : p.theme.warn, 0.75f), p.px(1.2f), {2, 4});
  }
}

void paint_shapes(Painter& p, const record::Recording& run, const SpaceTimeShapes& shapes,
                  const ShapeTooltips& tooltips) {
  if (shapes.detail <= 0) return;
  for (const OperationBar& o : shapes.operations) {
    const ScopedGroup group(p, "operation", [&] { return tooltips.operation(o); });
    const Color color = o.ok ? p.theme.good : o.complete == kNoRow ? p.theme.faint : p.theme.warn;
    p.line({o.x0, o.y}, {std::max(o.x1, o.x0 + p.px(1)), o.y},
           faded(color, opacity_of(o.light) * shapes.detail * 0.75f), p.px(2));
  }
  ArrowStyleCache styles(p.theme, run);
  const std::size_t count = shapes.arrows.size();
  // Thousands of overlapping arrows would form a solid block.
  const float crowd =
      shapes.detail * std::clamp(1.15f - static_cast<float>(count) / 5000.0f, 0.3f, 1.0f);
  if (count > kMany) {
    paint_arrow_batch(p, shapes.arrows, styles, run.names(), crowd);
  } else {
    for (const Arrow& a : shapes.arrows) {
      const ScopedGroup group(p, a.ends == Arrow::Delivery::lost ? "message lost" : "message",
                              [&] { return tooltips.arrow(a); });
      paint_arrow(p, a, styles.style_for(a.type), crowd, count);
    }
  }
  for (const EventMarker& s : shapes.signs)
    paint_marker_with_tooltip(p, s, opacity_of(s.light) * shapes.detail, tooltips);
}

void paint_time_grid(Painter& p, const TimeAxis& time, float top, float bottom) {
  const auto max_ticks =
      static_cast<std::size_t>(std::max(1.0f, (time.right - time.left) / p.px(110)));
  for (const TimeTick& tick : time_ticks(time.shown, max_ticks)) {
    const float x = std::floor(time.x(tick.at)) + 0.5f;
    p.line({x, top}, {x, bottom}, faded(p.theme.line, 0.8f), 1);
    const float half = p.measure_text(tick.text).x / 2;
    if (x - half < time.left || x + half > time.right) continue;
    p.text({x, bottom + p.px(3)}, tick.text, p.theme.faint, Font::small, 0.5f);
  }
}

void paint_event_marker(Painter& p, const EventMarker& s, float part) {
  const Theme& t = p.theme;
  const float x = s.x, y = s.y, r = p.px(3.5f), line = p.px(1.2f);
  const auto diamond = [&](float cy, float half, Color color) {
    p.polygon({{x, cy - half}, {x + half, cy}, {x, cy + half}, {x - half, cy}}, color);
  };
  switch (s.what) {
    case EventMarker::Kind::timer:  // A clock with its hand.
      p.circle({x, y}, r, faded(t.ground, part), 10);
      p.circle({x, y}, r, faded(t.muted, part), 10, line);
      p.line({x, y}, {x, y - r * 0.8f}, faded(t.muted, part), line);
      break;
    case EventMarker::Kind::persist:  // A block on a disk.
      p.rect({x - p.px(2), y + p.px(4), x + p.px(2), y + p.px(8)}, faded(t.muted, part));
      break;
    case EventMarker::Kind::note:  // A flag above the lane.
      p.line({x, y - p.px(3)}, {x, y - p.px(11)}, faded(t.muted, part), p.px(1));
      p.polygon({{x, y - p.px(12)}, {x + p.px(6), y - p.px(9.5f)}, {x, y - p.px(7)}},
                faded(t.muted, part));
      break;
    case EventMarker::Kind::refuse:
      diamond(y - p.px(9), p.px(3.5f), faded(t.warn, part));
      break;
    case EventMarker::Kind::crash:
      p.circle({x, y}, p.px(7), faded(t.ground, part), 16);
      paint_cross(p, {x, y}, p.px(5), faded(t.bad, part), p.px(2.4f));
      break;
    case EventMarker::Kind::restart:
      p.circle({x, y}, p.px(6), faded(t.ground, part), 16);
      p.polygon({{x - p.px(3), y - p.px(4.5f)}, {x + p.px(5), y}, {x - p.px(3), y + p.px(4.5f)}},
                faded(t.good, part));
      break;
    case EventMarker::Kind::pause:
      p.rect({x - p.px(3.5f), y - p.px(5), x - p.px(1), y + p.px(5)}, faded(t.warn, part));
      p.rect({x + p.px(1), y - p.px(5), x + p.px(3.5f), y + p.px(5)}, faded(t.warn, part));
      break;
    case EventMarker::Kind::resume:
      p.polygon({{x - p.px(2), y - p.px(4)}, {x + p.px(4), y}, {x - p.px(2), y + p.px(4)}},
                faded(t.muted, part));
      break;
    case EventMarker::Kind::violation:
      diamond(y, p.px(8), faded(t.bad, part));
      p.line({x, y - p.px(4)}, {x, y + p.px(1)}, faded(t.ground, part), p.px(1.8f));
      p.rect({x - p.px(1), y + p.px(3), x + p.px(1), y + p.px(5)}, faded(t.ground, part));
      break;
  }
}

ArrowStyle arrow_style(const Theme& theme, std::string_view type) {
  return {theme.series[style_of_message(type).series], dash_of_message(type)};
}

static std::string label_of_command(const std::string& text, const timeline::Timeline& line,
                                    std::size_t row) {
  try {
    return command_label(world::parse_command(text), line, row);
  } catch (const world::BadCommand&) {  // From an untrusted file, or a later version.
    return text;
  }
}

std::vector<LabeledMark> labeled_marks(const timeline::Timeline& line, const TimeAxis& time,
                                       float apart) {
  std::vector<LabeledMark> out;
  for (const MarkGlyph& glyph : merge_marks_into_glyphs(line.marks(), time, apart)) {
    const auto marks =
        std::span(line.marks()).subspan(glyph.first, std::min(glyph.count, kMarksPerGlyph));
    const auto command = std::find_if(marks.begin(), marks.end(), [](const auto& mark) {
      return mark.kind == timeline::Mark::Kind::command || mark.kind == timeline::Mark::Kind::alert;
    });
    if (glyph.kind == timeline::Mark::Kind::violation) {
      out.push_back({glyph, "a guarantee is broken"});
    } else if (command != marks.end()) {
      const auto row = line.recording().at(command->row);
      const std::string text(row.body.begin(), row.body.end());
      const bool is_alert = command->kind == timeline::Mark::Kind::alert;
      out.push_back({glyph, is_alert ? text : label_of_command(text, line, command->row)});
    }
  }
  return out;
}

std::vector<FaultBand> only_network_faults(std::vector<FaultBand> bands) {
  std::erase_if(bands, [](const FaultBand& band) { return band.node != core::kNobody; });
  return bands;
}

bool LabelPlacer::try_reserve(const Area& box) {
  const auto overlaps = [&](const Area& t) {
    return box.left < t.right && box.right > t.left && box.top < t.bottom && box.bottom > t.top;
  };
  if (std::any_of(taken_.begin(), taken_.end(), overlaps)) return false;
  taken_.push_back(box);
  return true;
}

}  // namespace charts
