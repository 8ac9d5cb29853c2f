// What every member does, whichever detector it has.
#include <gtest/gtest.h>

#include "tests/mechanisms/membership/members.h"

namespace membership {
namespace {

class EveryDetector : public testing::TestWithParam<DetectorType> {};
INSTANTIATE_TEST_SUITE_P(Each, EveryDetector,
                         testing::Values(DetectorType::heartbeat, DetectorType::phi,
                                         DetectorType::swim),
                         [](const auto& param) { return std::string(core::name_of(param.param)); });

TEST_P(EveryDetector, AllDeclareAStoppedNodeDeadAndNoOther) {
  Members m(5, with(GetParam()));
  m.run_for(10s);
  for (const core::NodeId id : m.ids) EXPECT_EQ(m.mourners(id), 0u);
  m.crash(3);
  m.run_for(10s);
  for (const core::NodeId id : m.ids) EXPECT_EQ(m.mourners(id), id == 3 ? 4u : 0u);
  EXPECT_EQ(m[1].role_info().role, "alarmed");
  EXPECT_EQ(m.total(kFalseAlarms), 0);
  EXPECT_EQ(m.total(kDeaths), 4);
  EXPECT_EQ(m.broken(), "");
}

TEST_P(EveryDetector, ARestartIsNoFalseAlarmAndAHealedPartitionIsOne) {
  Members m(5, with(GetParam()));
  m.run_for(2s);
  m.crash(3);
  m.run_for(10s);
  m.restart(3);
  m.run_for(10s);
  EXPECT_EQ(m.mourners(3), 0u);
  EXPECT_EQ(m.total(kFalseAlarms), 0);
  EXPECT_TRUE(m.noted(1, "N3 is back"));
  for (const core::NodeId other : {1, 2, 3, 4}) m.cut(5, other);
  m.run_for(10s);
  EXPECT_EQ(m.mourners(5), 4u);
  m.heal();
  m.run_for(10s);
  for (const core::NodeId id : m.ids) EXPECT_EQ(m[id].role_info().role, "member") << id;
  // Four nodes were wrong about one, and one about four. With SWIM, that one also spreads its
  // verdicts.
  if (GetParam() == DetectorType::swim) EXPECT_GE(m.total(kFalseAlarms), 8);
  else EXPECT_EQ(m.total(kFalseAlarms), 8);
  EXPECT_EQ(m.broken(), "");
}

TEST_P(EveryDetector, AnotherDetectorTakesOverWhileItRuns) {
  Members m(4, with(GetParam()));
  m.run_for(2s);
  for (const DetectorType next :
       {DetectorType::swim, DetectorType::heartbeat, DetectorType::phi, DetectorType::swim}) {
    m.set(with(next));
    m.run_for(5s);
    for (const core::NodeId id : m.ids) EXPECT_EQ(m.mourners(id), 0u) << core::name_of(next);
  }
  m.crash(2);
  m.run_for(10s);
  EXPECT_EQ(m.mourners(2), 3u);
  EXPECT_EQ(m.broken(), "");
}

// Messages that a lying node could send. None may cause a crash, or news about a nonexistent node.
TEST_P(EveryDetector, AbsurdMessagesAreIgnored) {
  Members m(3, with(GetParam()));
  m.run_for(1s);
  const auto most = ~std::uint64_t{0};
  const std::vector<Update> lies{{core::NodeId(99), Belief::dead, most, core::NodeId(77)},
                                 {core::NodeId(1), Belief::dead, most, core::NodeId(0)},
                                 {core::NodeId(0), Belief::suspected, 0, core::NodeId(0)}};
  const auto tell = [&](core::NodeId from, const auto& message) {
    m.post(m.packet(from, 1, message), 0ms);
    m.run_for(1ms);
  };
  for (const core::NodeId from : {2u, 1u, 99u}) {
    tell(from, Heartbeat{0, 0});
    tell(from, Ping{most, 0, lies});
    tell(from, PingRequest{most, core::NodeId(99), 0, lies});
    tell(from, PingRequest{most, core::NodeId(1), 0, lies});
    tell(from, Ack{most, 0, lies});
    tell(from, Nack{most});
  }
  m.run_for(5s);
  EXPECT_EQ(m[1].peers().size(), 2u);
  EXPECT_EQ(m.mourners(2), 0u);
}

// Guarantee 4: the load that each puts on the network.
TEST(Members, HeartbeatsCostMoreInALargeGroupAndSwimDoesNot) {
  const auto messages = [](DetectorType detector, std::size_t count) {
    Members m(count, with(detector));
    m.run_for(20s);
    return m.total(kSent) / static_cast<double>(count) / 100;  // Per node per interval.
  };
  EXPECT_NEAR(messages(DetectorType::heartbeat, 4), 3, 0.1);
  EXPECT_NEAR(messages(DetectorType::heartbeat, 32), 31, 1);
  EXPECT_NEAR(messages(DetectorType::swim, 4), 2, 0.1) << "a ping and, on average, an answer";
  EXPECT_NEAR(messages(DetectorType::swim, 32), 2, 0.1);
}

}  // namespace
}  // namespace membership
