// What the world knows but no node can: the true time and every node's clock. Invariants about time
// use it; nodes never see it.
#pragma once
#include <cstdint>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/time.h"

namespace core {

class GroundTruth {
 public:
  virtual Time now() const = 0;
  // The node's current clock reading.
  virtual Time clock(NodeId node) const = 0;
  // Microseconds gained per second.
  virtual std::int64_t drift_ppm(NodeId node) const = 0;
  // How often the clock was set or its drift changed. While this is constant, the clock runs at a
  // steady rate.
  virtual std::uint64_t clock_change_count(NodeId node) const = 0;

 protected:
  ~GroundTruth() = default;
};

}  // namespace core
