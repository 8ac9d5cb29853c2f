// Durability: no write that was acknowledged before the `quiet` mark is lost. Set the mark while the
// nodes are down, so that no cache or lagging replica can explain an old value.
//
// A read after the mark has lost a write if everything that could have given its result had ended
// before that write began. A value that nobody wrote proves nothing, since it may have come from a
// transaction or from before the history.
#pragma once
#include "labs/analysis/check/linearizability.h"

namespace check {

Verdict check_durability(const History& history);

}  // namespace check
