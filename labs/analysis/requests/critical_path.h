// What a request has waited for at the machines on its way.
//
// Every event has one cause, so the chain from the answer back to the question has no gaps (Chow et
// al., The Mystery Machine, 2014). Along it, the world has recorded what its cores and disks were
// doing, and mechanisms have reported their waits for locks.
#pragma once
#include "labs/analysis/requests/requests.h"

namespace requests {

// Of the calls that a node makes at once, only the slowest that it waits for is on the path. This marks the others,
// and all that follows from a side branch.
void mark_side_branches(Trace& trace);

// Sets the trace's `stalls`, and marks the calls that have run beside a longer step of their caller.
void find_stalls(const timeline::Timeline& line, Trace& trace);

}  // namespace requests
