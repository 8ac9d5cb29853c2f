// A node's display state for its outbound calls, apart from the breakers that are not closed.
#pragma once
#include <vector>

#include "mechanisms/core/picture.h"
#include "mechanisms/partitioning/ownership_picture.h"

namespace serving {

struct UpstreamInsides {
  std::vector<core::BreakerCallStats> results;  // One per breaker.
  std::vector<core::AdmissionLimit> gates;      // Bulkheads, and the node's own admission limits.
  // Which node it calls for which keys, if routing depends on the key.
  partitioning::KeyOwnership owners;
  FIELDS(UpstreamInsides, results, gates, owners)
};

}  // namespace serving
