// The plots of a run's Outcome: success and latency by endpoint, and the backlog of each
// subscription with its age.
#pragma once
#include <optional>
#include <string>

#include "labs/engine/outcome/outcome.h"
#include "labs/output/charts/plot_data.h"

namespace charts {

// What a plot's header says about the current moment.
struct PlotFigure {
  std::string value;
  outcome::Health health{};
};

// Whether the plot would give away what a metric of the users says: latency does for their timings,
// and success for the others.
bool tells_the_same(const timeline::Timeline& line, const PlotSpec& spec, const MetricInfo& metric);
bool has_outcome(const timeline::Timeline& line, const PlotSpec& spec);
std::string outcome_title(const PlotSpec& spec);
// Without lines. Its pieces are at least as long as `piece`.
PlotData empty_outcome_plot(const PlotSpec& spec, core::Duration piece);
void add_outcome_lines(PlotData& plot, const PlotSpec& spec, const timeline::Timeline& line,
                       const BucketGrid& grid, ColumnCache& columns);
// The value of the line with that name over `line.recent_outcome(at)`; NaN if it has none.
double recent_outcome_value(const timeline::Timeline& line, const PlotSpec& spec,
                            const std::string& name, core::Time at);
// From `line.recent_outcome(at)`. Nullopt if nothing has ended in that stretch.
std::optional<PlotFigure> outcome_figure(const timeline::Timeline& line, const PlotSpec& spec,
                                         core::Time at);

}  // namespace charts
