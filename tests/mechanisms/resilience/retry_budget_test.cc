// Finagle's RetryBudget (user's guide, "Retries") and gRPC's retry throttling (gRFC A6).
#include "mechanisms/resilience/retry_budget.h"

#include <gtest/gtest.h>

#include <deque>

#include "mechanisms/core/rng.h"

namespace resilience {
namespace {

using namespace std::chrono_literals;

RetryBudget::Settings share_of(double share, double floor) {
  RetryBudget::Settings settings;
  settings.share = share;
  settings.min_retries = floor;
  return settings;
}

int retries_at(RetryBudget& budget, core::Time now) {
  int many = 0;
  while (many < 100'000 && budget.try_retry(now)) ++many;
  return many;
}

// Finagle: percentCanRetry 0.2 allows two retries per ten requests; minRetriesPerSec covers clients
// that have just started.
TEST(RetryBudget, AllowsAShareOfTheRequestsPlusAFloor) {
  for (const double floor : {0.0, 10.0}) {
    RetryBudget budget(share_of(20, floor));
    for (int i = 0; i < 1000; ++i) budget.on_request(core::kStart);
    EXPECT_EQ(retries_at(budget, core::kStart), 200 + 10 * static_cast<int>(floor));
    EXPECT_FALSE(budget.try_retry(core::kStart + 1s));
  }
}

TEST(RetryBudget, RequestsOlderThanTheWindowBuyNothing) {
  RetryBudget budget(share_of(20, 0));
  for (int i = 0; i < 1000; ++i) budget.on_request(core::kStart);
  EXPECT_TRUE(budget.try_retry(core::kStart + 8s));
  EXPECT_FALSE(budget.try_retry(core::kStart + 10s));
}

TEST(RetryBudget, RetriesOlderThanTheWindowAreForgiven) {
  RetryBudget budget(share_of(0, 1));
  EXPECT_EQ(retries_at(budget, core::kStart), 10);
  EXPECT_EQ(retries_at(budget, core::kStart + 9s), 0);
  EXPECT_EQ(retries_at(budget, core::kStart + 10s), 10);
}

// Guarantee 1, over any ten consecutive slices of those that it counts.
TEST(RetryBudget, NoOrderOfCallsGetsMoreThanTheShareAndTheFloorInAnyWindow) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    core::Rng rng(seed);
    RetryBudget budget(share_of(20, 3));
    std::deque<std::pair<std::int64_t, bool>> seen;  // The slice, and whether it was a retry.
    core::Time now{};
    int refused = 0, retries = 0, requests = 0;
    for (int i = 0; i < 20'000; ++i) {
      now += rng.between(0ms, rng.chance(0.01) ? 3000ms : 10ms);
      const std::int64_t slice = now.time_since_epoch() / 1s;
      while (!seen.empty() && seen.front().first <= slice - 10) {
        (seen.front().second ? retries : requests) -= 1;
        seen.pop_front();
      }
      const bool retry = rng.chance(0.5);
      if (!retry) budget.on_request(now);
      else if (!budget.try_retry(now)) {
        ++refused;
        continue;
      }
      seen.emplace_back(slice, retry);
      (retry ? retries : requests) += 1;
      if (retry) {
        ASSERT_LE(retries, 0.2 * requests + 30);
      }
    }
    EXPECT_GT(refused, 1000);
  }
}

// The storm that a budget prevents: with three retries per call, a dead service sees four times its
// load; with a 20% budget, 1.2 times.
TEST(RetryBudget, KeepsTheLoadOnADeadServiceNearNormalInsteadOfFourfold) {
  for (const BudgetType kind : {BudgetType::none, BudgetType::share, BudgetType::tokens}) {
    auto settings = share_of(20, 0);
    settings.budget = kind;
    RetryBudget budget(settings);
    double sent = 0;
    for (int call = 0; call < 10'000; ++call) {
      const core::Time now = core::kStart + call * 1ms;
      budget.on_request(now);
      ++sent;
      budget.on_failure();
      for (int retry = 0; retry < 3 && budget.try_retry(now); ++retry) {
        ++sent;
        budget.on_failure();
      }
    }
    if (kind == BudgetType::none) {
      EXPECT_EQ(sent, 40'000);
    }
    if (kind == BudgetType::share) {
      EXPECT_NEAR(sent, 12'000, 10);
    }
    if (kind == BudgetType::tokens) {
      EXPECT_LT(sent, 10'010);
    }
  }
}

// gRFC A6: tokens start at maxTokens; a failure takes one, and a success adds tokenRatio. At or
// below half, there are no retries.
TEST(RetryBudget, TokensAreTakenByFailuresAndAtHalfNoRetryIsMade) {
  RetryBudget::Settings settings;
  settings.budget = BudgetType::tokens;
  settings.tokens = 10;
  settings.token_ratio = 0.5;
  RetryBudget budget(settings);
  for (int i = 0; i < 4; ++i) budget.on_failure();
  EXPECT_TRUE(budget.try_retry(core::kStart));  // 6 of 10.
  budget.on_failure();
  EXPECT_FALSE(budget.try_retry(core::kStart));  // 5 of 10.
  budget.on_success();
  EXPECT_TRUE(budget.try_retry(core::kStart));  // 5.5.
  for (int i = 0; i < 100; ++i) budget.on_failure();
  for (int i = 0; i < 10; ++i) budget.on_success();
  EXPECT_FALSE(budget.try_retry(core::kStart))
      << "it falls to 0 and no further: ten successes make it 5";
  budget.on_success();
  EXPECT_TRUE(budget.try_retry(core::kStart));
  for (int i = 0; i < 100; ++i) budget.on_success();
  for (int i = 0; i < 5; ++i) budget.on_failure();
  EXPECT_FALSE(budget.try_retry(core::kStart)) << "it rises to 10 and no further";
}

}  // namespace
}  // namespace resilience
