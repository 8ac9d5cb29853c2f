// The rows of a recording that match a filter, found incrementally each frame, so that a list of
// ten million events can be filtered while it is displayed and while it grows.
#pragma once
#include <chrono>
#include <cstdint>
#include <vector>

#include "labs/engine/timeline/filter.h"
#include "labs/engine/timeline/timeline.h"

namespace timeline {

class FilterSearch {
 public:
  explicit FilterSearch(const record::Recording& recording) : recording_(&recording) {}

  void begin(Filter filter);  // Restarts from the first row.
  // Continues for about `budget`; true once it has read all of [0, rows).
  bool advance(std::size_t rows, std::chrono::microseconds budget);

  std::size_t rows_scanned() const { return read_; }  // Rows looked at so far.
  std::size_t size() const { return filter_.matches_everything() ? read_ : hits_.size(); }
  std::size_t row_of_match(std::size_t i) const {
    return filter_.matches_everything() ? i : hits_[i];
  }
  // The number of results before this row, which is its index if it is a result.
  std::size_t matches_before(std::size_t row) const;
  bool is_match(std::size_t row) const;
  // The result after or before a row; kNone: there is none. From kNone: the first, the last.
  std::size_t next_match(std::size_t row) const;
  std::size_t previous_match(std::size_t row) const;
  const Filter& filter() const { return filter_; }

 private:
  const record::Recording* recording_;
  Filter filter_;
  std::vector<std::uint32_t> hits_;  // A timeline's row numbers fit in 32 bits.
  std::size_t read_ = 0;
};

}  // namespace timeline
