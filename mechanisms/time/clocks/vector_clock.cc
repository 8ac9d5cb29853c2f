#include "mechanisms/time/clocks/vector_clock.h"

#include <algorithm>

namespace clocks {

void VectorClock::merge(const VectorClock& other) {
  for (const auto& [node, count] : other.counts) {
    std::uint64_t& mine = counts[node];
    mine = std::max(mine, count);
  }
}

bool VectorClock::covers(const VectorClock& other) const {
  return std::all_of(other.counts.begin(), other.counts.end(),
                     [this](const auto& entry) { return of(entry.first) >= entry.second; });
}

CausalOrder compare(const VectorClock& a, const VectorClock& b) {
  const bool knows_b = a.covers(b), knows_a = b.covers(a);
  if (knows_a && knows_b) return CausalOrder::equal;
  if (knows_a) return CausalOrder::before;
  return knows_b ? CausalOrder::after : CausalOrder::concurrent;
}

}  // namespace clocks
