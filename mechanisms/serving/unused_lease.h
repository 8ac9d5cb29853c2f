// A side cache answers a miss with a lease, and holds back other readers of the key until it is
// filled. A caller that uses the cache as its store has nothing to fill it from.
#pragma once
#include <string>

#include "mechanisms/serving/upstream_client.h"

namespace serving {

// Returns the result's lease to the cache, if it has one.
inline void return_unused_lease(Step& step, const std::string& key,
                                const UpstreamClient::Result& result) {
  if (result.reply.lease == 0) return;
  Request request;  // Its ID 0 belongs to no call, so the reply is ignored.
  request.function = Function::del;
  request.key = key;
  request.lease = result.reply.lease;
  step.send(result.from, request);
}

}  // namespace serving
