// A recorded run's figures, by name: those that a sweep keeps for each run (labs/guide/figures.h),
// plus the means of timings and gauges. Computed for the whole run,
// or for the parts before and after a given time.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "labs/engine/record/recording.h"

namespace compare {

// Called periodically with the fraction done. It may throw to cancel the work; the exception
// propagates.
using Progress = std::function<void(double)>;

struct Figure {
  std::string name, unit;
  std::optional<double> value;  // Nullopt: this run never measured it.
};

std::vector<Figure> figures_of(const record::Recording& run, const Progress& progress);

// Events before the given time count towards the first half; events at or after it, towards the
// second.
struct SplitFigures {
  std::vector<Figure> before, after;
};
SplitFigures split_figures_at(const record::Recording& run, core::Time moment,
                              const Progress& progress);

}  // namespace compare
