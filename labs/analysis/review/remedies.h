// Applies a remedy of the handbook to a design.
#pragma once
#include "labs/analysis/review/design.h"
#include "labs/analysis/review/handbook.h"

namespace review {

struct Change {
  const Remedy* remedy = nullptr;
  std::string group;
  double growth = 1;  // For a remedy that adds capacity.
};

// Returns the change in words. If it does not apply, changes nothing or would give a system that is
// refused, the result is empty and the design stays as it is.
std::string apply_change(const Change& change, Design& design);

}  // namespace review
