#include "labs/engine/timeline/min_max_pyramid.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "labs/engine/timeline/time_buckets.h"

namespace timeline {
namespace {

constexpr double kInfinity = std::numeric_limits<double>::infinity();
constexpr double kNoNumber = std::numeric_limits<double>::quiet_NaN();

}  // namespace

// NaN never enters a block's bounds, since all comparisons with it are false.
void MinMaxPyramid::Bounds::add(const Bounds& other) {
  least = other.least < least ? other.least : least;
  greatest = other.greatest > greatest ? other.greatest : greatest;
}

void MinMaxPyramid::append(core::Time at, double value) {
  const std::int64_t t = at.time_since_epoch().count();
  // Times in an untrusted file may go backwards, which would break searches.
  at_.push_back(at_.empty() ? t : std::max(t, at_.back()));
  values_.push_back(value);
  std::size_t count = values_.size();
  for (std::size_t k = 0; count % kFan == 0; ++k, count /= kFan) {
    Bounds block{kInfinity, -kInfinity};
    if (k == 0) widen_by_raw_samples(values_.size() - kFan, values_.size(), block);
    else
      for (std::size_t i = count - kFan; i < count; ++i) block.add(levels_[k - 1][i]);
    if (levels_.size() == k) levels_.emplace_back();
    levels_[k].push_back(block);
  }
}

std::size_t MinMaxPyramid::first_at_or_after(core::Time time) const {
  return at_.lower_bound_index(time.time_since_epoch().count());
}

// Gallops from the guess until the sample is bracketed. Samples are fairly regular, and a full
// binary search would miss the cache at every step.
std::size_t MinMaxPyramid::first_at_or_after(core::Time time, std::size_t begin,
                                             std::size_t guess) const {
  const std::int64_t t = time.time_since_epoch().count();
  std::size_t low = begin, high = size();  // The result is in [low, high].
  guess = std::clamp(guess, low, high);
  std::size_t step = 8;
  if (guess < high && at_[guess] < t) {
    low = guess + 1;
    while (high - low > step && at_[low + step] < t) {
      low += step + 1;
      step *= 4;
    }
    high = std::min(high, low + step);
  } else {
    high = guess;
    while (high - low > step && at_[high - step] >= t) {
      high -= step;
      step *= 4;
    }
    if (high - low > step) low = high - step + 1;
  }
  while (low < high) {
    const std::size_t middle = low + (high - low) / 2;
    if (at_[middle] < t) low = middle + 1;
    else high = middle;
  }
  return low;
}

bool MinMaxPyramid::value_at(core::Time time, double& value) const {
  const std::size_t after =
      time == core::Time::max() ? size() : first_at_or_after(time + core::Duration(1));
  if (after == 0) return false;
  value = values_[after - 1];
  return true;
}

void MinMaxPyramid::widen_by_raw_samples(std::size_t begin, std::size_t end, Bounds& range) const {
  if (begin >= end) return;
  const double* const values = values_.contiguous_from(begin);
  for (std::size_t i = 0; i < end - begin; ++i) range.add({values[i], values[i]});
}

// Handles the ragged ends at each level, then the rest one level up. The left and right ends are
// compared separately, so that the processor can do both in parallel.
MinMaxPyramid::Bounds MinMaxPyramid::bounds(std::size_t begin, std::size_t end) const {
  const std::size_t first = std::min(end, (begin + kFan - 1) / kFan * kFan);
  const std::size_t last = std::max(first, end / kFan * kFan);
  Bounds left{kInfinity, -kInfinity}, right = left;
  widen_by_raw_samples(begin, first, left);
  widen_by_raw_samples(last, end, right);
  begin = first / kFan;
  end = last / kFan;
  for (std::size_t k = 0; begin < end; ++k) {
    const BlockVector<Bounds>& level = levels_.data()[k];
    const std::size_t stop = std::min(end, (begin + kFan - 1) / kFan * kFan);
    if (begin < stop)
      for (const Bounds* at = level.contiguous_from(begin); begin < stop; ++begin) left.add(*at++);
    const std::size_t rest = std::max(begin, end / kFan * kFan);
    if (rest < end)
      for (const Bounds* at = level.contiguous_from(rest) + (end - rest); end > rest; --end)
        right.add(*--at);
    begin /= kFan;
    end /= kFan;
  }
  left.add(right);
  return left;
}

void MinMaxPyramid::bounds(std::size_t begin, std::size_t end, double& least,
                           double& greatest) const {
  if (begin >= end) return;
  Bounds range{least, greatest};
  range.add(bounds(begin, end));
  least = range.least;
  greatest = range.greatest;
}

void MinMaxPyramid::summarize_columns(core::Time from, core::Time to,
                                      std::vector<ColumnSummary>& out) const {
  const TimeBuckets parts(from, to, out.size());
  std::size_t begin = first_at_or_after(from), before = 0;
  for (std::size_t i = 0; i < out.size(); ++i) {
    const std::size_t end =
        first_at_or_after(core::Time(core::Duration(parts.begin(i + 1))), begin, begin + before);
    before = end - begin;
    out[i] = {};
    if (begin < end) {
      const Bounds range = bounds(begin, end);
      const bool numbers = range.least <= range.greatest;
      out[i] = {numbers ? range.least : kNoNumber, numbers ? range.greatest : kNoNumber,
                values_[begin], values_[end - 1], end - begin};
    }
    begin = end;
  }
}

bool MinMaxPyramid::value_range(core::Time from, core::Time to, double& least,
                                double& greatest) const {
  const std::size_t end = first_at_or_after(to);
  std::size_t begin =
      from == core::Time::max() ? size() : first_at_or_after(from + core::Duration(1));
  if (begin > 0) --begin;  // Include the value at `from`.
  if (begin >= end && (begin >= size() || time(begin) > from)) return false;
  const Bounds range = bounds(begin, std::max(end, begin + 1));
  if (!(range.least <= range.greatest)) return false;
  least = range.least;
  greatest = range.greatest;
  return true;
}

std::size_t MinMaxPyramid::memory_usage() const {
  std::size_t bytes = at_.memory_usage() + values_.memory_usage();
  for (const auto& level : levels_) bytes += level.memory_usage();
  return bytes;
}

}  // namespace timeline
