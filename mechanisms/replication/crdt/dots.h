// How replicas name updates and remember which they have seen (Almeida, Shoker and Baquero: Delta
// State Replicated Data Types, 2018, section 7).
#pragma once
#include <compare>
#include <cstdint>
#include <map>
#include <set>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"

namespace crdt {

// A node that has lost its disk is a new replica, or it would number two updates alike.
struct ReplicaId {
  core::NodeId node{};
  std::uint64_t life{};
  FIELDS(ReplicaId, node, life)
  friend std::strong_ordering operator<=>(const ReplicaId&, const ReplicaId&) = default;
};

// The name of one update. Each replica numbers its own from 1.
struct Dot {
  ReplicaId replica{};
  std::uint64_t number{};
  FIELDS(Dot, replica, number)
  friend std::strong_ordering operator<=>(const Dot&, const Dot&) = default;
};

// The first so many updates of each replica (Parker et al., 1983).
struct VersionVector {
  std::map<ReplicaId, std::uint64_t> counts{};
  FIELDS(VersionVector, counts)

  Dot next(ReplicaId replica) const;
  bool contains(Dot dot) const { return dot.number < next(dot.replica).number; }
  bool covers(const VersionVector& other) const;
  std::uint64_t size() const;
  void advance_to(Dot dot);
  void join(const VersionVector& other);
};

// Any set of dots. It shrinks to a version vector as its gaps are filled.
class CausalContext {
 public:
  bool contains(Dot dot) const { return prefix_.contains(dot) || beyond_.contains(dot); }
  void insert(Dot dot);
  void join(const CausalContext& other);
  FIELDS(CausalContext, prefix_, beyond_)

 private:
  void compact(ReplicaId replica);

  VersionVector prefix_;
  std::set<Dot> beyond_;  // Each comes after a gap.
};

// What each side of a join had seen before it. A dot that one side has seen but does not hold was
// removed there, so a removal needs no tombstone.
struct JoinContexts {
  const CausalContext& ours;
  const CausalContext& theirs;
};

// Values, each under the dot of the update that added it.
template <class T>
using Dotted = std::map<Dot, T>;

template <class T>
void join_dotted(Dotted<T>& ours, const Dotted<T>& theirs, JoinContexts seen) {
  std::erase_if(ours, [&](const auto& entry) {
    return seen.theirs.contains(entry.first) && !theirs.contains(entry.first);
  });
  for (const auto& entry : theirs)
    if (!seen.ours.contains(entry.first)) ours.insert(entry);
}

}  // namespace crdt
