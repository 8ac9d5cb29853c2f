// Paints plots, for the window and for exported pictures: the value axis, series, role strips and
// faults.
#pragma once
#include <span>
#include <string>
#include <vector>

#include "labs/output/charts/marks/fault_tracker.h"
#include "labs/output/charts/painter.h"
#include "labs/output/charts/role_bars.h"

namespace charts {

struct PlotChart {
  const PlotData& data;
  const std::vector<PlotSource>& sources;
  const std::vector<std::string>& hidden;
  const std::vector<FaultBand>& bands;
  const std::vector<MarkGlyph>& marks;  // Of the first source.
  TimeAxis time;
  core::Time end;  // Where ongoing bands end.
  Area area;       // Value labels go to its left.
  bool log = false;
  std::span<const std::size_t> hues{};  // One per run. If empty, hues identify lines.
  bool shade_percentiles = false;       // Lines come in pairs (p50, p99); fill between them.
  bool shade_below = false;             // Fill the area below each line.
  bool is_compact = false;              // Only the top of the axis is labeled, above the area.
  Color color = 0;                      // If set, of all lines.
};
void paint_plot(Painter& p, const PlotChart& chart);
Color line_color(const Theme& theme, const PlotLine& line, std::span<const std::size_t> hues = {});

// One node's roles or states, as bars that fill the height of `strip`.
void paint_role_strip(Painter& p, const RoleRow& row, const TimeAxis& time, const Area& strip,
                      bool with_words);
Area role_bar_rect(const RoleBar& bar, const TimeAxis& time, const Area& strip);
void paint_role_bar(Painter& p, const RoleBar& bar, const Area& at, bool with_words);

// Conditions that last over a time range, as a thin line below a plot, where they hide nothing.
void paint_fault_line(Painter& p, const std::vector<FaultBand>& bands, const TimeAxis& time,
                      core::Time end, const Area& plot);
// Faint bands for conditions that last over a time range.
void paint_bands(Painter& p, const std::vector<FaultBand>& bands, const TimeAxis& time,
                 core::Time end, const Area& area, float strength);
// Overlapping bands are shaded as one, but each keeps its own tooltip.
void add_band_tooltips(Painter& p, const std::vector<FaultBand>& bands, const TimeAxis& time,
                       core::Time end, const Area& area);
void paint_mark_lines(Painter& p, const timeline::Timeline& line,
                      const std::vector<MarkGlyph>& marks, const Area& area);
Color mark_color(const Theme& theme, timeline::Mark::Kind kind);

// A line's marker: circle, square, triangle, diamond, ... so that color is never the only cue.
void paint_marker(Painter& p, std::size_t look, Vertex center, float radius, Color color);
void paint_cross(Painter& p, Vertex center, float half, Color color, float thickness);

}  // namespace charts
