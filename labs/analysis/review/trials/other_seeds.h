// Chance decides some things once and for all, such as who wins an election and where a connection
// lands. However long the other trials are, they see only one such start.
#pragma once
#include "labs/analysis/review/incidents/fault_diagnosis.h"

namespace review {

struct OtherSeed {
  std::uint32_t seed = 0;
  std::string difference{};  // As a clause: "`db` may elect a leader in Sydney".
  std::set<Topic> overturned{};
  Evidence run{};
};
// Those that put some shard's leader in a new place, and as many more as are cheap.
std::vector<OtherSeed> try_other_seeds(Runner& runner, const Design& design,
                                       const LoadResult& trial);

// A zone or a region is lost while it has leaders that are apart in the other trials, such as a primary
// and the leader of its monitors. That replaces a trial's impact if the design does not survive it.
void lose_leaders_together(Runner& runner, const Baseline& baseline, std::vector<Trial>& trials);

}  // namespace review
