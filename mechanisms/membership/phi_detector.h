// The phi accrual failure detector (Hayashibara, Defago, Yared, Katayama: The phi Accrual Failure
// Detector, 2004), as used in Cassandra and Akka. It learns the distribution of gaps between
// heartbeats; phi measures how unlikely the current silence is. At phi = 1, a live node is silent
// this long in 1 case out of 10; at phi = 3, in 1 out of 1,000 (section 4.2).
//
//   phi(t) = -log10(P(the next heartbeat comes later than t)), assuming normally distributed gaps
//
// A plain object, one per monitored node.
#pragma once
#include <array>
#include <vector>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace membership {

class PhiDetector {
 public:
  struct Settings {
    double threshold = 8;
    std::uint32_t window = 100;
    core::Duration min_deviation = std::chrono::milliseconds(10);
    FIELDS(Settings, threshold, window, min_deviation)
    static constexpr auto kDeclared =
        std::array{core::Setting{"threshold", "0.5", "100", "",
                                 "A node is considered dead at this phi: 8 means that one in 10^8 "
                                 "such silences would be a false alarm."},
                   core::Setting{"window", "2", "10000", "heartbeats",
                                 "How many gaps between heartbeats it remembers."},
                   core::Setting{"min_deviation", "1us", "1h", "",
                                 "The minimum standard deviation of the gaps. Without it, a very "
                                 "steady network causes false alarms."}};
  };

  PhiDetector() = default;  // Monitors no node.
  // Until it has seen a few gaps, it assumes a mean of `expected` and a high variance.
  PhiDetector(const Settings& settings, core::Duration expected, core::Time now);

  void on_heartbeat(core::Time now);
  // Phi for the current silence. 0: nothing unusual.
  double phi(core::Time now) const;
  // When phi will reach the threshold if no heartbeat arrives.
  core::Time deadline() const;
  bool suspects(core::Time now) const { return now >= deadline(); }

  core::Duration mean() const { return core::Duration(static_cast<core::Duration::rep>(mean_)); }
  core::Duration deviation() const {
    return core::Duration(static_cast<core::Duration::rep>(deviation_));
  }
  friend bool operator==(const PhiDetector&, const PhiDetector&) = default;

 private:
  void update_estimate();

  Settings settings_;
  core::Time last_{};
  std::vector<double> gaps_;  // In ns. A ring buffer once full: `next_` is the oldest.
  std::size_t next_ = 0;
  double mean_ = 0, deviation_ = 1;  // In ns.
  // Standard deviations above the mean at which phi reaches the threshold.
  double threshold_deviations_ = 0;
};

// -log10 of the chance that a normally distributed value is more than `deviations` above its mean.
double phi_of(double deviations);

}  // namespace membership
