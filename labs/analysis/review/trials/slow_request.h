// Where the time of a slow request goes, by the same trace that the window's waterfall shows.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

struct SlowRequest {
  std::string breakdown;  // "1.52 s: 61 % in the queue of S2, 18 % on the CPU of S2"
  core::Duration took{};
  std::map<std::string, double> shares{};  // Of its time, by the group that held it up.
  double queued_share = 0, locked_share = 0, disk_share = 0, network_share = 0;
  // The ends of the connection on which it was under way for longest.
  record::NodeInfo caller{}, callee{};

  std::string slowest_group() const;  // Empty if the network has taken longer than any group.
};

// Records a short run at that load, and traces the request that is closest to its tail. Empty if none is
// nearly that slow, even while the timers run.
std::optional<SlowRequest> trace_slow_request(Runner& runner, const Design& design,
                                              const LoadResult& load);

}  // namespace review
