// What a rare request does to the others. It may hold a worker for long, or start hours of work with its
// messages, and a soak would hardly meet it.
//
// Each kind is sent once to an idle system, which shows how long it lasts and how much work it is. It is
// then sent once under the full load. Whatever fails or is late there beyond the steady state is weighted
// by the request's rate, and added up over all kinds.
#pragma once
#include "labs/analysis/review/doubt.h"
#include "labs/analysis/review/trials/load.h"

namespace review {

// For the kinds of which a run of that length has only a few.
Doubt gap_in_rare_requests(const Design& design, const LoadResult& load, core::Duration length);

}  // namespace review
