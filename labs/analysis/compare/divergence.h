// Where two runs with a common history diverge: the first event that differs.
#pragma once
#include <string>

#include "labs/analysis/compare/figures.h"
#include "labs/engine/timeline/timeline.h"

namespace compare {

struct Divergence {
  // Why they cannot be compared event by event, such as a different lab or seed.
  std::string why_not;
  std::size_t row = timeline::kNone;  // kNone: they never diverge.
  core::Time at{};
  std::string baseline, other;  // Descriptions of that event in each run.
};

Divergence find_divergence(const record::Recording& baseline, const record::Recording& other,
                           const Progress& progress);

}  // namespace compare
