// Pictures as SVG 1.1: the space-time diagram and plots, painted by the same code as in the window. A picture can be a standalone
// file or part of a page: colours are CSS classes, which the container defines once per theme.
#pragma once
#include <string>
#include <string_view>

#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/paint_space_time.h"
#include "labs/output/charts/spec.h"
#include "labs/output/exports/texts.h"

namespace exports {

struct Export;

// "#rrggbb"
std::string css_colour(charts::Colour colour);
// One CSS rule per class.
std::string style_of(const charts::Theme& theme);

inline constexpr float kPictureWidth = 1200;

// A picture being built. Later elements are drawn on top. Accepts only the colours of its own `theme`, faded or not.
class Svg final : public charts::Painter {
 public:
  using Area = charts::Area;
  using Colour = charts::Colour;
  using Corner = charts::Corner;
  using Font = charts::Font;

  explicit Svg(std::string_view title);

  void line(Corner from, Corner to, Colour colour, float width, charts::Dash dash = {}) override;
  void segments(std::span<const charts::Segment> batch) override;
  void dotted_vertical(float x, float top, float bottom, Colour colour) override;
  void polyline(const charts::Polyline& shape, Colour colour, float width) override;
  void ribbon(const charts::Ribbon& shape, Colour colour) override;
  void rect(const Area& area, Colour colour, float rounding = 0) override;
  void polygon(std::initializer_list<Corner> convex, Colour colour) override;
  void circle(Corner centre, float radius, Colour colour, int sides, float outline) override;
  void text(Corner at, std::string_view content, Colour colour, Font font = Font::small, float align = 0) override;
  // An estimate, since fonts differ between viewers.
  Corner measure(std::string_view content, Font font = Font::small) const override;
  void push_clip(const Area& area) override;
  void pop_clip() override { end_group(); }
  float clip_width() const override { return kPictureWidth; }
  void begin_group(std::string_view name, std::string_view tooltip) override;
  void end_group() override { body_ += "</g>\n"; }

  // `alone`: standalone, with its own colours and background.
  std::string finished(float height, bool alone) const;

 private:
  void attribute(std::string_view name, float number);
  void rect_attributes(const Area& area);
  void colour_attributes(Colour colour);
  void path_point(bool first, Corner point);
  // `stroke` 0: filled.
  void close_shape(Colour colour, float stroke = 0);

  std::string title_, body_;
};

// Truncates to this many characters, with an ellipsis.
std::string shortened(std::string_view words, std::size_t letters);

struct Picture {
  std::string svg;
  std::string note;  // What the picture omits, and why; empty if nothing. Also shown in the picture.
};
Picture space_time_picture(const Export& e, const timeline::Timeline& line, const charts::Stretch& shown, bool alone);
// Stacked, on a shared time axis.
Picture plots_picture(const timeline::Timeline& line, const std::vector<charts::PlotSpec>& plots, const charts::Stretch& shown,
                      bool alone);

// Parses a comma-separated list of metrics. Throws NotThis, which suggests the closest match.
std::vector<charts::PlotSpec> plots_named(const std::string& names, const timeline::Timeline& line);

// The labels of commands and violations, stacked in rows, since a picture cannot show them on hover.
class MarkRows {
 public:
  MarkRows(const Svg& svg, const timeline::Timeline& line, const charts::TimeAxis& time);
  const std::vector<charts::LabeledMark>& marks() const { return marks_; }
  float height() const { return static_cast<float>(row_ends_.size()) * kRow; }
  // Says how many labels did not fit; empty if all did.
  std::string note() const;
  // Above `top`, lowest row first.
  void paint(Svg& svg, float top) const;

 private:
  static constexpr float kRow = 14;
  static constexpr std::size_t kMaxRows = 6;
  struct Label {
    charts::MarkGlyph glyph;
    std::string text;
    float x;
    std::size_t row;
  };
  const timeline::Timeline& line_;
  std::vector<charts::LabeledMark> marks_;
  std::vector<Label> labels_;
  std::vector<float> row_ends_;
};

}  // namespace exports
