// Aggregates the results of each cell's runs.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "labs/analysis/sweep/results_folder.h"

namespace sweep {

// The 95 % confidence interval for a share seen `hits` times out of `all`. This is Wilson's
// interval (1927), which stays within 0 and 1 and is accurate even for few runs and extreme shares.
// With no runs, nothing is known.
struct ConfidenceInterval {
  double low = 0, high = 1;
};
ConfidenceInterval wilson_interval(std::uint64_t hits, std::uint64_t trials);

// A run does not report a counter that it never incremented. Adds a 0 for each such run, or medians
// would come out too high.
void add_zero_counts(std::string_view figure, std::size_t runs, std::vector<double>& values);

struct Spread {
  std::uint64_t runs = 0;  // Runs that have the figure.
  double median = 0, p10 = 0, p90 = 0;
};
struct CellSummary {
  std::uint64_t cell = 0;
  std::vector<std::string> settings;
  std::uint64_t runs = 0, passed = 0, violated = 0;
  std::vector<std::optional<Spread>> figures;  // In the requested order; nullopt: no run has it.
};
// One per cell, in order, including cells without runs.
std::vector<CellSummary> summarize(const Grid& grid,
                                   const std::map<std::uint64_t, std::string>& lines,
                                   const std::vector<std::string>& figures);

// Resolves `a,b` to figures, by figure name or metric name. If empty: the figures that the lab's
// conditions mention, or else the run's length and client results. Throws BadSweep, which suggests
// the closest match.
std::vector<std::string> select_figures(const std::string& list, const guide::Lab& lab);

}  // namespace sweep
