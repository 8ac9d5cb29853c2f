#include "mechanisms/time/ntp/selection.h"

#include <algorithm>

#include "mechanisms/core/check.h"

namespace ntp {
namespace {

// The points contained in at least `wanted` intervals lie between these two; low > high: there are
// none.
struct Intersection {
  core::Duration low = core::Duration::max(), high = core::Duration::min();
};

Intersection find_intersection(const std::vector<Candidate>& candidates, std::size_t wanted) {
  // The number of intervals that contain a point changes only at their ends.
  std::vector<core::Duration> ends;
  for (const Candidate& candidate : candidates) {
    ends.push_back(candidate.low());
    ends.push_back(candidate.high());
  }
  Intersection found;
  for (const core::Duration point : ends) {
    const auto holds = [&](const Candidate& candidate) {
      return candidate.low() <= point && point <= candidate.high();
    };
    if (static_cast<std::size_t>(std::count_if(candidates.begin(), candidates.end(), holds)) <
        wanted)
      continue;
    found.low = std::min(found.low, point);
    found.high = std::max(found.high, point);
  }
  return found;
}

}  // namespace

std::vector<Candidate> select_survivors(const std::vector<Candidate>& candidates) {
  // Assume as few falsetickers as possible, and always fewer than half.
  for (std::size_t liars = 0; 2 * liars < candidates.size(); ++liars) {
    const Intersection agreed = find_intersection(candidates, candidates.size() - liars);
    std::vector<Candidate> survivors;
    for (const Candidate& candidate : candidates)
      if (candidate.low() <= agreed.high && candidate.high() >= agreed.low)
        survivors.push_back(candidate);
    if (!survivors.empty()) return survivors;
  }
  return {};
}

CombinedOffset combine_offsets(const std::vector<Candidate>& survivors) {
  CHECK(!survivors.empty());
  const core::Duration base = survivors.front().offset;
  double weights = 0, sum = 0;
  for (const Candidate& candidate : survivors) {
    const double weight =
        1 / static_cast<double>(std::max<core::Duration::rep>(candidate.distance.count(), 1));
    weights += weight;
    sum += weight * static_cast<double>((candidate.offset - base).count());
  }
  CombinedOffset combined{base + core::Duration(static_cast<core::Duration::rep>(sum / weights)),
                          {}};
  for (const Candidate& candidate : survivors)
    combined.bound = std::max(
        combined.bound, std::chrono::abs(candidate.offset - combined.offset) + candidate.distance);
  return combined;
}

}  // namespace ntp
