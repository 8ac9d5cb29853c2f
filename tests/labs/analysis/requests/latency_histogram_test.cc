// Request durations counted slice by slice, compared with a plain count.
#include "labs/analysis/requests/latency_histogram.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "mechanisms/core/rng.h"

namespace requests {
namespace {

using namespace std::chrono_literals;

std::vector<Request> made(std::size_t count, core::Duration apart) {
  core::Rng rng(7);
  std::vector<Request> all;
  for (std::size_t i = 0; i < count; ++i) {
    Request request;
    request.row = i;
    request.at = core::kStart + apart * static_cast<std::int64_t>(i);
    request.took = core::Duration(
        static_cast<std::int64_t>(100'000 + rng.below(rng.chance(0.01) ? 900'000'000 : 9'000'000)));
    request.outcome = rng.chance(0.1) ? core::Outcome::failed : core::Outcome::ok;
    request.end = rng.chance(0.0001) ? timeline::kNone : i + 1;
    all.push_back(request);
  }
  return all;
}

TEST(LatencyHistogram, MatchAPlainCount) {
  const auto all = made(20'000, 1ms);
  LatencyHistogram lengths;
  core::Rng rng(1);
  for (int round = 0; round < 40; ++round) {
    const core::Time at = core::kStart +
                          core::Duration(static_cast<std::int64_t>(rng.below(21'000'000'000))),
                     from = at - 10s;
    std::size_t good = 0, bad = 0;
    std::vector<std::pair<core::Duration, std::size_t>> slow;
    for (std::size_t i = 0; i < all.size(); ++i) {
      const Request& request = all[i];
      if (request.at <= from || request.at > at) continue;
      const bool open = request.end == timeline::kNone || request.at + request.took > at;
      slow.emplace_back(open ? request.at - at : -request.took, i);
      ++(request.end != timeline::kNone && request.outcome == core::Outcome::ok ? good : bad);
    }
    std::sort(slow.begin(), slow.end());
    lengths.update(all, from, at);
    ASSERT_EQ(lengths.total(), good + bad);
    for (const LatencyBin& bin : lengths.bins()) {
      good -= bin.good;
      bad -= bin.bad;
    }
    EXPECT_EQ(good, 0u);
    EXPECT_EQ(bad, 0u);
    ASSERT_EQ(lengths.slowest().size(), std::min(slow.size(), LatencyHistogram::kSlowest));
    for (std::size_t i = 0; i < lengths.slowest().size(); ++i)
      ASSERT_EQ(lengths.slowest()[i], slow[i].second) << i;
  }
}

TEST(LatencyHistogram, ABarHoldsThoseThatFallIntoIt) {
  const auto all = made(5'000, 1ms);
  LatencyHistogram lengths;
  const LatencyHistogram::BinRange bar{latency_bin(2ms), latency_bin(4ms)};
  lengths.update(all, core::kStart, core::kStart + 6s, &bar);
  ASSERT_EQ(lengths.slowest().size(), LatencyHistogram::kSlowest);
  for (const std::size_t i : lengths.slowest()) {
    EXPECT_GE(all[i].took, bin_lower_bound(bar.first));
    EXPECT_LT(all[i].took, bin_lower_bound(bar.second));
  }
}

// A million requests at 50,000/s: each update counts only the new ones, not the half million in
// view.
TEST(LatencyHistogram, AMillionAreCountedOnce) {
  const auto all = made(1'000'000, 20us);
  LatencyHistogram lengths;
  lengths.update(all, core::kStart, core::kStart + 10s);
  const std::size_t first = lengths.requests_examined();
  for (int tenth = 1; tenth <= 100; ++tenth)
    lengths.update(all, core::kStart + 100ms * tenth, core::kStart + 10s + 100ms * tenth);
  EXPECT_LE((lengths.requests_examined() - first) / 100, 100'000u);
}

}  // namespace
}  // namespace requests
