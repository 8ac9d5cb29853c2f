// Paints charts into an ImGui draw list, with the current look.
#pragma once
#include "app/window/widgets/charts.h"
#include "app/window/widgets/look.h"
#include "labs/output/charts/painter.h"

namespace window {

class DrawListPainter final : public charts::Painter {
 public:
  explicit DrawListPainter(ImDrawList& list) : Painter(*look().theme, look().scale, false), list_(list) {}

  void line(Corner from, Corner to, Colour colour, float width, Dash dash = {}) override;
  void segments(std::span<const charts::Segment> batch) override;
  void dotted_vertical(float x, float top, float bottom, Colour colour) override;
  void polyline(const Polyline& shape, Colour colour, float width) override;
  void ribbon(const Ribbon& shape, Colour colour) override;
  void rect(const charts::Area& area, Colour colour, float rounding) override;
  void polygon(std::initializer_list<Corner> convex, Colour colour) override;
  void circle(Corner centre, float radius, Colour colour, int sides, float outline) override;
  void text(Corner at, std::string_view content, Colour colour, charts::Font font, float align) override;
  Corner measure(std::string_view content, charts::Font font) const override;
  void push_clip(const charts::Area& area) override {
    list_.PushClipRect({area.left, area.top}, {area.right, area.bottom}, true);
  }
  void pop_clip() override { list_.PopClipRect(); }
  float clip_width() const override { return list_.GetClipRectMax().x - list_.GetClipRectMin().x; }

 private:
  ImDrawList& list_;
};

}  // namespace window
