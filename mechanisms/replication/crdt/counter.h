// A counter that goes up and down (the PN-counter of Shapiro, Preguiça, Baquero and Zawirski: A
// Comprehensive Study of Convergent and Commutative Replicated Data Types, 2011). Each replica changes only its own share, so
// shares never conflict. As in Cassandra, a share is one sum and its version, not two sums that grow.
//
// A share is named by the dot of its first add, and so can be removed without a trace. A replica whose
// share was overwritten starts a new one, which the removal of the old one cannot harm (Baquero,
// Almeida and Lerche: The Problem with Embedded CRDT Counters and a Solution, 2016).
#pragma once
#include <optional>

#include "mechanisms/replication/crdt/dots.h"

namespace crdt {

struct Counter {
  struct Share {
    std::uint64_t first{};  // The number of its dot.
    std::uint64_t adds{};
    std::int64_t sum{};  // Wraps around, because no replica can refuse another's add.
    FIELDS(Share, first, adds, sum)
  };
  std::map<ReplicaId, Share> shares{};
  FIELDS(Counter, shares)

  // The `first` of the replica's share, or 0 if it has no adds that `base` lacks.
  std::uint64_t open_share(ReplicaId replica, const Counter& base) const;
  // Returns the delta, and changes nothing.
  Counter add(Dot share, std::int64_t amount) const;
  void join(const Counter& other);
  // The same, but without the shares that either side has removed.
  void join(Counter other, JoinContexts seen);
  // The sum of the adds that `base` lacks; empty if there are none.
  std::optional<std::int64_t> sum_since(const Counter& base) const;
};

}  // namespace crdt
