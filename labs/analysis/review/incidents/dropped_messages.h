// Whether messages are still there when their subscriber can work again. A search has short faults and few
// requests. A real repair takes an hour, in which a buffer overflows and retries run out.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

struct DroppedMessages {
  Weakness weakness;
  bool is_certain = true;
};

// For the subscribers on whose writes the rules, or else the consistency, rely.
std::optional<DroppedMessages> find_dropped_messages(Runner& runner, const Design& design,
                                                     Topic topic);
// For survival, where any message counts, but a subscriber is soon back. Empty if there is none.
std::string doubt_about_brokers(const Design& design, const LoadResult& usual);

}  // namespace review
