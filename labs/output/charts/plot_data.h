// One plot as lines of values over time, for one run or several overlaid. Only the width in pixels
// matters here: line_geometry.h turns the result into shapes, csv.h into a table.
#pragma once
#include <string>
#include <vector>

#include "labs/output/charts/axis.h"
#include "labs/output/charts/buckets.h"
#include "labs/output/charts/plot_spec.h"

namespace charts {

// A run in a plot. The first in a list is the main one; the others are overlaid on it.
struct PlotSource {
  const timeline::Timeline* line = nullptr;
  std::string name;
  core::Duration shift{};  // Added to its times.
  core::Time from{};  // Not drawn before this plot time, because it was identical to the first run.
  core::Time quiet_until{};  // The run is known up to here, though its last event may be earlier.
  bool is_faint = false;     // An earlier run, which only lies under the first.
};

struct PlotLine {
  std::string name;        // "S1", "p99", "S1 p99", "sum"
  std::size_t source = 0;  // Which run.
  std::size_t look = 0;    // Its color and marker; the same for the same line of every run.
  core::NodeId node = core::kNobody;
  double part = -1;  // The percentile, if it is one.
  // The value holds until it changes; otherwise, per-piece values joined by lines.
  bool stepped = true;
  bool band = false;  // Spans the minimum to the maximum sample.
  BucketGrid grid;    // In its own run's time.
  core::Duration shift{};
  std::vector<Bucket> cells;
  // Empty unless the line is too restless to read: smoothing.h. It is drawn instead of the cells.
  std::vector<Bucket> trend;

  const std::vector<Bucket>& drawn() const { return trend.empty() ? cells : trend; }
  // The cell at a plot time; null if out of range.
  const Bucket* at(core::Time at) const;
};

struct PlotData {
  std::string title, unit, help;
  core::Metric::Kind kind = core::Metric::Kind::gauge;
  bool rate = false;
  bool from_zero = false;
  double axis_floor =
      0;  // The axis reaches at least this value, so that harmless noise stays small.
  core::Duration piece{};  // For rates and percentiles: the time that each value covers.
  std::vector<PlotLine> lines;
  std::size_t looks = 0;           // The number of distinct line styles.
  double least = 0, greatest = 0;  // Over all visible lines; NaN: nothing is visible.
};

// `hidden` holds line names, or a hidden_run_key to hide a whole run.
std::string hidden_run_key(const std::string& run);
bool is_hidden(const PlotLine& line, const std::vector<PlotSource>& sources,
               const std::vector<std::string>& hidden);

// `pixels`: the plot's width. `piece`: roughly how many pixels each rate or percentile value
// covers.
PlotData plot_data(const PlotSpec& spec, const std::vector<MetricInfo>& metrics,
                   const std::vector<PlotSource>& sources, const TimeRange& shown, float pixels,
                   float piece, const std::vector<std::string>& hidden, ColumnCache& columns);

// Turns the lines of the nodes of each run into one, as a key metric's figure does.
void combine_node_lines(PlotData& plot, core::KeyMetric::Aggregation how, const TimeRange& shown,
                        float pixels);

// A line's value at a time, formatted for display: exact for stepped lines, otherwise from the
// surrounding piece.
std::string value_text_at(const PlotData& plot, const PlotLine& line, const PlotSource& source,
                          record::NameId name, core::Time at);

// Summarizes a selected range: "+240  100/s", "3 \u2192 5". For a timing, the percentile `part`, or
// p50 and p99 if that is negative.
std::string range_summary_text(const PlotSpec& spec, const MetricInfo& info,
                               const PlotSource& source, core::NodeId node, double part,
                               core::Time from, core::Time to, ColumnCache& columns);

}  // namespace charts
