// Where a change stands in the causal order.
#pragma once
#include "mechanisms/time/clocks/vector_clock.h"

namespace editing {

using Version = clocks::VectorClock;  // How many changes of each author have been applied.

struct Stamp {
  core::NodeId author{};
  Version context{};  // What the author had applied before.
  FIELDS(Stamp, author, context)

  bool is_in(const Version& version) const { return context.of(author) < version.of(author); }
};

}  // namespace editing
