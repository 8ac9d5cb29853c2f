// The memcached text protocol on top of the world's store, for memccapable, memcslap and any
// memcached client.
//
// Read-modify-write commands (add, append, cas, incr, touch, ...) have exclusive access to their
// key among this gateway's clients. They use compare-and-swap if the store supports it, so that
// other writers' updates are not lost either. The unique value of gets and cas is a hash of the
// whole stored value. Only the gateway knows what flush_all hides, and forgets it when it closes.
#pragma once
#include "labs/gateways/gateways.h"

namespace gateways {

std::unique_ptr<Gateway> open_memcached(const GatewayContext& house, std::uint16_t port,
                                        const Limits& limits = {});

}  // namespace gateways
