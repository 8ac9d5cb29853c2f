// The latency distribution of recent requests, and the slowest ones. A live run is queried ten
// times per second, over up to a million requests, so finished requests are counted only once,
// slice by slice.
#pragma once
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "labs/analysis/requests/requests.h"

namespace requests {

// Latencies fall into bins, eight per doubling.
std::size_t latency_bin(core::Duration took);
core::Duration bin_lower_bound(std::size_t bin);  // The bin's lower bound.

struct LatencyBin {
  std::uint32_t good = 0, bad = 0;  // Bad: failed, unknown, or not ended.
};

class LatencyHistogram {
 public:
  static constexpr std::size_t kSlowest = 60;
  using BinRange = std::pair<std::size_t, std::size_t>;  // A half-open range.

  // Covers requests that began in (`from`, `at`], as of `at`: unfinished ones count with their
  // duration so far. `only` restricts the search for the slowest to these bins.
  void update(const std::vector<Request>& requests, core::Time from, core::Time at,
              const BinRange* only = nullptr);
  std::size_t total() const { return total_; }
  // From bin first_bin() on; the first and last are not empty.
  const std::vector<LatencyBin>& bins() const { return bins_; }
  std::size_t first_bin() const { return first_; }
  // Request indexes, slowest first.
  const std::vector<std::size_t>& slowest() const { return slowest_; }
  // Individual requests examined so far, for tests.
  std::size_t requests_examined() const { return looked_at_; }

 private:
  using SlowRequest = std::pair<core::Duration, std::size_t>;
  // The requests that began within a tenth of a second, once nearly all have ended.
  struct Slice {
    core::Time ended{};
    std::map<std::size_t, LatencyBin> bins;
    std::vector<SlowRequest> slowest;
    std::vector<std::size_t> open;  // The rest; those of crashed clients never end.
  };
  const Slice* cached_slice(const std::vector<Request>& requests, std::size_t begin,
                            std::size_t end, std::int64_t number);
  void add(const Slice& slice, const std::vector<Request>& requests, core::Time at);
  void add(const Request& request, std::size_t index, core::Time at, const BinRange* only);
  static void keep_slowest(std::vector<SlowRequest>& slow);

  std::map<std::int64_t, Slice> slice_cache_;  // By number, from the start of the run.
  std::size_t total_ = 0, first_ = 0;
  std::vector<LatencyBin> bins_, counted_;
  std::vector<SlowRequest> slow_;
  std::vector<std::size_t> slowest_;
  std::size_t looked_at_ = 0;
};

}  // namespace requests
