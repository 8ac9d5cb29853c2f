// What one plot shows, as chosen by the user or by default for a lab. A short text form is used to
// save a lab's plots:
//
//   metric consensus_term nodes=max            one line for the maximum over all nodes
//   metric user_latency_ms node=C1 samples log tall=2
//   metric user_answers_total total
//   roles servers                              role history: one row per node of that group
//   metric breaker_state group=api to=orders   of one connection
//   outcome success                            by endpoint; with `groups`, by group of users
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/timeline/timeline.h"
#include "labs/guide/lab.h"
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/metric.h"

namespace charts {

struct PlotSpec {
  enum class Kind : std::uint8_t { metric, roles, outcome } what = Kind::metric;
  enum class NodeAggregation : std::uint8_t { each, sum, max, one } nodes = NodeAggregation::each;
  std::string name;   // The metric's name; for roles, the group's; or one of guide::kOutcomePlots.
  std::string node;   // If the plot is for a single node.
  std::string group;  // If it is for the nodes of a single group,
  std::string to;     // and for their connection to this group.
  bool by_group = false;  // For success and latency: a line for each group of users.
  bool log = false;
  bool total = false;    // For a counter: show the total instead of the rate.
  bool samples = false;  // For a timing: show minimum to maximum instead of percentiles.
  int tall = 1;          // Height multiplier: 1 to 4.

  friend bool operator==(const PlotSpec&, const PlotSpec&) = default;
};

std::string text_of(const PlotSpec& spec);
// Nullopt if the text is invalid.
std::optional<PlotSpec> parse_plot_spec(std::string_view text);

// A metric that the kinds of a run's nodes declare, or that a recording of unknown kinds has.
struct MetricInfo {
  std::string name;
  core::Metric::Kind kind = core::Metric::Kind::gauge;
  std::string unit, help;
  std::vector<core::NodeId> nodes;    // The nodes that may have it.
  std::vector<std::string> states{};  // For a metric drawn as a state strip.
  const core::Metric* declared = nullptr;
  const core::KeyMetric* key = nullptr;  // If a kind of this run has it as a key metric.
};
// In declaration order; undeclared metrics come last.
std::vector<MetricInfo> metrics_of(const timeline::Timeline& line);
const MetricInfo* find_metric(const std::vector<MetricInfo>& metrics, std::string_view name);
// The id of a metric's name in a recording; 0: it does not occur.
record::NameId name_id(const record::Recording& recording, std::string_view name);
// Null unless the plot shows a metric that the run knows.
const MetricInfo* metric_of(const PlotSpec& spec, const std::vector<MetricInfo>& metrics);
// The nodes whose metric the plot shows.
std::vector<core::NodeId> plotted_nodes(const timeline::Timeline& line, const PlotSpec& spec,
                                        const MetricInfo& info);
// The name under which their samples are recorded; 0: there are none.
record::NameId series_id(const timeline::Timeline& line, const PlotSpec& spec);
// A display title, such as "Replication lag" for consensus_replication_lag_entries.
std::string title_of(const PlotSpec& spec, const std::vector<MetricInfo>& metrics);

// Whether the run has anything for this plot to draw so far.
bool has_samples(const timeline::Timeline& line, const PlotSpec& spec);
// Of a `plot` line in a lab's `show` block.
PlotSpec plot_spec_of(const guide::Direction::Item& plot);

}  // namespace charts
