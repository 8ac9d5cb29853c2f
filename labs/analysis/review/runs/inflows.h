// How fast each step of each handler adds data, by following keys and values from the users and the timers
// through all calls and messages. What other steps delete or reset is taken off.
#pragma once
#include <limits>

#include "labs/analysis/review/runs/action_tally.h"
#include "labs/engine/world/system.h"

namespace review {

inline constexpr double kWeek = 7 * 86'400;  // Seconds.
inline constexpr double kCountless = std::numeric_limits<double>::infinity();

// The writes of one step, or those that users send to a store themselves.
struct Inflow {
  const world::Group* writer;
  std::string store{}, stem{};  // How its keys begin.
  double rate = 0, bytes = 0;   // Per second, and of each.
  double keys = 1;
  bool extends = false;                               // Its value, and does not replace it.
  double max_value = kCountless, quota = kCountless;  // For each key: in bytes, and in writes.

  double read_rate = 0;  // Of the steps that get such a value.

  double bytes_after(double length) const {
    return bytes * (extends ? rate * length : std::min(keys, rate * length));
  }
};
using Inflows = std::vector<Inflow>;

// Only a run shows how wide a fan-out is and how often a condition holds, so that comes from `measured`.
Inflows inflows_of(const world::System& system, const ActionCounts& measured);

}  // namespace review
