// Ranks a run among many: reruns the same lab, settings and commands with other seeds, and shows
// where this run falls.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "labs/analysis/compare/figures.h"
#include "labs/engine/replay/recipe.h"

namespace compare {

// One of the run's figures, among those of the other runs that have it.
struct FigureRank {
  std::string name;
  double value = 0;            // This run's.
  std::vector<double> others;  // Ascending.
  // The share of other runs below it, with ties counting half: 0 is the lowest, 1 the highest.
  double fraction_below() const;
  double percentile(double part) const;  // Over the other runs.
};
struct RankResult {
  std::uint64_t seeds = 0;  // Others.
  // Runs in which a command was refused because its target did not exist.
  std::uint64_t with_refusals = 0;
  // Those that this run and at least two others have, ordered as in labs/guide/figures.h.
  std::vector<FigureRank> figures;
};

// The run's own seed is not among the others. `told` may throw.
RankResult rank_run(const replay::Recipe& recipe, std::uint64_t first_seed, std::uint64_t last_seed,
                    unsigned jobs, const Progress& progress);

// Counts in `bins` equal-width bins between the minimum and the maximum, and the bin that holds
// this run's value.
struct Histogram {
  double low = 0, high = 0;
  std::vector<std::size_t> counts;
  std::size_t marker = 0;
};
Histogram histogram_of(const FigureRank& rank, std::size_t bins);

}  // namespace compare
