#include "mechanisms/replication/crdt/dots.h"

#include <algorithm>

namespace crdt {

Dot VersionVector::next(ReplicaId replica) const {
  const auto it = counts.find(replica);
  return {.replica = replica, .number = it == counts.end() ? 1 : it->second + 1};
}

bool VersionVector::covers(const VersionVector& other) const {
  return std::ranges::all_of(other.counts, [&](const auto& last) {
    return contains({.replica = last.first, .number = last.second});
  });
}

std::uint64_t VersionVector::size() const {
  std::uint64_t total = 0;
  for (const auto& [replica, count] : counts) total += count;
  return total;
}

void VersionVector::advance_to(Dot dot) {
  if (!contains(dot)) counts[dot.replica] = dot.number;
}

void VersionVector::join(const VersionVector& other) {
  for (const auto& [replica, count] : other.counts)
    advance_to({.replica = replica, .number = count});
}

void CausalContext::insert(Dot dot) {
  if (prefix_.contains(dot)) return;
  beyond_.insert(dot);
  compact(dot.replica);
}

void CausalContext::join(const CausalContext& other) {
  prefix_.join(other.prefix_);
  for (const auto& [replica, count] : other.prefix_.counts) compact(replica);
  for (const Dot dot : other.beyond_) insert(dot);
}

void CausalContext::compact(ReplicaId replica) {
  auto dot = beyond_.lower_bound({.replica = replica});
  while (dot != beyond_.end() && *dot <= prefix_.next(replica)) {
    prefix_.advance_to(*dot);
    dot = beyond_.erase(dot);
  }
}

}  // namespace crdt
