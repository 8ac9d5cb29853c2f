// The geometry of a line: ribbon segments for stepped values, and polyline segments for per-piece
// values. At most two vertices per pixel column, however many samples there are.
#pragma once
#include <cstdint>
#include <vector>

#include "labs/output/charts/plot_data.h"

namespace charts {

struct RibbonEdge {  // Two vertices, one above the other; quads join neighboring ribs.
  float x, top, bottom;
};
struct Vertex {
  float x, y;
};
struct Ribbon {
  std::vector<RibbonEdge> ribs;
  std::vector<std::uint32_t> begins;  // Where each segment begins.
  void clear() {
    ribs.clear();
    begins.clear();
  }
};
struct Polyline {
  std::vector<Vertex> corners;
  std::vector<std::uint32_t> begins;
  void clear() {
    corners.clear();
    begins.clear();
  }
};

void build_ribbon(const PlotLine& line, const TimeAxis& time, const ValueAxis& values,
                  float thickness, Ribbon& out);
void build_polyline(const PlotLine& line, const TimeAxis& time, const ValueAxis& values,
                    Polyline& out);
// The extremes around a line's trend.
void build_envelope(const PlotLine& line, const TimeAxis& time, const ValueAxis& values,
                    Ribbon& out);
// Each overlaid run gets a different dash pattern, so that six can be told apart without color.
struct DashPattern {
  float on = 1, off = 0;
};
DashPattern dash_for_run(std::size_t source);
// The same line, dashed: of every `on + off` horizontal pixels, the first `on` are kept.
Ribbon dashed(const Ribbon& line, float on, float off);
Polyline dashed(const Polyline& line, float on, float off);
// The area between a line and the same line of another run, where they are more than a pixel apart.
void build_difference_area(const PlotLine& line, const PlotLine& other, const TimeAxis& time,
                           const ValueAxis& values, Ribbon& out);

}  // namespace charts
