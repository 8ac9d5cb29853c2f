// Tail latency against load, with the required latency and the peak: for the window and for HTML.
#pragma once
#include "labs/output/charts/painter.h"
#include "labs/output/review/tables.h"

namespace reports {

inline constexpr std::string_view kLoadPlotTitle = "Latency as load grows";

struct LoadPlot {
  struct Curve {
    std::string name;
    std::vector<review::LoadPoint> points;
  };
  Curve solid, dashed{};
  review::Requirements required{};
};
LoadPlot load_plot(const Reviewed& reviewed);  // With the curve of a fix.
LoadPlot load_plot(const Reviewed& first, const Reviewed& second);

struct PlottedPoint {
  charts::Vertex at;
  Cell figure;
};
std::vector<PlottedPoint> paint_load_plot(charts::Painter& painter, const charts::Area& area,
                                          const LoadPlot& plot);

}  // namespace reports
