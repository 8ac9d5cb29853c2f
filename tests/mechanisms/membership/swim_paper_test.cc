// The claims of the SWIM paper (Das, Gupta, Motivala 2002), one test each, with its section.
#include <gtest/gtest.h>

#include <cmath>

#include "tests/mechanisms/membership/members.h"

namespace membership {
namespace {

Settings swim(double suspicion = 0) {
  Settings settings = with(DetectorType::swim);
  settings.swim.suspicion = suspicion;
  return settings;
}

// Section 4.3: with a round-robin order that is shuffled after each round, no node waits more than
// 2n - 1 intervals.
TEST(SwimPaper, EveryMemberPingsEveryOtherWithinTwoRounds) {
  const std::size_t others = 9;
  std::vector<core::NodeId> ids;
  for (core::NodeId id = 1; id <= others + 1; ++id) ids.push_back(id);
  Member member({core::NodeId(1), ids, {}, {}}, swim(), {});
  core::Rng rng(1);
  core::Step step;
  step.rng = &rng;
  std::map<core::NodeId, int> last;
  int longest = 0;
  for (int interval = 0; interval < 500; ++interval) {
    step.clear();
    step.now += 200ms;
    member.on_timer(step, {Member::TimerKind::interval, 0});
    ASSERT_EQ(step.sends.size(), 1u);
    const auto ping = step.sent<Ping>().at(0);
    const core::NodeId target = step.sends[0].to;
    longest = std::max(longest, interval - std::exchange(last[target], interval));
    step.clear();
    member.on_message(step, target, Ack{ping.number, first_incarnation(1), {}});
  }
  EXPECT_EQ(last.size(), others);
  EXPECT_LE(longest, 2 * static_cast<int>(others) - 1);
  EXPECT_GT(longest, static_cast<int>(others)) << "the order is shuffled";
}

// Section 4.1: news piggybacked on pings and acks reaches every node in time logarithmic in the
// group size.
TEST(SwimPaper, NewsReachesEveryNodeInLogarithmicTime) {
  const auto intervals = [](std::size_t size) {
    double sum = 0;
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
      Members m(size, swim(), seed);
      m.run_for(1s);
      m.crash(1);
      while (m.mourners(1) == 0) m.run_for(20ms);
      const core::Time first = m.now();
      while (m.mourners(1) < size - 1) m.run_for(20ms);
      sum += core::to_ms(m.now() - first) / core::to_ms(Settings{}.interval);
    }
    return sum / 4;
  };
  EXPECT_LT(intervals(8), std::log2(8));
  EXPECT_LT(intervals(64), std::log2(64));
}

// Section 3.1: indirect probes keep a lossy link between two nodes from making one declare the
// other dead.
TEST(SwimPaper, HelpersReachANodeThatThisOneCannot) {
  for (const std::uint32_t helpers : {0u, 3u}) {
    Settings settings = swim();
    settings.swim.indirect_probes = helpers;
    Members m(6, settings);
    m.cut(1, 2);
    m.run_for(20s);
    EXPECT_EQ(m.total(kFalseAlarms) + m.total(kDeaths) > 0, helpers == 0);
    EXPECT_EQ(m.broken(), "");
  }
}

// Section 4.2: a live node that is suspected has time to refute it.
TEST(SwimPaper, SuspicionSavesNodesThatAreOnlySlowForAMoment) {
  const auto false_alarms = [](double suspicion) {
    Members m(10, swim(suspicion));
    core::Rng rng(5);
    m.delay = [&](core::NodeId, core::NodeId to) {
      return to == 1 && rng.chance(0.5) ? 250ms : 1ms;
    };
    m.run_for(60s);
    EXPECT_EQ(m.broken(), "");
    EXPECT_GT(m.total(kSuspicions), 10);
    return m.total(kFalseAlarms);
  };
  EXPECT_GT(false_alarms(0), 50);
  EXPECT_EQ(false_alarms(10), 0);
}

}  // namespace
}  // namespace membership
