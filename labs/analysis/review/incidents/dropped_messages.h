// Whether messages are still there when their subscriber can work again. A search has short faults and few
// requests. A real repair takes an hour, in which a buffer overflows and retries run out.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// For the subscribers on whose writes the rules, or else the consistency, rely.
std::optional<Weakness> find_dropped_messages(Runner& runner, const Design& design, Topic topic);

}  // namespace review
