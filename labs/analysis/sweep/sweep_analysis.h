// A sweep prepared for viewing: each cell's results, figure by figure. For heat maps, curves and
// distributions.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "labs/analysis/sweep/results_folder.h"

namespace sweep {

// The center of a cell's runs, and its uncertainty.
struct MedianEstimate {
  std::uint64_t runs = 0;
  double value = 0;  // Their median; for a share, the share in percent.
  // The 95 % confidence interval over all possible seeds. For a median it uses order statistics
  // only, so it is distribution-free; with fewer than 6 runs it is the full observed range. For a
  // share it is Wilson's interval.
  double low = 0, high = 0;
  double p10 = 0, p90 = 0;  // Of the runs themselves.
};

// The ranks between which the median lies with 95 % confidence (Conover, Practical Nonparametric
// Statistics, 3.2). `runs` > 0.
struct RankInterval {
  std::size_t low = 0, high = 0;
};
RankInterval median_rank_interval(std::size_t runs);

class SweepAnalysis {
 public:
  // Throws BadSweep when a line is damaged.
  explicit SweepAnalysis(const SweepResults& stored);

  const Grid& grid() const { return grid_; }
  // Those present; the target is grid().run_count().
  std::uint64_t run_count() const { return runs_; }
  // "passed" and "violated", which are shares in percent, followed by the runs' figures.
  const std::vector<std::string>& figure_names() const { return figures_; }
  static bool is_percentage(std::size_t figure) { return figure < 2; }
  // Ascending; 0 or 100 for a share. Empty if no run in that cell has it.
  const std::vector<double>& values(std::size_t figure, std::uint64_t cell) const {
    return values_[figure][cell];
  }
  MedianEstimate median_estimate(std::size_t figure, std::uint64_t cell) const;
  // The figure to show first: whether runs passed, if that varies; otherwise the one that differs
  // most clearly, meaning that the most pairs of cells have disjoint intervals. Figures for which
  // `counts` is true take precedence.
  std::size_t most_significant_figure(
      const std::function<bool(const std::string& figure)>& counts) const;
  // The cell with the given value index on every axis.
  std::uint64_t cell_at(const std::vector<std::size_t>& places) const;

 private:
  std::size_t count_significant_pairs(std::size_t figure) const;

  Grid grid_;
  std::uint64_t runs_ = 0;
  std::vector<std::string> figures_;
  std::vector<std::vector<std::vector<double>>> values_;  // By figure and cell.
};

}  // namespace sweep
