// Chance decides which node wins an election, and the other trials see only one winner. That matters if
// the candidates are in several regions.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

struct OtherLeader {
  std::string group;
  core::Region region{};
  LoadResult load{};
};
// One for each election that puts some shard's leader in a new region, as far as that is affordable.
std::vector<OtherLeader> try_other_leaders(Runner& runner, const Design& design, double rate);

}  // namespace review
