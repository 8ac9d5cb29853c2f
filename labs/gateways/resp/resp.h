// The Redis protocol, version 2 (redis.io/docs/reference/protocol-spec), on top of the world's
// store, for redis-cli, redis-benchmark and client libraries. It supports strings, with expiry.
// Commands and error texts match Redis 7 wherever Redis has an equivalent.
//
//   resp_codec         the wire format
//   resp_session       one client's connection
//   resp_store         one key in the backing store
//   resp_value         a value with an expiry
//   resp_transaction   MULTI and WATCH
//   resp_commands      the command table
//   resp_strings       commands on keys
//   resp_server        commands about the gateway itself
//   resp_slots         Redis Cluster: slot ownership
//   resp_streams       XADD ..
//   resp_channels      SUBSCRIBE ..
//
// A world sharded by slot (`placement.order=slot`) is a Redis Cluster: each shard node has a port,
// and a request for a key at the wrong port is redirected (`MOVED`). All ports lead to one client
// node, which finds the owner itself.
//
// Not implemented: types other than strings and streams, scripts, KEYS and SCAN (the cluster is
// accessed one key at a time), passwords. MSET and MGET handle their keys one by one, so
// they are not atomic.
#pragma once
#include <memory>

#include "labs/gateways/gateways.h"

namespace gateways {

std::unique_ptr<Gateway> open_resp(const GatewayContext& house, std::uint16_t port,
                                   const Limits& limits = {});

}  // namespace gateways
