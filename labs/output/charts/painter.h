// The surface that charts are painted on: an ImGui draw list in the window, SVG in exports. Long
// lines and large batches are passed whole, so there is never a virtual call per vertex.
#pragma once
#include <initializer_list>
#include <span>
#include <string_view>

#include "labs/output/charts/line_geometry.h"
#include "labs/output/charts/theme.h"

namespace charts {

struct Area {
  float left = 0, top = 0, right = 0, bottom = 0;
  bool contains(const auto& point) const {
    return point.x >= left && point.x < right && point.y >= top && point.y < bottom;
  }
};
struct Segment {
  Vertex from, to;
  Color color;
};
enum class Font : std::uint8_t { small, small_mono, strong, large };

class Painter {
 public:
  virtual ~Painter() = default;

  // Converts a length at scale 1 to pixels.
  float px(float length) const { return length * scale_; }

  // `dash` is at scale 1; all other lengths are in pixels.
  virtual void line(Vertex from, Vertex to, Color color, float width, DashPattern dash = {}) = 0;
  // Many solid lines, one pixel wide.
  virtual void segments(std::span<const Segment> batch) = 0;
  virtual void dotted_vertical_line(float x, float top, float bottom, Color color) = 0;
  virtual void polyline(const Polyline& shape, Color color, float width) = 0;
  virtual void fill_ribbon(const Ribbon& shape, Color color) = 0;
  virtual void rect(const Area& area, Color color, float rounding = 0) = 0;
  virtual void polygon(std::initializer_list<Vertex> convex, Color color) = 0;
  // `sides`: for back ends that approximate circles. `outline` 0: filled.
  virtual void circle(Vertex center, float radius, Color color, int sides, float outline = 0) = 0;
  // `at.y` is the top. `align` 0: starts at `at.x`, 0.5: centered on it, 1: ends at it.
  virtual void text(Vertex at, std::string_view content, Color color, Font font = Font::small,
                    float align = 0) = 0;
  virtual Vertex measure_text(std::string_view content, Font font = Font::small) const = 0;
  // One of icons.h. Returns false if the back end has no icon font, as a file for elsewhere has not.
  virtual bool icon(Vertex /*center*/, char32_t /*icon*/, Color /*color*/) { return false; }

  virtual void push_clip(const Area& area) = 0;
  virtual void pop_clip() = 0;
  virtual float clip_width() const = 0;
  // See Group.
  virtual void begin_group(std::string_view /*name*/, std::string_view /*tooltip*/) {}
  virtual void end_group() {}

  const Theme& theme;
  const bool has_groups;

 protected:
  Painter(const Theme& colors, float scale, bool groups)
      : theme(colors), has_groups(groups), scale_(scale) {}

 private:
  const float scale_;
};

// Gives the shapes painted during its lifetime a name and a tooltip. `tooltip()` is called only if
// the back end has groups.
class ScopedGroup {
 public:
  ScopedGroup(Painter& painter, std::string_view name, const auto& tooltip) : painter_(painter) {
    if (painter.has_groups) painter.begin_group(name, tooltip());
  }
  ScopedGroup(const ScopedGroup&) = delete;
  ~ScopedGroup() {
    if (painter_.has_groups) painter_.end_group();
  }

 private:
  Painter& painter_;
};

}  // namespace charts
