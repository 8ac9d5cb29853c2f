// A shard's load: requests per second over the last complete window, and a uniform sample of the
// requested points (reservoir sampling, Vitter 1985, Algorithm R). The sample shows where to halve
// the load, which may differ from where to halve the bytes. CockroachDB's load-based splitting
// finds its split key this way.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/rng.h"
#include "mechanisms/core/time.h"
#include "mechanisms/partitioning/table.h"

namespace partitioning {

class LoadSample {
 public:
  explicit LoadSample(core::Duration window = std::chrono::seconds(10), std::size_t points = 128)
      : window_(window), points_(points) {}

  void record_request(core::Time now, std::string_view point, core::Rng& rng, bool read = true);
  // Advances the window. Call before reading.
  void roll_window(core::Time now);

  // Requests per second in the last complete window; for a range, estimated from the sample.
  double rate() const;
  double read_rate() const;  // Read-only requests.
  double rate(const Range& range) const;
  // The point that halves the load; empty if there is none. A cut that leaves more than three
  // quarters on one side is rejected: that indicates a single hot key, which no cut can split.
  std::string split_point(KeyOrder order) const;

  friend bool operator==(const LoadSample&, const LoadSample&) = default;

 private:
  struct Window {
    std::uint64_t requests = 0;
    std::uint64_t reads = 0;
    std::vector<std::string> sample{};
    friend bool operator==(const Window&, const Window&) = default;
  };
  core::Duration window_;
  std::size_t points_;
  core::Time begun_{};
  Window current_, last_;
};

}  // namespace partitioning
