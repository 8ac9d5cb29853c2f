#include "mechanisms/observability/tracing/sampler.h"

#include <gtest/gtest.h>

#include <cmath>

#include "mechanisms/observability/collector/latency_estimator.h"

namespace observability {
namespace {

TEST(Sampler, AReservoirGivesEveryPositionTheSameChance) {
  core::Rng rng(1);
  Policy policy;
  policy.method = Method::reservoir;
  policy.reservoir = 3;
  std::array<int, 10> kept{};
  for (int round = 0; round < 10'000; ++round) {
    Sampler sampler(policy);
    for (std::uint32_t position = 0; position < kept.size(); ++position)
      sampler.offer({.latency = std::chrono::milliseconds(position)}, rng);
    for (const std::uint32_t position : sampler.strata()[0].kept) ++kept[position];
  }
  for (const int times : kept) EXPECT_NEAR(times, 3000, 180);
}

TEST(Sampler, TheErrorBarCoversTheTrueMeanNineteenTimesOutOfTwenty) {
  core::Rng rng(1);
  for (const Method method : {Method::head, Method::tail, Method::reservoir}) {
    Policy policy;
    policy.method = method;
    policy.share = 0.4;
    int covered = 0;
    for (int round = 0; round < 2000; ++round) {
      Sampler sampler(policy);
      for (std::uint32_t i = 0; i < 400; ++i)
        sampler.offer({.trace = rng.next(),
                       .latency = std::chrono::milliseconds(i < 80 ? 150 + i : 10 + i % 21)},
                      rng);
      const Estimate estimate = estimate_mean(sampler.strata(), true).value();
      covered += std::abs(estimate.mean - estimate.truth) <= estimate.margin;
    }
    EXPECT_NEAR(covered, 1900, 40) << core::text(method);
  }
}

TEST(Sampler, OneWideTraceIsNoProofOfBias) {
  core::Rng rng(1);
  Sampler sampler(Policy{});
  for (int i = 0; i < 1000; ++i) {
    sampler.offer({.trace = 1, .latency = std::chrono::seconds(1)}, rng);
    sampler.offer({.trace = UINT64_MAX}, rng);
  }
  LatencyEstimator estimator;
  estimator.add({.strata = sampler.strata(), .spans = sampler.spans()});
  core::Step step;
  estimator.end_period(step, true);
  EXPECT_EQ(estimator.violation(), "");
}

}  // namespace
}  // namespace observability
