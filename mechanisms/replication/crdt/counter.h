// A counter that goes up and down (the PN-counter of Shapiro, Preguiça, Baquero and Zawirski: A
// Comprehensive Study of Convergent and Commutative Replicated Data Types, 2011). Each replica changes only its own share, so
// shares never conflict. As in Cassandra, a share is one sum and its version, not two sums that grow.
#pragma once
#include <optional>

#include "mechanisms/replication/crdt/dots.h"

namespace crdt {

struct Counter {
  struct Share {
    std::uint64_t adds{};
    std::int64_t sum{};  // Wraps around, because no replica can refuse another's add.
    FIELDS(Share, adds, sum)
  };
  std::map<ReplicaId, Share> shares{};
  FIELDS(Counter, shares)

  // Returns the delta, and changes nothing.
  Counter add(ReplicaId replica, std::int64_t amount) const;
  void join(const Counter& other);
  // The sum of the adds that `base` lacks; empty if there are none.
  std::optional<std::int64_t> sum_since(const Counter& base) const;
};

}  // namespace crdt
