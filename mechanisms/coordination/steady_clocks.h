// For invariants about leases. Setting a clock, or a drift beyond the allowed rate, voids every lease
// that is measured by that clock.
#pragma once
#include <cmath>
#include <map>
#include <optional>
#include <utility>

#include "mechanisms/core/ground_truth.h"

namespace coordination {

class SteadyClocks {
 public:
  void look_at(const core::GroundTruth& truth, core::NodeId node, double max_drift) {
    const std::uint64_t changes = truth.clock_change_count(node);
    const double drift = std::abs(static_cast<double>(truth.drift_ppm(node))) / 1e6;
    if (std::exchange(changes_[node], changes) != changes || drift > max_drift)
      disturbed_ = truth.now();
  }
  // Any grant based on a wrong clock has expired after two lease periods.
  bool can_be_trusted(const core::GroundTruth& truth, core::Duration lease) const {
    return !disturbed_ || truth.now() > *disturbed_ + 2 * lease;
  }

 private:
  std::map<core::NodeId, std::uint64_t> changes_;  // Of each clock, at the last look.
  std::optional<core::Time> disturbed_;
};

}  // namespace coordination
