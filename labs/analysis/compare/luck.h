// Whether a run's figures, or a difference between runs, are luck. Each run is repeated with the same ten other seeds.
// The runs of one seed are paired, so that what the seed does to both cancels out.
#pragma once
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "labs/analysis/compare/run.h"

namespace compare {

inline constexpr std::size_t kLuckSeeds = 10;

struct FigureOverSeeds {
  std::vector<std::vector<double>> values;  // By run, then by seed. NaN: it was not measured.

  // Of the seeds that have the figure in both runs, those in which `run` has the lower value, and the higher.
  struct Duel {
    std::size_t seeds = 0, lower = 0, higher = 0;
    double mean = 0, other_mean = 0;
    bool is_significant = false;  // The paired 95 % interval of the difference does not hold 0.
  };
  Duel duel(std::size_t run, std::size_t other) const;

  // Over the seeds of `run` that have the figure.
  struct Range {
    std::size_t seeds = 0;
    double lowest = 0, highest = 0;
  };
  Range range(std::size_t run) const;
};

struct Luck {
  std::map<std::string, FigureOverSeeds> figures;  // By name.
  std::size_t with_refusals = 0;                   // Repetitions in which a command was refused.
};

// The figures of one repetition, by name. It is called on several threads at once.
using Measure = std::function<std::map<std::string, double>(const std::shared_ptr<const Run>&)>;

// Each run is repeated with its own commands, up to `until`. Throws replay::NotReproducible.
Luck try_other_seeds(const std::vector<std::shared_ptr<const Run>>& runs, core::Time until,
                     const Measure& measure, unsigned jobs, const Progress& progress);

}  // namespace compare
