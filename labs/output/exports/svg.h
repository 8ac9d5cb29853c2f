// Pictures as SVG 1.1: the space-time diagram and plots, painted by the same code as in the window.
// A picture can be a standalone file or part of a page: colors are CSS classes, which the container
// defines once per theme.
#pragma once
#include <string>
#include <string_view>

#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/dashboard/dashboard.h"
#include "labs/output/charts/marks/action_marks.h"
#include "labs/output/charts/paint_space_time.h"
#include "labs/output/exports/value_format.h"

namespace exports {

struct ExportContext;

// "#rrggbb"
std::string css_color(charts::Color color);
// One CSS rule per class.
std::string palette_css(const charts::Theme& theme);

inline constexpr float kPictureWidth = 1200;

// A picture being built. Later elements are drawn on top. Accepts only the colors of its own
// `theme`, faded or not.
class SvgPainter final : public charts::Painter {
 public:
  using Area = charts::Area;
  using Color = charts::Color;
  using Corner = charts::Vertex;
  using Font = charts::Font;

  explicit SvgPainter(std::string_view title);

  void line(Corner from, Corner to, Color color, float width,
            charts::DashPattern dash = {}) override;
  void segments(std::span<const charts::Segment> batch) override;
  void dotted_vertical_line(float x, float top, float bottom, Color color) override;
  void polyline(const charts::Polyline& shape, Color color, float width) override;
  void fill_ribbon(const charts::Ribbon& shape, Color color) override;
  void rect(const Area& area, Color color, float rounding = 0) override;
  void polygon(std::initializer_list<Corner> convex, Color color) override;
  void circle(Corner center, float radius, Color color, int sides, float outline) override;
  void text(Corner at, std::string_view content, Color color, Font font = Font::small,
            float align = 0) override;
  // An estimate, since fonts differ between viewers.
  Corner measure_text(std::string_view content, Font font = Font::small) const override;
  void push_clip(const Area& area) override;
  void pop_clip() override { end_group(); }
  float clip_width() const override { return kPictureWidth; }
  void begin_group(std::string_view name, std::string_view tooltip) override;
  void end_group() override { body_ += "</g>\n"; }

  // `alone`: standalone, with its own colors and background.
  std::string to_document(float height, bool alone, float width = kPictureWidth) const;

 private:
  void append_attribute(std::string_view name, float number);
  void rect_attributes(const Area& area);
  void color_attributes(Color color);
  void append_path_point(bool first, Corner point);
  // `stroke` 0: filled.
  void finish_element(Color color, float stroke = 0);

  std::string title_, body_;
};

// Truncates to this many characters, with an ellipsis.
std::string ellipsize(std::string_view text, std::size_t letters);

struct Picture {
  std::string svg;
  // What the picture omits, and why; empty if nothing. Also shown in the picture.
  std::string note;
};
Picture space_time_picture(const ExportContext& e, const timeline::Timeline& line,
                           const charts::TimeRange& shown, bool alone);
// Stacked, on a shared time axis.
Picture plots_picture(const timeline::Timeline& line, const std::vector<charts::PlotSpec>& plots,
                      const charts::TimeRange& shown, bool alone);

// The lab's plots and the default ones, as far as they have samples.
std::vector<charts::PlotSpec> exported_plots(const timeline::Timeline& line);
// Parses a comma-separated list of metrics and of guide::kOutcomePlots. Throws NotThis, which suggests the closest match.
std::vector<charts::PlotSpec> parse_plot_list(const std::string& names,
                                              const timeline::Timeline& line);

// The numbered labels of actions, and those of alerts and violations, stacked in rows, since a picture cannot show them on
// hover.
class MarkLabelLayout {
 public:
  MarkLabelLayout(const SvgPainter& svg, const timeline::Timeline& line,
                  const charts::TimeAxis& time);
  const std::vector<charts::LabeledMark>& marks() const { return marks_; }
  const std::vector<charts::Action>& actions() const { return log_.actions(); }
  float height() const { return static_cast<float>(row_ends_.size()) * kRow; }
  // Says how many labels did not fit; empty if all did.
  std::string overflow_note() const;
  // Above `top`, lowest row first.
  void paint(SvgPainter& svg, float top) const;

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
  charts::ActionLog log_;
  std::vector<Label> labels_;
  std::size_t omitted_ = 0;
  std::vector<float> row_ends_;
};

}  // namespace exports
