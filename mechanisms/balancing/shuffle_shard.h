// Shuffle sharding: each customer is dealt a hand of the backends. A customer who takes down their
// own hand takes down only those who hold the very same hand: with 2 of 8 backends, one in 28, where
// four fixed shards would lose one in 4. Colm MacCárthaigh, Workload isolation using
// shuffle-sharding (Amazon Builders' Library, 2019).
//
// The hand is chosen by rendezvous hashing, so every caller deals the same one, and a backend that
// joins or leaves changes at most one card of it.
#pragma once
#include <algorithm>
#include <vector>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/rng.h"

namespace balancing {

inline std::vector<core::NodeId> deal_hand(std::uint64_t customer,
                                           std::vector<core::NodeId> backends, std::size_t size) {
  std::ranges::sort(backends, {},
                    [&](core::NodeId id) { return core::derive_seed(customer, "hand", id); });
  backends.resize(std::min(size, backends.size()));
  return backends;
}

}  // namespace balancing
