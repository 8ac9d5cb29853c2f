// A single comparison of two clocks over a network, and the clock filter, which picks the best of
// the last few (RFC 5905, sections 8 and 10; the bound of half the round trip is from Cristian:
// Probabilistic Clock Synchronization, 1989).
#pragma once
#include <optional>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/time/ntp/messages.h"

namespace ntp {

// Parts per billion of a duration. Does not overflow for up to several years and thousands of ppm.
core::Duration scale_ppb(core::Duration of, std::int64_t ppb);

struct Sample {
  core::Time taken{};           // T4: when the reply arrived, by the local clock.
  core::Duration offset{};      // The server's time minus the local time.
  core::Duration delay{};       // The round-trip time, excluding the server's processing time.
  core::Duration dispersion{};  // The server's clock error, plus local drift during the exchange.
  FIELDS(Sample, taken, offset, delay, dispersion)

  // The maximum distance of the true offset at T4 from `offset`, however asymmetric the delay was.
  core::Duration max_error() const { return delay / 2 + dispersion; }
};

// Computes a sample from the four timestamps; nullopt if they are impossible. `max_drift_ppb` is
// the local clock's.
std::optional<Sample> compute_sample(const Reply& reply, core::Time arrived,
                                     std::int64_t max_drift_ppb);

class ClockFilter {
 public:
  // Keeps the last `size` samples.
  void add(const Sample& sample, std::size_t size);
  bool empty() const { return samples_.empty(); }
  // The sample with the lowest delay, the latest on a tie: extra delay means extra error.
  const Sample& best() const;
  const Sample& newest() const { return samples_.back(); }
  // The root mean square distance of the other offsets from this one (section 10).
  core::Duration jitter(const Sample& chosen) const;
  const std::vector<Sample>& samples() const { return samples_; }
  friend bool operator==(const ClockFilter&, const ClockFilter&) = default;

 private:
  std::vector<Sample> samples_;  // The oldest first.
};

}  // namespace ntp
