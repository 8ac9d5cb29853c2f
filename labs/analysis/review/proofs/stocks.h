// A stock is whatever a check can run out of:
//
//   a number with a floor    `get seats require 1 add seats -1` passes once for each seat
//   the numbers of a counter `add taken limit 10` passes ten times, and so does an `up-to 10` after it
//   a value that is replaced `create seat:{key}` passes once, as does `expect state free put state sold`
//
// What is left of it is never negative. So a step that draws on it can happen only so often.
#pragma once
#include "labs/analysis/review/proofs/atomic_steps.h"

namespace review {

struct Stock {
  StoredKey key;
  const world::Group* store = nullptr;
  double initial = 0;  // The most that one key can begin with.
  // By the index of a step: the least that it takes, or as a negative number, the most that it puts back.
  std::map<std::size_t, double> takes{};
};

std::vector<Stock> find_stocks(const AtomicSteps& steps);

// For these two, `direction` is 1 for the highest value and -1 for the lowest.
// Of the keys that this step can mean by that change, before the run.
double initial_extreme(const AtomicStep& step, const KeyChange& change, double direction);
// Of that key after the step, whatever it was before. Nullopt if the step does not settle that.
std::optional<double> extreme_after(const AtomicStep& step, const KeyChange& change,
                                    double direction);

}  // namespace review
