// Searches for a run that breaks the required consistency: a few users contend for a few keys, while
// nodes crash, pause, lag and are cut off. A run that is found keeps only the faults that it needs.
#pragma once
#include "labs/analysis/review/design.h"
#include "labs/analysis/review/runs/experiment.h"

namespace review {

struct ConsistencyResult {
  bool is_broken = false;
  std::size_t runs = 0, reads = 0;  // That a checker has judged.
  std::string sentence{};           // What broke. Or why nothing could be judged, if that is known.
  std::string store{}, cache{};     // Where it broke.
  Evidence run{};
};

ConsistencyResult search_consistency(Runner& runner, const Design& design, std::size_t runs,
                                     bool shrinks);

}  // namespace review
