#include "labs/engine/outcome/totals.h"

#include <algorithm>
#include <cmath>

namespace outcome {

double Totals::Reading::operator[](std::size_t column) const {
  const double first = column < before_->size() ? (*before_)[column] : 0;
  const double second = column < after_->size() ? (*after_)[column] : 0;
  return first + (second - first) * fraction_;
}

std::uint64_t Totals::Reading::count(std::size_t column) const {
  return static_cast<std::uint64_t>(std::llround((*this)[column]));
}

std::uint64_t Totals::Reading::count_since(const Reading& earlier, std::size_t column) const {
  const std::uint64_t total = count(column);
  return total - std::min(total, earlier.count(column));
}

std::size_t Totals::add_columns(std::size_t count) {
  current_.resize(current_.size() + count);
  return current_.size() - count;
}

void Totals::save(core::Time tick) {
  constexpr std::size_t kMaxBytes = 4 << 20, kMinSnapshots = 16;
  saved_.push_back({.at = tick, .values = current_});
  const std::size_t bytes_each = 2 * sizeof(Snapshot) + current_.size() * sizeof(double);
  if (saved_.size() > std::max(kMinSnapshots, kMaxBytes / bytes_each)) thin_out();
}

// The newest quarter stays as it is.
void Totals::thin_out() {
  const std::size_t target = saved_.size() * 3 / 4, newest = saved_.size() / 4;
  while (true) {
    const auto old_end = saved_.end() - static_cast<std::ptrdiff_t>(newest);
    const auto is_near = [&](const Snapshot& a, const Snapshot& b) {
      return floor_to(a.at, old_spacing_) == floor_to(b.at, old_spacing_);
    };
    saved_.erase(std::unique(saved_.begin(), old_end, is_near), old_end);
    if (saved_.size() <= target) return;
    old_spacing_ *= 2;
  }
}

Totals::Reading Totals::read(core::Time at, core::Time now) const {
  Reading reading;
  if (at > now) {
    reading.before_ = reading.after_ = &current_;
    return reading;
  }
  const auto next = std::ranges::upper_bound(saved_, at, {}, &Snapshot::at);
  const Snapshot& before = next[-1];
  const core::Time after = next == saved_.end() ? now : next->at;
  reading.before_ = &before.values;
  reading.after_ = next == saved_.end() ? &current_ : &next->values;
  if (at > before.at)
    reading.fraction_ = core::to_ms(at - before.at) / core::to_ms(after - before.at);
  return reading;
}

std::size_t Totals::memory_usage() const {
  std::size_t values = current_.capacity();
  for (const Snapshot& snapshot : saved_) values += snapshot.values.capacity();
  return values * sizeof(double) + saved_.capacity() * sizeof(Snapshot);
}

}  // namespace outcome
