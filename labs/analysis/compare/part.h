// Where two runs with a common history diverge: the first event that differs.
#pragma once
#include <string>

#include "labs/analysis/compare/figures.h"
#include "labs/engine/timeline/timeline.h"

namespace compare {

struct Parting {
  std::string why_not;                // Why they cannot be compared event by event, such as a different lab or seed.
  std::size_t row = timeline::kNone;  // kNone: they never diverge.
  core::Time at{};
  std::string baseline, other;  // Descriptions of that event in each run.
};

Parting part(const record::Recording& baseline, const record::Recording& other, const Progress& progress);

}  // namespace compare
