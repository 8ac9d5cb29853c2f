// The hops of a request whose messages do not name it, such as those between replicas. They are
// derived from which message caused which step: what a node sent because the request arrived, and
// what it had to hear before it could reply.
#pragma once
#include "labs/analysis/requests/message_tracker.h"
#include "labs/analysis/requests/requests.h"

namespace requests {

// Adds these hops to a trace that has its calls. `carried`: for a `send`, where its value went;
// null for other requests.
void add_relay_hops(const timeline::Timeline& line, Trace& trace, const MessageRoute* carried);

}  // namespace requests
