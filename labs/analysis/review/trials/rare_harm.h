// What a rare request does to the others. It may hold a worker for long, or start hours of work with its
// messages, and a soak would hardly meet it.
//
// Each kind is sent once to an idle system, which shows how long it lasts and how much work it is. It is
// then sent once under the full load. Whatever fails or is late there beyond the steady state is weighted
// by the request's rate, and added up over all kinds. One request is only one draw of its random times,
// so long ones are sent in several bands, from their faster half to their slowest hundredth.
// Long ones are also sent several at once, for the share of the time in which they overlap.
// Its aftermath counts too, and so does the next run of each timer that reads what it has written.
#pragma once
#include "labs/analysis/review/doubt.h"
#include "labs/analysis/review/trials/load.h"

namespace review {

// For the kinds of which a run of that length has only a few. Adds to `dollars` what follows them in a month.
Doubt gap_in_rare_requests(const Design& design, const LoadResult& load, core::Duration length,
                           double& dollars);
// Whether more than the `allowed` share of some kind times out by itself, if that run has too few to tell.
Doubt gap_in_slow_requests(const Design& design, const LoadResult& load, core::Duration length,
                           double allowed);

}  // namespace review
