// Paints charts into an ImGui draw list, with the current look.
#pragma once
#include "app/window/widgets/charts.h"
#include "app/window/widgets/ui_context.h"
#include "labs/output/charts/painter.h"

namespace window {

class DrawListPainter final : public charts::Painter {
 public:
  explicit DrawListPainter(ImDrawList& list)
      : Painter(*ui().theme, ui().scale, false), list_(list) {}

  void line(Vertex from, Vertex to, Color color, float width, DashPattern dash = {}) override;
  void segments(std::span<const charts::Segment> batch) override;
  void dotted_vertical_line(float x, float top, float bottom, Color color) override;
  void polyline(const Polyline& shape, Color color, float width) override;
  void fill_ribbon(const Ribbon& shape, Color color) override;
  void rect(const charts::Area& area, Color color, float rounding) override;
  void polygon(std::initializer_list<Vertex> convex, Color color) override;
  void circle(Vertex center, float radius, Color color, int sides, float outline) override;
  void text(Vertex at, std::string_view content, Color color, charts::Font font,
            float align) override;
  Vertex measure_text(std::string_view content, charts::Font font) const override;
  bool icon(Vertex center, char32_t icon, Color color) override;
  void push_clip(const charts::Area& area) override {
    list_.PushClipRect({area.left, area.top}, {area.right, area.bottom}, true);
  }
  void pop_clip() override { list_.PopClipRect(); }
  float clip_width() const override { return list_.GetClipRectMax().x - list_.GetClipRectMin().x; }

 private:
  ImDrawList& list_;
};

}  // namespace window
