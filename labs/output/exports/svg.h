// Pictures as SVG 1.1: the space-time diagram and plots, drawn from the same folds as in the window. A picture can be a
// standalone file or part of a page: colours are CSS classes, which the container defines once.
//
//   .c0 .. .c7   series and messages       .bad .warn .good .accent      status
//   .ground      background                .text .muted .line .strong    text and lines
#pragma once
#include <array>
#include <string>
#include <string_view>

#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/axis.h"
#include "labs/output/charts/shapes.h"
#include "labs/output/charts/spec.h"
#include "labs/output/exports/texts.h"

namespace exports {

struct Export;

// Matches the window's light and dark themes, as tests/app/window/theme_test.cc verifies.
struct Palette {
  std::string_view ground, text, muted, line, strong, accent, good, warn, bad;
  std::array<std::string_view, 8> series;
};
extern const Palette kLightPalette, kDarkPalette;
// One CSS rule per class; colours are defined nowhere else.
std::string style_of(const Palette& palette);

inline constexpr float kPictureWidth = 1200;

// A picture being built. Later elements are drawn on top.
class Svg {
 public:
  Svg(float width, std::string_view title) : width_(width), title_(title) {}

  // Opens a group with the CSS class `look`, and with `words` as its tooltip, if not empty.
  void begin(std::string_view look, std::string_view words = {});
  void end() { body_ += "</g>\n"; }
  // `more`: attributes.
  void line(float x0, float y0, float x1, float y1, std::string_view more = {});
  void rect(float x0, float y0, float x1, float y1, std::string_view more = {});
  void circle(float x, float y, float radius, std::string_view more = {});
  void path(std::string_view d, std::string_view more = {});
  // The baseline is at y. `anchor`: start, middle or end.
  void text(float x, float y, std::string_view words, std::string_view look = "text", std::string_view anchor = "start",
            float size = 11);
  static void put(std::string& out, float number);  // To a tenth.
  // Estimates the width of a text, since fonts differ between viewers.
  static float wide(std::string_view words, float size = 11);

  // `alone`: standalone, with its own colours and background.
  std::string finished(float height, bool alone) const;

 private:
  void attribute(std::string_view name, float number);

  float width_;
  std::string title_, body_;
};

// The attribute for a dashed line.
std::string dasharray(charts::Dash dash);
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

// Draws ticks with labels below, and grid lines above.
void put_time_axis(Svg& svg, const charts::TimeAxis& time, float top, float bottom);
// Draws commands and failures across a picture: bands, and a line per mark with its label in rows above `top`, lowest row first.
// Reports how many labels did not fit.
class MarkRows {
 public:
  MarkRows(const timeline::Timeline& line, const charts::TimeAxis& time);
  float height() const { return static_cast<float>(rows_) * kRow; }
  std::size_t wordless() const { return wordless_; }
  void draw_words(Svg& svg, float top) const;
  void draw_lines(Svg& svg, float top, float bottom) const;

 private:
  static constexpr float kRow = 14;
  static constexpr std::size_t kMostRows = 6;
  struct Mark {
    float x, words_x;
    std::string words, title;
    std::size_t row;  // kMostRows: its label does not fit.
    bool violation;
  };
  const timeline::Timeline& line_;
  const charts::TimeAxis& time_;
  std::vector<Mark> marks_;
  std::size_t rows_ = 0, wordless_ = 0;
};

}  // namespace exports
