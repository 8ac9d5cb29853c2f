// Which plots a run gets, and what their headers say. The window and the exports both use this.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "labs/output/charts/dashboard/outcome_plots.h"
#include "labs/output/charts/role_bars.h"

namespace charts {

// The plots that the lab's steps show. Then success and latency, and what the run's kinds declare:
// who leads, key metrics, the breaker of each connection, and backlogs. Some may have no samples.
std::vector<PlotSpec> default_plots(const timeline::Timeline& line,
                                    const std::vector<MetricInfo>& metrics, const guide::Lab& lab);
// Those that have samples or, if none has, the first few metrics that do.
std::vector<PlotSpec> plots_with_samples(const timeline::Timeline& line,
                                         const std::vector<MetricInfo>& metrics,
                                         std::vector<PlotSpec> plots);

// "Cache hit rate", "Breaker, API to Orders"
std::string plot_title(const timeline::Timeline& line, const PlotSpec& spec,
                       const std::vector<MetricInfo>& metrics);
// The figure that the stage shows too. Nullopt if the plot has none.
std::optional<PlotFigure> plot_figure(const timeline::Timeline& line, const PlotSpec& spec,
                                      const std::vector<MetricInfo>& metrics, core::Time at);
// The value of a line at the present moment, if it is a rate, a percentile or an outcome. It covers the same stretch
// as the figures on the stage, and not just the line's last piece. Nullopt for other lines, and in a run without requests.
std::optional<double> recent_value(const timeline::Timeline& line, const PlotSpec& spec,
                                   const std::vector<MetricInfo>& metrics, const PlotLine& curve,
                                   core::Time at, ColumnCache& columns);
// How many elections there were in (from, at], or that a leader is missing.
std::optional<PlotFigure> leader_figure(const LeaderHistory& leaders, core::Time from,
                                        core::Time at);

// Whether the plot is rows of bars, and not curves.
bool is_strip(const PlotSpec& spec, const std::vector<MetricInfo>& metrics);
// A group with several shards gets a row for each, and any other a row for each node. If that is
// more than `max_rows`, or the plot is about a connection, one row stands for all nodes.
std::vector<RoleRow> strip_rows(const timeline::Timeline& line, const PlotSpec& spec,
                                const std::vector<MetricInfo>& metrics, const TimeAxis& time,
                                core::Time until, std::size_t max_rows, LeaderHistory& leaders);

}  // namespace charts
