// Hybrid logical clocks: timestamps that order events like Lamport's but stay close to the physical
// clock, so they can be read as times (Kulkarni, Demirbas, Madappa, Avva, Leone: Logical Physical
// Clocks, 2014; figure 5).
//
// Guarantees
//   1. If one event happened before another, its stamp is smaller (theorem 1).
//   2. A stamp's time is never behind the node's physical clock, and never ahead of the fastest
//      clock it has heard from (theorem 2): if clocks are at most e apart, it is at most e ahead.
//   3. A stamp too far in the future is rejected, so one bad clock cannot drag all others forward
//      (section 5; CockroachDB's maximum offset).
#pragma once
#include <algorithm>
#include <compare>
#include <cstdint>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/time.h"

namespace clocks {

struct HybridStamp {
  core::Time time{};      // l: the highest physical time seen.
  std::uint64_t count{};  // c: distinguishes events with the same l.
  FIELDS(HybridStamp, time, count)
  friend auto operator<=>(const HybridStamp&, const HybridStamp&) = default;
};

struct HybridClock {
  HybridStamp last;
  FIELDS(HybridClock, last)

  // Stamps a local event or a send. `now` is this node's physical clock.
  HybridStamp tick(core::Time now) {
    if (now > last.time) return last = {now, 0};
    ++last.count;
    return last;
  }
  // Merges the stamp of a received message. Returns false, without merging, if the stamp is more
  // than `max_ahead` ahead of this clock; the message must then be rejected.
  bool on_receive(core::Time now, const HybridStamp& sent, core::Duration max_ahead) {
    if (sent.time > now && sent.time - now > max_ahead) return false;
    const core::Time furthest = std::max({now, last.time, sent.time});
    std::uint64_t count = 0;
    if (furthest == last.time) count = last.count + 1;
    if (furthest == sent.time) count = std::max(count, sent.count + 1);
    last = {furthest, count};
    return true;
  }
};

}  // namespace clocks
