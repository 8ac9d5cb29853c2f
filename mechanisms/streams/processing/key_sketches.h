// What a job knows about its keys over all windows, in fixed space: how many different ones there
// were (HyperLogLog), and which was the most frequent (count-min). The sketches are saved with the
// job's output, so they too count every event exactly once.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>

#include "mechanisms/core/picture.h"
#include "mechanisms/storage/sketches/count_min.h"
#include "mechanisms/storage/sketches/hyperloglog.h"

namespace streams {

struct KeySketches {
  storage::HyperLogLog distinct;
  storage::CountMin counts;
  std::string top_key{};
  // The true counts by hash, only to measure the errors. Given up when there are too many keys.
  std::optional<std::map<std::uint64_t, std::uint64_t>> exact{};
  FIELDS(KeySketches, distinct, counts, top_key, exact)

  static KeySketches of_size(std::size_t size, bool is_measured);
  void add(const std::string& key, std::uint64_t count);
  std::uint64_t distinct_keys() const;
  std::uint64_t top_count() const;
};

struct SketchReport {
  struct Estimate {
    std::uint64_t value{}, truth{};
    double measured_error{}, expected_error{};
    FIELDS(Estimate, value, truth, measured_error, expected_error)
  };
  Estimate distinct;
  std::string top_key;
  Estimate top_count;
  FIELDS(SketchReport, distinct, top_key, top_count)
  std::vector<core::Accuracy> accuracy() const;
};

// HyperLogLog's formula is a standard deviation, which one sketch cannot show. The meter gives the
// same keys to many, each with another hash function.
class SketchMeter {
 public:
  // None without the true counts.
  std::optional<SketchReport> measure(const KeySketches& sketches);

 private:
  double distinct_error(const KeySketches& sketches);

  std::vector<storage::HyperLogLog> trials_;
  std::set<std::uint64_t> inserted_;  // The keys that the trials have.
};

}  // namespace streams
