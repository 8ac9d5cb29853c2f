// Lamport clocks: a counter that gives each event a larger number than all events that happened
// before it (Time, Clocks, and the Ordering of Events in a Distributed System, 1978).
//
// Guarantees
//   1. If one event happened before another (earlier on the same node, or through a chain of
//      messages), its stamp is smaller.
//   2. With the node id as a tie-breaker, stamps totally order all events, identically on every
//      node (section "Ordering the events totally").
// The converse of 1 does not hold: a smaller stamp does not imply happened-before. For that, see
// vector_clock.h.
#pragma once
#include <algorithm>
#include <compare>
#include <cstdint>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"

namespace clocks {

// A stamp and the node that issued it: the total order of guarantee 2.
struct LamportStamp {
  std::uint64_t time{};
  core::NodeId node{};
  FIELDS(LamportStamp, time, node)
  friend auto operator<=>(const LamportStamp&, const LamportStamp&) = default;
};

struct LamportClock {
  std::uint64_t time{};  // Stamp of the last local event; 0: none yet.
  FIELDS(LamportClock, time)

  // Stamps a local event or a send: rule IR1.
  std::uint64_t tick() { return ++time; }
  // Stamps the receipt of a message that was sent at `sent`: rule IR2.
  std::uint64_t on_receive(std::uint64_t sent) { return time = std::max(time, sent) + 1; }
};

}  // namespace clocks
