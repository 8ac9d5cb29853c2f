// An append-only series of samples, with the minimum and maximum of every block of 16, 256, ... Ten
// million samples draw as fast as a few thousand, since each pixel column reads only a few blocks.
#pragma once
#include <cstdint>
#include <vector>

#include "labs/engine/timeline/block_vector.h"
#include "mechanisms/core/time.h"

namespace timeline {

// What one pixel column of a plot shows of a series.
struct ColumnSummary {
  double least = 0, greatest = 0;  // NaN if the column has only NaN samples.
  double first = 0, last = 0;
  std::size_t samples = 0;  // 0: none fell into this column.
};

class MinMaxPyramid {
 public:
  void append(core::Time at, double value);  // In order of time.
  std::size_t size() const { return at_.size(); }
  core::Time time(std::size_t i) const { return core::Time(core::Duration(at_[i])); }
  double value(std::size_t i) const { return values_[i]; }
  // The first sample at or after a time; size(): none.
  std::size_t first_at_or_after(core::Time time) const;
  // The same, starting at sample `begin`. Fast if the result is near `guess`.
  std::size_t first_at_or_after(core::Time time, std::size_t begin, std::size_t guess) const;
  // The value at a time: that of the last sample at or before it. False: there is none yet.
  bool value_at(core::Time time, double& value) const;
  // [from, to) cut into `out.size()` columns of equal width.
  void summarize_columns(core::Time from, core::Time to, std::vector<ColumnSummary>& out) const;
  // The minimum and maximum within [from, to), including the value at `from`. False: there is no
  // value.
  bool value_range(core::Time from, core::Time to, double& least, double& greatest) const;
  // Widens the bounds to cover samples [begin, end), ignoring NaN.
  void bounds(std::size_t begin, std::size_t end, double& least, double& greatest) const;
  std::size_t memory_usage() const;

 private:
  static constexpr std::size_t kFan = 16;
  struct Bounds {
    double least, greatest;
    void add(const Bounds& other);
  };
  // Within one block of 16.
  void widen_by_raw_samples(std::size_t begin, std::size_t end, Bounds& range) const;
  Bounds bounds(std::size_t begin, std::size_t end) const;  // begin < end.

  BlockVector<std::int64_t> at_;
  BlockVector<double> values_;
  // levels_[k][i] covers samples [i * kFan^(k+1), (i+1) * kFan^(k+1)); only complete blocks are
  // stored.
  std::vector<BlockVector<Bounds>> levels_;
};

}  // namespace timeline
