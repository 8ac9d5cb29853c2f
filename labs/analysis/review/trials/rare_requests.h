// Requests that are too rare for the steady state to judge. A plain run with enough of them would take
// hours, so the two things that they depend on are tried apart. They meet the queues of the full load
// while they are more frequent, and cold caches and closed connections while the other load is light.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

struct RareEndpoint {
  std::string name;
  double rate = 0;
  core::NodeId user{};  // One who sends it.

  std::string command() const { return "send " + std::to_string(user) + " call " + name; }
};

// Those of which the users send fewer than that in a second.
std::vector<RareEndpoint> endpoints_below(const Experiment& experiment, double limit);

// Goes on from that steady state, and keeps the worst stretch.
void add_rare_requests(const Experiment& warm, const Design& design, LoadResult& all);

// Sent more often, a rare request finds its value in a cache and never fails at what lies behind. So each
// cached one is also sent with TTLs that are shorter in proportion. The worse of its two samples counts.
void add_failures_of_misses(const Experiment& warm, const Design& design, LoadResult& calm);

// A light load that leaves rare requests at their rate, or gives them one that a long run can judge.
Pace pace_for_rare_requests(const Experiment& experiment);

}  // namespace review
