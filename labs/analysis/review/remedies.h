// Applies a remedy to a design. Each kind declares its own: see mechanisms/core/design/remedy.h.
#pragma once
#include "labs/analysis/review/design.h"

namespace review {

using core::Remedy;

// Those of any group and of the kinds of this system, each once, in the order in which to try them.
std::vector<const Remedy*> remedies_for(const world::System& system, core::Weakness weakness);

struct Change {
  const Remedy* remedy = nullptr;
  std::string group;
  double growth = 1;              // For a remedy that adds capacity.
  bool has_enough_cores = false;  // For the workers that it adds.
};

// Returns the change in words. If it does not apply, changes nothing or would give a system that is
// refused, the result is empty and the design stays as it is.
std::string apply_change(const Change& change, Design& design);

// Its workers mostly wait, so twice as many would fit on the same machines.
bool has_idle_cores(const world::System& system, const world::Group& group);

}  // namespace review
