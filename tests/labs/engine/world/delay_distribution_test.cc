// Random delays: each distribution has the expected quantiles, round-trips through text, and gives
// the same delays on every compiler.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <numeric>

#include "labs/engine/world/links.h"
#include "mechanisms/core/timing/distribution.h"

namespace {

using namespace std::chrono_literals;
using core::Distribution;
using core::Duration;

std::vector<double> drawn_ms(const char* text, std::size_t count = 100'000) {
  const Distribution distribution(text);
  core::Rng rng(1);
  std::vector<double> all;
  for (std::size_t i = 0; i < count; ++i)
    all.push_back(static_cast<double>(distribution.draw(rng).count()) / 1e6);
  std::sort(all.begin(), all.end());
  return all;
}

double quantile(const std::vector<double>& sorted, double share) {
  return sorted[static_cast<std::size_t>(share * static_cast<double>(sorted.size()))];
}

TEST(Distribution, HasTheQuantilesOfItsFormula) {
  const struct {
    const char* text;
    double share, ms;
  } expected[] = {{"exponential(5ms)", 0.5, 5 * std::log(2)},
                  {"exponential(5ms)", 0.99, 5 * std::log(100)},
                  {"pareto(1ms,2)", 0, 1},
                  {"pareto(1ms,2)", 0.5, std::sqrt(2)},
                  {"pareto(1ms,2)", 0.99, 10},
                  {"lognormal(5ms,0.5)", 0.5, 5},
                  {"lognormal(5ms,0.5)", 0.8413, 5 * std::exp(0.5)},
                  {"lognormal(5ms,0.5)", 0.1587, 5 * std::exp(-0.5)},
                  {"quantiles(50%:2ms,90%:10ms,100%:20ms)", 0.25, 2},
                  {"quantiles(50%:2ms,90%:10ms,100%:20ms)", 0.7, 6},
                  {"quantiles(50%:2ms,90%:10ms,100%:20ms)", 0.95, 15}};
  for (const auto& [text, share, ms] : expected)
    EXPECT_NEAR(quantile(drawn_ms(text), share) / ms, 1, 0.04) << text << " at " << share;
}

TEST(Distribution, AMixtureDrawsEachPartByItsWeight) {
  const auto all = drawn_ms("30%*quantiles(100%:1ms)+70%*quantiles(100%:2ms)");
  const auto ones = static_cast<double>(std::count(all.begin(), all.end(), 1.0)),
             twos = static_cast<double>(std::count(all.begin(), all.end(), 2.0));
  EXPECT_NEAR(ones / static_cast<double>(all.size()), 0.3, 0.01);
  EXPECT_EQ(ones + twos, static_cast<double>(all.size()));
}

TEST(Distribution, ItsMeanIsThatOfItsDrawsAndCanBeMoved) {
  for (const char* text :
       {"5ms", "uniform(1ms,9ms)", "exponential(5ms)", "pareto(1ms,2.5)", "lognormal(5ms,0.8)",
        "quantiles(50%:2ms,90%:10ms)", "3ms+95%*2ms+5%*exponential(80ms)"}) {
    const auto mean_of = [](const std::string& of) {
      const std::vector<double> all = drawn_ms(of.c_str());
      return std::accumulate(all.begin(), all.end(), 0.0) / static_cast<double>(all.size());
    };
    EXPECT_NEAR(mean_of(text) / core::to_ms(Distribution(text).mean()), 1, 0.03) << text;
    EXPECT_NEAR(mean_of(Distribution(text).with_mean(40ms).text()), 40, 1.2) << text;
  }
  EXPECT_EQ(Distribution("exponential(5ms)").with_mean(20ms).text(), "exponential(20ms)");
}

TEST(Distribution, IsNeverMoreThanAnHourHoweverHeavyItsTail) {
  const auto all = drawn_ms("pareto(1s,0.01)");
  EXPECT_EQ(all.back(), 3'600'000);
  EXPECT_GE(all.front(), 1000);
}

TEST(Distribution, RoundTrips) {
  for (const char* text : {"exponential(5ms)", "pareto(235us,10)", "lognormal(5ms,0.8)",
                           "quantiles(0:1ms,0.5:2ms,0.999:40.5ms)",
                           "0.9122*pareto(235us,10)+0.0878*exponential(602.41us)", "5ms",
                           "uniform(1ms,9ms)", "1ms+0.95*2ms+0.05*exponential(80ms)"})
    EXPECT_EQ(Distribution(text).text(), text);
  EXPECT_EQ(Distribution("38%*pareto(1.05ms,1.51)+62%*exponential(5ms)").text(),
            "0.38*pareto(1.05ms,1.51)+0.62*exponential(5ms)");
}

TEST(Distribution, ADelayIsFixedOrRandomOrBoth) {
  const struct {
    const char *text, *written;
    Duration fixed;
    const char* distribution;
  } good[] = {{"20ms", "20ms", 20ms, ""},
              {"+20ms", "20ms", 20ms, ""},
              {"pareto(1ms, 2.5)", "pareto(1ms,2.5)", 0ms, "pareto(1ms,2.5)"},
              {"75ms + 50%*pareto(1ms,2) + 50%*exponential(5ms)",
               "75ms+0.5*pareto(1ms,2)+0.5*exponential(5ms)", 75ms,
               "0.5*pareto(1ms,2)+0.5*exponential(5ms)"}};
  for (const auto& [text, written, fixed, distribution] : good) {
    Duration read_fixed{};
    std::string read_distribution;
    EXPECT_EQ(world::parse_link_delay(text, read_fixed, read_distribution), "") << text;
    EXPECT_EQ(read_fixed, fixed) << text;
    EXPECT_EQ(read_distribution, distribution) << text;
    EXPECT_EQ(world::delay_text(fixed, distribution), written);
  }
  for (const char* bad : {"", "fast", "20ms+", "20ms+30ms", "+pareto(1ms,2)", "pareto(1ms,2)+20ms",
                          "20ms+30ms+pareto(1ms,2)"}) {
    Duration fixed = 7ms;
    std::string distribution = "as before";
    EXPECT_NE(world::parse_link_delay(bad, fixed, distribution), "") << bad;
    EXPECT_EQ(distribution, "as before") << bad;
    EXPECT_EQ(fixed, 7ms) << bad;
  }
}

TEST(Distribution, AnInvalidOneSaysWhatIsWrongWithIt) {
  const std::pair<const char*, const char*> bad[] = {
      {"paretto(1ms,2)", "did you mean `pareto`?"},
      {"gauss(1ms)", "expected uniform, exponential, pareto, lognormal or quantiles"},
      {"uniform(2ms,1ms)", "uniform takes the minimum and the maximum"},
      {"pareto(1ms)", "pareto takes the minimum and alpha"},
      {"pareto(1ms,0)", "alpha between"},
      {"exponential(1ms,2)", "exponential takes the mean"},
      {"exponential(-1ms)", "between 0 and an hour"},
      {"exponential(fast)", "a duration such as"},
      {"lognormal(1ms,x)", "sigma between"},
      {"quantiles(50%)", "a quantile such as"},
      {"quantiles(50%:2ms,40%:3ms)", "quantiles must increase"},
      {"quantiles(50%:2ms,60%:1ms)", "quantiles must increase"},
      {"50%*pareto(1ms,2)+40%*exponential(1ms)", "add up to 100%, not 90%"},
      {"pareto(1ms,2", "a distribution such as"}};
  for (const auto& [text, why] : bad) {
    try {
      Distribution read{text};
      ADD_FAILURE() << text << " was read";
    } catch (const core::BadDistribution& said) {
      EXPECT_NE(std::string(said.what()).find(why), std::string::npos)
          << text << ": " << said.what();
    }
  }
}

// Golden: another compiler, machine or C library must draw exactly these.
TEST(Distribution, DrawsTheSameOnEveryCompiler) {
  const std::pair<const char*, std::vector<std::int64_t>> golden[] = {
      {"exponential(5ms)", {6765552, 871233, 1632815, 2109426}},
      {"pareto(1ms,1.5)", {2464708, 1123180, 1243224, 1324793}},
      {"lognormal(5ms,0.8)", {7417176, 1794230, 3089272, 1455790}},
      {"quantiles(50%:1ms,99%:8ms,100%:40ms)", {4450926, 1000000, 1000000, 1000000}},
      {"38%*pareto(1.05ms,1.51)+62%*exponential(5.464ms)", {952084, 1388444, 4018722, 3054875}}};
  for (const auto& [text, expected] : golden) {
    const Distribution distribution(text);
    core::Rng rng(42);
    std::vector<std::int64_t> drawn;
    for (int i = 0; i < 4; ++i) drawn.push_back(distribution.draw(rng).count());
    EXPECT_EQ(drawn, expected) << text;
  }
}

TEST(Links, DelaysAreDrawnInTheDirectionThatWasNamed) {
  world::Links links(1, 2, {.delay = 1ms});
  world::LinkFaults slow;
  slow.distribution = "pareto(50ms,3)";
  links.set_faults(1, 2, slow);
  const core::Time now(1s);
  EXPECT_GE(links.transmit(1, 2, 10, now).arrival, now + 51ms);
  EXPECT_EQ(links.transmit(2, 1, 10, now).arrival, now + 1ms);
  links.set_faults(1, 2, {});
  EXPECT_EQ(links.transmit(1, 2, 10, now + 10min).arrival, now + 10min + 1ms);
}

}  // namespace
