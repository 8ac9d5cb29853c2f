// Where the time of the slow requests goes, by the same traces that the window's waterfall shows.
#pragma once
#include "labs/analysis/requests/requests.h"
#include "labs/analysis/review/trials/load.h"

namespace review {

// The mean of a dozen. One alone may have been slow for a rare reason.
struct SlowRequests {
  // One way in which they spend their time, at any node of a group.
  struct Part {
    requests::Activity activity{};
    std::string group{}, callee{};  // Of the nodes that the activity names.
    double share = 0;
  };
  double mean_ms = 0;
  std::vector<Part> parts{};  // The largest first.
  // The ends of the connection on which they were under way for longest.
  record::NodeInfo caller{}, callee{};

  double share_of(requests::Cause cause) const;
  double share_of(const std::string& group) const;  // Empty: the network.
  double contended_share() const;                   // For which other requests were in their way.
  const Part* longest_contention() const;           // Null if there is none.
  std::string slowest_group() const;  // Empty if the network has taken longer than any group.
  // "They spend 61 % of their time in the queue of `api`, and 18 % on the CPU of `db`."
  std::string breakdown() const;
};

// Runs that load again, and traces requests that are about as slow as its tail. Empty if there are none, even
// while the timers run.
std::optional<SlowRequests> trace_slow_requests(Runner& runner, const Design& design,
                                                const LoadResult& load);

}  // namespace review
