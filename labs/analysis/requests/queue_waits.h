// Separates waiting from work: how long a request waited in the queue of each node that it visited.
#pragma once
#include "labs/analysis/requests/requests.h"

namespace requests {

// Sets `waited` for all hops to nodes with workers. A queue normally measures each request's wait.
// For nodes that do not, it is inferred: a worker sets a timer when it takes a request, and sends
// the request's messages when that timer fires.
void find_queue_waits(const timeline::Timeline& line, Trace& trace);

}  // namespace requests
