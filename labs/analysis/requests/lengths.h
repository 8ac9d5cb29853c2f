// The latency distribution of recent requests, and the slowest ones. A live run is queried ten times per second, over up to a
// million requests, so finished requests are counted only once, slice by slice.
#pragma once
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "labs/analysis/requests/requests.h"

namespace requests {

// Latencies fall into bins, eight per doubling.
std::size_t length_bin(core::Duration took);
core::Duration length_of_bin(std::size_t bin);  // The bin's lower bound.

struct LengthBin {
  std::uint32_t good = 0, bad = 0;  // Bad: failed, unknown, or not ended.
};

class Lengths {
 public:
  static constexpr std::size_t kSlowest = 60;
  using Bins = std::pair<std::size_t, std::size_t>;  // A half-open range.

  // Covers requests that began in (`from`, `at`], as of `at`: unfinished ones count with their duration so far. `only` restricts
  // the search for the slowest to these bins.
  void look(const std::vector<Request>& all, core::Time from, core::Time at, const Bins* only = nullptr);
  std::size_t total() const { return total_; }
  // From bin first() on; the first and last are not empty.
  const std::vector<LengthBin>& bins() const { return bins_; }
  std::size_t first() const { return first_; }
  const std::vector<std::size_t>& slowest() const { return slowest_; }  // Request indexes, slowest first.
  std::size_t looked_at() const { return looked_at_; }                  // Individual requests examined so far, for tests.

 private:
  using Slow = std::pair<core::Duration, std::size_t>;
  // The requests that began within a tenth of a second, once nearly all have ended.
  struct Slice {
    core::Time ended{};
    std::map<std::size_t, LengthBin> bins;
    std::vector<Slow> slowest;
    std::vector<std::size_t> open;  // The rest; those of crashed clients never end.
  };
  const Slice* slice(const std::vector<Request>& all, std::size_t begin, std::size_t end, std::int64_t number);
  void add(const Slice& slice, const std::vector<Request>& all, core::Time at);
  void add(const Request& one, std::size_t index, core::Time at, const Bins* only);
  static void keep_slowest(std::vector<Slow>& slow);

  std::map<std::int64_t, Slice> known_;  // By number, from the start of the run.
  std::size_t total_ = 0, first_ = 0;
  std::vector<LengthBin> bins_, counted_;
  std::vector<Slow> slow_;
  std::vector<std::size_t> slowest_;
  std::size_t looked_at_ = 0;
};

}  // namespace requests
