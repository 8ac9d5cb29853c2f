#include "mechanisms/partitioning/load_sample.h"

#include <algorithm>

namespace partitioning {

void LoadSample::roll_window(core::Time now) {
  const auto passed = (now - begun_) / window_;
  if (passed <= 0) return;
  last_ = passed == 1 ? std::move(current_) : Window{};
  current_ = {};
  begun_ += passed * window_;
}

void LoadSample::record_request(core::Time now, std::string_view point, core::Rng& rng, bool read) {
  roll_window(now);
  ++current_.requests;
  current_.reads += read ? 1 : 0;
  if (current_.sample.size() < points_) current_.sample.emplace_back(point);
  else if (const std::uint64_t place = rng.below(current_.requests); place < points_)
    current_.sample[place] = point;
}

double LoadSample::rate() const {
  return static_cast<double>(last_.requests) * 1e9 / static_cast<double>(window_.count());
}

double LoadSample::read_rate() const {
  return static_cast<double>(last_.reads) * 1e9 / static_cast<double>(window_.count());
}

double LoadSample::rate(const Range& range) const {
  if (last_.sample.empty()) return 0;
  const auto in_it = std::count_if(last_.sample.begin(), last_.sample.end(),
                                   [&](const std::string& point) { return range.contains(point); });
  return rate() * static_cast<double>(in_it) / static_cast<double>(last_.sample.size());
}

std::string LoadSample::split_point(KeyOrder order) const {
  std::vector<std::string> sorted = last_.sample;
  std::sort(sorted.begin(), sorted.end());
  std::string best;
  std::size_t best_side = sorted.size();
  for (std::size_t i = 1; i < sorted.size(); ++i) {
    // Everything before the cut goes left. A cut cannot be inside a slot.
    std::string cut = align_split_point(order, sorted[i]);
    if (cut <= sorted[i - 1]) continue;
    const std::size_t side = std::max(i, sorted.size() - i);
    if (side < best_side) {
      best_side = side;
      best = std::move(cut);
    }
  }
  return 4 * best_side <= 3 * sorted.size() ? best : "";
}

}  // namespace partitioning
