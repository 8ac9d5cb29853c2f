// What a request has waited for at the machines on its way.
//
// Every event has one cause, so the chain from the answer back to the question has no gaps (Chow et
// al., The Mystery Machine, 2014). Along it, the world has recorded what its cores and disks were
// doing, and mechanisms have reported their waits for locks.
#pragma once
#include "labs/analysis/requests/requests.h"

namespace requests {

// Sets the trace's `stalls`.
void find_stalls(const timeline::Timeline& line, Trace& trace);

}  // namespace requests
