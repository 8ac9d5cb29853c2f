// An HTTP interface to the world's store: every key is a resource.
//
//   GET /kv/KEY      200 and the value; 404 if there is none; 300 and one value per line after
//                    concurrent writes
//   PUT /kv/KEY      204: the body is the new value
//   POST /kv/KEY     204: the body was appended
//   DELETE /kv/KEY   204; 404 if there was none
//   GET or POST /api/ENDPOINT/KEY   200 and the result of that call. The body is its value
//   /oauth/..        see oauth.h
//   GET /            a help page
//   GET /healthz     200 while the gateway's client node is up
//
// 503: the operation failed. 504: its outcome is unknown. 501: the store does not support it.
// 401: it needs a valid token. 403: the token does not allow it.
#pragma once
#include "labs/gateways/gateways.h"

namespace gateways {

std::unique_ptr<Gateway> open_http(const GatewayContext& house, std::uint16_t port,
                                   const Limits& limits = {});

}  // namespace gateways
