// Keeps mirrored requests (gateway/mirror.h) from changing anything.
#pragma once
#include "mechanisms/serving/request_queue.h"
#include "mechanisms/serving/routing.h"

namespace serving {

// Whether this request may change something there even if it is marked as a copy. A service sees the mark and skips its own writes, but a store ignores it, and a client library does not carry it.
bool writes_despite_mark(const Request& request, const core::Connection& callee);

// The rule for every node that passes requests on, before it caches, archives or sends anything: if the request is a copy that would change `callee`, which may be the real store, it is answered here. Returns whether it was.
bool try_skip_shadow_write(Step& step, RequestQueue& queue, Ticket ticket,
                           const core::Connection& callee);

}  // namespace serving
