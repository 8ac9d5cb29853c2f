#include "labs/analysis/review/runs/random_times.h"

#include "labs/analysis/review/incidents/coincidences.h"
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

const char kGroups[] =
    "{ name = 'api', kind = 'service', on.view = 'work exponential(1s); search.find', "
    "on.save = 'wait exponential(3s)' }, "
    "{ name = 'search', kind = 'service', on.find = 'work 5ms; wait exponential(1s)', "
    "on.every-1m = 'wait exponential(4s)' }";

RandomTimes times_of_view(const world::System& system) {
  return times_of_steps(system, handlers_behind(system, requests_to("view")));
}

TEST(RandomTimes, AreThoseOfEveryHandlerOnTheWay) {
  const RandomTimes times = times_of_view(small_design("", kGroups, {}).system);
  ASSERT_EQ(times.size(), 2u);
  EXPECT_EQ(std::tuple(times[1].group, times[1].setting, times[1].position),
            std::tuple("search", "on.find", 2u));
}

// The sum of two exponential times has the Erlang distribution, whose p99 is 6.64 times their mean.
TEST(RandomTimes, AreFixedAtAQuantileOfTheirSum) {
  const RandomTimes times = times_of_view(small_design("", kGroups, {}).system);
  const Draws both = draws_within(times, {0.99, 0.99}),
              alone = draws_within({times[0]}, {0.99, 0.99});
  EXPECT_NEAR(seconds(both[0] + both[1]), 6.64, 0.1);
  EXPECT_NEAR(seconds(alone[0]), 4.61, 0.1);
  EXPECT_NEAR(seconds(draws_within(times, {})[1]), 1, 0.02);
}

TEST(Coincidences, AreAsDenseAsThoseOfOneRunInTen) {
  constexpr double kRate = 10, kHorizon = 60, kRuns = 500;
  core::Rng rng(1);
  std::vector<double> arrivals{0};
  while (arrivals.back() < kRuns * kHorizon)
    arrivals.push_back(arrivals.back() - std::log(1 - rng.uniform01()) / kRate);
  for (const double window : {0.001, 0.03, 1.0}) {
    const auto times_in_a_run = [&](std::size_t count) {
      double times = 0;
      for (std::size_t last = count - 1; last < arrivals.size(); ++last)
        times += arrivals[last] - arrivals[last + 1 - count] <= window;
      return times / kRuns;
    };
    const int densest = densest_arrivals(kRate, window, kHorizon);
    EXPECT_GT(times_in_a_run(densest), 0.08) << window;
    EXPECT_LT(times_in_a_run(densest + 1), 0.2) << window;
  }
  EXPECT_EQ(densest_arrivals(1e-6, 1, 1000), 1);
  EXPECT_EQ(densest_arrivals(1e-6, 1, 1000, /*streams=*/1e9), 2);
}

}  // namespace
}  // namespace review
