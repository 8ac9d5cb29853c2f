#include "labs/output/diagram/shapes.h"

#include "labs/output/charts/icons.h"
#include "labs/text/strings.h"

namespace diagram {
namespace {

using charts::Font;

constexpr float kNarrowestCard = 108;

charts::Area area_of(const Box& box) {
  return {box.least.x, box.least.y, box.greatest.x, box.greatest.y};
}

// Writes the lines of one frame.
class FramePainter {
 public:
  FramePainter(charts::Painter& painter, const Frame& frame)
      : painter_(painter),
        theme_(painter.theme),
        frame_(frame),
        is_narrow_(frame.box.width() + 1 <
                   std::max(painter.px(kNarrowestCard),
                            width_of(frame.name, Font::strong) + painter.px(2 * kFramePadding))),
        left_(frame.box.least.x + painter.px(is_narrow_ ? kTagPadding : kFramePadding)),
        right_(frame.box.greatest.x - (left_ - frame.box.least.x)) {}

  void paint() const {
    constexpr float kLowestCard = 70, kLowestWithSubtitle = 60, kLowestStrip = 40;
    const float height = frame_.box.height() / painter_.px(1);
    paint_outline();
    if (height < kLowestStrip) return paint_tag();
    const bool is_strip = height < kLowestCard && !frame_.is_open;
    paint_header(is_strip || frame_.is_container ? 6 : 9);
    if (frame_.is_open) return;
    if (is_strip && height < kLowestWithSubtitle) return paint_summary(25);
    if (is_strip) {
      write(24, frame_.subtitle, theme_.muted);
      if (!frame_.figures.empty() || frame_.status_health != Health::normal) paint_summary(41);
      return;
    }
    if (frame_.figures.empty()) write(32, frame_.subtitle, theme_.muted);
    else paint_figures(height >= kTallCardHeight - 1);
    write(height - 23, frame_.status, color_of(frame_.status_health, theme_.muted, theme_));
  }

 private:
  float width_of(const std::string& text, Font font) const {
    return painter_.measure_text(text, font).x;
  }
  float top(float offset) const { return frame_.box.least.y + painter_.px(offset); }

  void write(float offset, const std::string& text, charts::Color color) const {
    if (text.empty()) return;
    painter_.text({left_, top(offset)}, fit_text(painter_, text, right_ - left_, Font::small),
                  color);
  }

  void paint_outline() const {
    const bool stands_out = frame_.is_selected || frame_.health != Health::normal;
    const charts::Color quiet = charts::faded(theme_.strong_line, frame_.is_hovered ? 1 : 0.45f);
    const float rounding = painter_.px(9), border = std::round(painter_.px(stands_out ? 2 : 1));
    if (frame_.is_selected)
      painter_.rect(area_of(grown(frame_.box, painter_.px(3))), charts::faded(theme_.accent, 0.3f),
                    rounding + painter_.px(3));
    painter_.rect(area_of(frame_.box),
                  color_of(frame_.health, frame_.is_selected ? theme_.accent : quiet, theme_),
                  rounding);
    painter_.rect(area_of(grown(frame_.box, -border)),
                  frame_.is_container ? theme_.sunken : theme_.ground, rounding - border);
  }

  void paint_tag() const {
    const Point center = frame_.box.center();
    const std::string name =
        fit_text(painter_, frame_.name, frame_.box.width() - painter_.px(6), Font::small);
    painter_.text({center.x, center.y - painter_.measure_text(name).y / 2}, name,
                  color_of(frame_.health, theme_.text, theme_), Font::small, 0.5f);
  }

  // The name has the first claim to the room, then the icon, then the note.
  void paint_header(float offset) const {
    if (is_narrow_)
      return write(offset + 1, frame_.name, color_of(frame_.health, theme_.text, theme_));
    const std::string name = fit_text(painter_, frame_.name, right_ - left_ + 1, Font::strong);
    float x = left_;
    if (x + painter_.px(kIconWidth) + width_of(name, Font::strong) <= right_ + 1 &&
        painter_.icon({x + painter_.px(7), top(offset + 8)}, frame_.icon, theme_.muted))
      x += painter_.px(kIconWidth);
    painter_.text({x, top(offset)}, name, theme_.text, Font::strong);
    x += width_of(name, Font::strong) + painter_.px(8);
    const float end = right_ - frame_.reserved;
    if (!frame_.note.empty() && x + width_of(frame_.note, Font::small) <= end + 1)
      painter_.text({end, top(offset + 1)}, frame_.note, theme_.muted, Font::small, 1);
  }

  void paint_figures(bool is_large) const {
    const Font font = is_large ? Font::large : Font::strong;
    float x = left_;
    for (const Figure& figure : frame_.figures) {
      const float width =
          std::max(width_of(figure.value, font), width_of(figure.caption, Font::small));
      if (x + width > right_ + painter_.px(4)) return;
      painter_.text({x, top(32)}, figure.value, color_of(figure.health, theme_.text, theme_), font);
      painter_.text({x, top(is_large ? 58 : 49)}, figure.caption, theme_.muted);
      x += std::max(width + painter_.px(12), std::min(painter_.px(100), (right_ - left_) / 2));
    }
  }

  // The one line that matters most.
  void paint_summary(float offset) const {
    if (frame_.status_health != Health::normal)
      return write(offset, frame_.status, color_of(frame_.status_health, theme_.muted, theme_));
    if (frame_.figures.empty()) return write(offset, frame_.subtitle, theme_.muted);
    std::string line;
    for (const Figure& figure : frame_.figures) {
      const std::string longer =
          line + (line.empty() ? "" : " \u00b7 ") + figure.value + " " + figure.caption;
      if (line.empty() || width_of(longer, Font::small) <= right_ - left_) line = longer;
    }
    // A value with a unit says enough by itself.
    if (const std::string& value = frame_.figures.front().value;
        width_of(line, Font::small) > right_ - left_ && value.find(' ') != value.npos)
      line = value;
    const charts::Color color = color_of(frame_.figures.front().health, theme_.text, theme_);
    // A number that is cut off says nothing, so it may use the padding, as a tag's name does.
    if (const float width = width_of(line, Font::small);
        line == frame_.figures.front().value && width > right_ - left_ &&
        width <= frame_.box.width() - painter_.px(4))
      return painter_.text({frame_.box.center().x, top(offset)}, line, color, Font::small, 0.5f);
    write(offset, line, color);
  }

  charts::Painter& painter_;
  const charts::Theme& theme_;
  const Frame& frame_;
  const bool is_narrow_;  // Its name is in the small font.
  const float left_, right_;
};

// Calls visit(point, direction) at equal distances along the route.
template <class Visit>
void for_each_step(const Route& route, float step, const Visit& visit) {
  constexpr float kMaxSteps = 2000;  // A line that is longer is mostly off the screen.
  step = std::max(step, route.length() / kMaxSteps);
  float next = step / 2;
  route.for_each_leg([&](Point a, Point b) {
    const Point way = normalized(b - a);
    for (; next < distance(a, b); next += step) visit(a + way * next, way);
    next -= distance(a, b);
  });
}

void paint_stroke(charts::Painter& painter, const Route& route, charts::Color color, float width) {
  charts::Polyline shape{.corners = {{route.a.x, route.a.y}}, .begins = {0}};
  route.for_each_leg([&](Point, Point to) { shape.corners.push_back({to.x, to.y}); });
  painter.polyline(shape, color, width);
}

}  // namespace

char32_t icon_of(const core::Descriptor& kind) {
  namespace icons = charts::icons;
  using core::NodeCategory;
  if (kind.generates_load()) return icons::kUsers;
  if (kind.archives_store) return icons::kDatabase;
  if (kind.provides.contains(core::Interface::store) && kind.purpose == NodeCategory::data)
    return kind.properties.empty() && !kind.uses.empty() ? icons::kBolt : icons::kDatabase;
  switch (kind.purpose) {
    case NodeCategory::traffic:
      return icons::kFork;
    case NodeCategory::compute:
      return icons::kServer;
    case NodeCategory::data:
      return icons::kDatabase;
    case NodeCategory::messaging:
      return icons::kEnvelope;
    case NodeCategory::streams:
      return icons::kFunnel;
    case NodeCategory::coordination:
      return icons::kHierarchy;
    case NodeCategory::time:
      return icons::kClock;
    case NodeCategory::security:
      return icons::kLock;
    case NodeCategory::observability:
      return icons::kEye;
  }
  return icons::kServer;
}

charts::Color color_of(Health health, charts::Color normal, const charts::Theme& theme) {
  if (health == Health::normal) return normal;
  return health == Health::degraded ? theme.warn : theme.bad;
}

std::string fit_text(const charts::Painter& painter, std::string text, float width,
                     charts::Font font) {
  constexpr std::size_t kMaxBytes = 200;
  const std::string whole = text;
  for (std::size_t bytes = std::min(whole.size(), kMaxBytes);
       painter.measure_text(text, font).x > width;) {
    if (bytes <= 1) return "";
    text = strings::truncate(whole, --bytes);
  }
  return text;
}

void paint_frame(charts::Painter& painter, const Frame& frame) {
  FramePainter(painter, frame).paint();
}

void paint_line(charts::Painter& painter, const Line& line) {
  const charts::Theme& theme = painter.theme;
  const charts::Color color =
      color_of(line.health, line.is_idle ? theme.strong_line : theme.accent, theme);
  const float width = painter.px(line.width), arrow = painter.px(7) + width / 2;
  const Point way = line.last_direction(), side = right_normal({}, way) * (arrow * 0.6f);
  const Route shaft{line.a, line.has_arrow ? line.b - way * (arrow - 1) : line.b, line.corners};
  if (line.is_highlighted)
    paint_stroke(painter, line, charts::faded(color, 0.25f), width + painter.px(9));
  if (line.is_broken) {
    for_each_step(shaft, painter.px(10), [&](Point at, Point along) {
      const Point from = at - along * painter.px(3), to = at + along * painter.px(3);
      painter.line({from.x, from.y}, {to.x, to.y}, color, painter.px(2));
    });
  } else if (line.carries_messages) {
    const float radius = painter.px(1) + width / 4;
    for_each_step(shaft, painter.px(4) + 2 * radius, [&](Point at, Point) {
      painter.circle({at.x, at.y}, radius, color, 8);
    });
  } else {
    paint_stroke(painter, shaft, color, width);
  }
  if (!line.has_arrow) return;
  const Point left = line.b - way * arrow - side, right = line.b - way * arrow + side;
  painter.polygon({{line.b.x, line.b.y}, {right.x, right.y}, {left.x, left.y}}, color);
}

}  // namespace diagram
