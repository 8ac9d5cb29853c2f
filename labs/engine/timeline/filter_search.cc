#include "labs/engine/timeline/filter_search.h"

#include <algorithm>

namespace timeline {

void FilterSearch::begin(Filter filter) {
  filter_ = std::move(filter);
  hits_.clear();
  read_ = 0;
}

bool FilterSearch::advance(std::size_t rows, std::chrono::microseconds budget) {
  if (filter_.matches_everything()) {
    read_ = rows;
    return true;
  }
  const auto until = std::chrono::steady_clock::now() + budget;
  // Bodies can be slow to read, so check the clock more often for them.
  const std::size_t batch = filter_.reads_bodies() ? 64 : 2048;
  while (read_ < rows) {
    const std::size_t stop = std::min(rows, read_ + batch);
    recording_->visit(read_, stop, [&](const record::Event& event, core::BytesView body) {
      if (filter_.matches(read_, event, body)) hits_.push_back(static_cast<std::uint32_t>(read_));
      ++read_;
    });
    if (std::chrono::steady_clock::now() >= until) break;
  }
  return read_ >= rows;
}

std::size_t FilterSearch::matches_before(std::size_t row) const {
  if (filter_.matches_everything()) return std::min(row, read_);
  return static_cast<std::size_t>(std::lower_bound(hits_.begin(), hits_.end(), row) -
                                  hits_.begin());
}

bool FilterSearch::is_match(std::size_t row) const {
  const std::size_t i = matches_before(row);
  return i < size() && this->row_of_match(i) == row;
}

std::size_t FilterSearch::next_match(std::size_t row) const {
  const std::size_t i = row == kNone ? 0 : matches_before(row + 1);
  return i < size() ? this->row_of_match(i) : kNone;
}

std::size_t FilterSearch::previous_match(std::size_t row) const {
  const std::size_t i = row == kNone ? size() : matches_before(row);
  return i > 0 ? this->row_of_match(i - 1) : kNone;
}

}  // namespace timeline
