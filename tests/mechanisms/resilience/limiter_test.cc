// What each rate-limiting algorithm guarantees, and that three of them are equivalent.
#include "mechanisms/resilience/limiter.h"

#include <gtest/gtest.h>

#include <cmath>

#include "mechanisms/core/rng.h"
#include "mechanisms/core/text.h"

namespace resilience {
namespace {

using namespace std::chrono_literals;

constexpr RateLimitAlgorithm kEveryWay[] = {
    RateLimitAlgorithm::token_bucket, RateLimitAlgorithm::leaky_meter,
    RateLimitAlgorithm::leaky_queue,  RateLimitAlgorithm::fixed_window,
    RateLimitAlgorithm::sliding_log,  RateLimitAlgorithm::sliding_counter,
    RateLimitAlgorithm::gcra};

Limiter::Settings limited(RateLimitAlgorithm by, std::uint32_t limit, core::Duration period,
                          std::uint32_t burst) {
  Limiter::Settings settings;
  settings.by = by;
  settings.limit = limit;
  settings.period = period;
  settings.burst = burst;
  return settings;
}

int through(Limiter& limiter, core::Time now) {
  int many = 0;
  while (many < 10'000 && limiter.try_acquire(now).allowed) ++many;
  return many;
}

// Traffic that is quiet, steady or bursty.
core::Duration gap(core::Rng& rng, core::Duration each) {
  switch (rng.below(4)) {
    case 0:
      return {};
    case 1:
      return each;
    case 2:
      return rng.between({}, each);
    default:
      return rng.chance(0.1) ? rng.between({}, each * 40) : rng.between({}, each * 2);
  }
}

TEST(Limiter, BucketsLetABurstThroughAndThenOneCallPerNewToken) {
  for (const RateLimitAlgorithm by : {RateLimitAlgorithm::token_bucket,
                                      RateLimitAlgorithm::leaky_meter, RateLimitAlgorithm::gcra}) {
    Limiter limiter(limited(by, 10, 1s, 5));
    EXPECT_EQ(through(limiter, core::kStart + 1s), 5);
    EXPECT_EQ(through(limiter, core::kStart + 1s + 99ms), 0);
    EXPECT_EQ(through(limiter, core::kStart + 1s + 100ms), 1);
    EXPECT_EQ(through(limiter, core::kStart + 1s + 420ms), 3);
    EXPECT_EQ(through(limiter, core::kStart + 9s), 5) << "no more than the burst is saved up";
  }
}

// Equivalence by search. ATM Forum TM 4.0, section 4.4.2: the virtual scheduling and the leaky
// bucket forms of GCRA declare the same cells to conform.
TEST(Limiter, GcraTokenBucketAndLeakyMeterLetTheSameCallsThrough) {
  int allowed = 0, refused = 0;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    core::Rng rng(seed);
    const auto settings =
        limited(RateLimitAlgorithm::gcra, static_cast<std::uint32_t>(1 + rng.below(2000)), 1s,
                static_cast<std::uint32_t>(1 + rng.below(20)));
    auto as_bucket = settings, as_meter = settings;
    as_bucket.by = RateLimitAlgorithm::token_bucket;
    as_meter.by = RateLimitAlgorithm::leaky_meter;
    Limiter gcra(settings), bucket(as_bucket), meter(as_meter);
    core::Time now = core::kStart + rng.between(0s, 5s);
    for (int i = 0; i < 1000; ++i) {
      now += gap(rng, settings.emission_interval());
      const Verdict verdict = gcra.try_acquire(now);
      ASSERT_EQ(verdict, bucket.try_acquire(now)) << seed << " " << i;
      ASSERT_EQ(verdict, meter.try_acquire(now)) << seed << " " << i;
      ++(verdict.allowed ? allowed : refused);
    }
  }
  EXPECT_GT(allowed, 10'000);
  EXPECT_GT(refused, 10'000);
}

TEST(Limiter, RetryAfterIsExactToTheNanosecond) {
  for (const RateLimitAlgorithm by : kEveryWay) {
    int refused = 0;
    for (std::uint64_t seed = 0; seed < 100; ++seed) {
      core::Rng rng(seed);
      const auto settings = limited(by, static_cast<std::uint32_t>(1 + rng.below(30)), 1s,
                                    static_cast<std::uint32_t>(1 + rng.below(10)));
      Limiter limiter(settings);
      core::Time now = core::kStart + 7s + rng.between(0s, 1s);
      for (int i = 0; i < 300; ++i) {
        now += gap(rng, settings.emission_interval());
        const Verdict verdict = limiter.try_acquire(now);
        if (verdict.allowed) continue;
        ++refused;
        ASSERT_GT(verdict.retry_after, 0ns);
        Limiter early = limiter, punctual = limiter;
        ASSERT_FALSE(early.try_acquire(now + verdict.retry_after - 1ns).allowed)
            << core::text(by) << " " << seed << " " << i;
        ASSERT_TRUE(punctual.try_acquire(now + verdict.retry_after).allowed)
            << core::text(by) << " " << seed << " " << i;
      }
    }
    EXPECT_GT(refused, 1000) << core::text(by);
  }
}

TEST(Limiter, ALeakyQueueSpacesCallsEvenlyAndLimitsHowManyWait) {
  Limiter limiter(limited(RateLimitAlgorithm::leaky_queue, 10, 1s, 3));
  for (int waiting = 0; waiting <= 3; ++waiting)
    EXPECT_EQ(limiter.try_acquire(core::kStart).delay, waiting * 100ms);
  EXPECT_EQ(limiter.try_acquire(core::kStart), (Verdict{false, {}, 100ms}));
  EXPECT_EQ(limiter.try_acquire(core::kStart + 150ms), (Verdict{true, 250ms, {}}));
  core::Rng rng(3);
  core::Time now = core::kStart + 1s, last{};
  for (int i = 0; i < 5000; ++i) {
    now += gap(rng, 100ms);
    const Verdict verdict = limiter.try_acquire(now);
    if (!verdict.allowed) continue;
    EXPECT_GE(now + verdict.delay, last + 100ms) << "two left closer than the rate";
    last = now + verdict.delay;
  }
}

TEST(Limiter, AFixedWindowLetsTwiceTheLimitThroughAtItsEdgeAndASlidingLogDoesNot) {
  Limiter fixed(limited(RateLimitAlgorithm::fixed_window, 100, 1s, 1)),
      log(limited(RateLimitAlgorithm::sliding_log, 100, 1s, 1));
  EXPECT_EQ(through(fixed, core::kStart + 999ms) + through(fixed, core::kStart + 1s), 200);
  EXPECT_EQ(through(log, core::kStart + 999ms) + through(log, core::kStart + 1s), 100);
}

TEST(Limiter, NoTrafficGetsMoreThanTheLimitThroughASlidingLogInAnyPeriod) {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    core::Rng rng(seed);
    const std::uint32_t limit = static_cast<std::uint32_t>(1 + rng.below(20));
    Limiter limiter(limited(RateLimitAlgorithm::sliding_log, limit, 1s, 1));
    std::vector<core::Time> passed;
    core::Time now = core::kStart;
    for (int i = 0; i < 2000; ++i) {
      now += gap(rng, core::Duration(1s) / limit);
      if (limiter.try_acquire(now).allowed) passed.push_back(now);
    }
    ASSERT_GT(passed.size(), limit * 5);
    for (std::size_t i = limit; i < passed.size(); ++i)
      ASSERT_GE(passed[i] - passed[i - limit], 1s);
  }
}

// The error bound: only the previous period's calls are estimated, as if they had been evenly
// spaced. For B calls, the estimate of how many are still in the window is off by at most max(f, 1
// - f) * B, where f is the elapsed fraction of this period.
TEST(Limiter, ASlidingCounterIsOffByNoMoreThanItsEstimateOfThePreviousPeriod) {
  int wrongly_refused = 0, wrongly_allowed = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    core::Rng rng(seed);
    const std::int64_t limit = static_cast<std::int64_t>(1 + rng.below(40));
    Limiter limiter(
        limited(RateLimitAlgorithm::sliding_counter, static_cast<std::uint32_t>(limit), 1s, 1));
    std::vector<core::Time> passed;
    core::Time now = core::kStart;
    for (int i = 0; i < 1000; ++i) {
      now += gap(rng, core::Duration(1s) / limit);
      const auto window = now.time_since_epoch() / 1s;
      const double f = std::chrono::duration<double>(now.time_since_epoch() % 1s).count();
      double truth = 0, before = 0;
      for (const core::Time at : passed) {
        truth += now - at < 1s;
        before += at.time_since_epoch() / 1s == window - 1;
      }
      const double bound = std::max(f, 1 - f) * before;
      const bool allowed = limiter.try_acquire(now).allowed;
      if (allowed) {
        ASSERT_LE(truth + 1, static_cast<double>(limit) + bound + 1e-6);
      } else {
        ASSERT_GT(truth + 1, static_cast<double>(limit) - bound - 1e-6);
      }
      wrongly_allowed += allowed && truth + 1 > static_cast<double>(limit);
      wrongly_refused += !allowed && truth + 1 <= static_cast<double>(limit);
      if (allowed) passed.push_back(now);
    }
  }
  EXPECT_GT(wrongly_allowed, 0);  // The bound is not vacuous: this really is an approximation.
  EXPECT_GT(wrongly_refused, 0);
}

// Cloudflare's measurement: on real, mostly steady traffic almost no decision is wrong.
TEST(Limiter, ASlidingCounterIsExactForSteadyTraffic) {
  Limiter limiter(limited(RateLimitAlgorithm::sliding_counter, 100, 1s, 1));
  int allowed = 0;
  // Twice the limit, for 100 s.
  for (int i = 0; i < 20'000; ++i) allowed += limiter.try_acquire(core::kStart + i * 5ms).allowed;
  EXPECT_NEAR(allowed, 10'000, 200);
}

TEST(Limiter, AClockThatJumpsBackGivesNothingAndTakesNothing) {
  for (const RateLimitAlgorithm by : kEveryWay) {
    Limiter limiter(limited(by, 10, 1s, 3));
    through(limiter, core::kStart + 100s);
    const Verdict back = limiter.try_acquire(core::kStart + 40s);
    ASSERT_FALSE(back.allowed) << core::text(by);
    Limiter later = limiter;
    EXPECT_FALSE(limiter.try_acquire(core::kStart + 40s + back.retry_after - 1ns).allowed)
        << core::text(by);
    EXPECT_TRUE(later.try_acquire(core::kStart + 40s + back.retry_after).allowed) << core::text(by);
  }
}

// This is why forgetting it changes nothing: from then on, a new limiter gives the same answers.
TEST(Limiter, AnIdleOneAnswersAsANewOneWould) {
  for (const RateLimitAlgorithm by : kEveryWay) {
    int idle = 0, busy = 0;
    for (std::uint64_t seed = 0; seed < 100; ++seed) {
      core::Rng rng(seed);
      const auto settings = limited(by, 5, 1s, 3);
      Limiter limiter(settings);
      EXPECT_TRUE(limiter.is_idle(core::kStart));
      core::Time now = core::kStart;
      for (int i = 0; i < 50; ++i) {
        now += rng.between(0s, rng.chance(0.3) ? 3s : 300ms);
        ++(limiter.is_idle(now) ? idle : busy);
        if (limiter.is_idle(now)) {
          Limiter old = limiter, fresh(settings);
          core::Time at = now;
          core::Rng same = rng;
          for (int ask = 0; ask < 20; ++ask, at += same.between(0s, 400ms))
            ASSERT_EQ(old.try_acquire(at), fresh.try_acquire(at)) << core::text(by) << seed;
        }
        limiter.try_acquire(now);
      }
    }
    EXPECT_GT(idle, 100) << core::text(by);
    EXPECT_GT(busy, 100) << core::text(by);
  }
}

}  // namespace
}  // namespace resilience
