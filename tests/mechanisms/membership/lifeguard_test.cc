// Lifeguard's corrections to SWIM (Dadgar, Phillips, Currey 2017), each by itself.
#include <gtest/gtest.h>

#include "tests/mechanisms/membership/members.h"

namespace membership {
namespace {

// Section IV.A: a node that gets no replies suspects itself, so it pings less often and waits
// longer.
TEST(Lifeguard, ANodeWhoseProbesFailBecomesSlowerToAccuse) {
  Settings settings = with(DetectorType::swim);
  settings.swim.self_awareness = true;
  Members m(6, settings);
  m.run_for(2s);
  EXPECT_EQ(m[1].local_health(), 0u);
  m.delay = [](core::NodeId, core::NodeId to) { return to == 1 ? 300ms : 1ms; };
  m.run_for(5s);
  EXPECT_GT(m[1].local_health(), 1u);
  for (const core::NodeId other : {2, 3, 4, 5, 6}) EXPECT_LE(m[other].local_health(), 1u);
  m.delay = [](core::NodeId, core::NodeId) { return 1ms; };
  m.run_for(20s);
  EXPECT_EQ(m[1].local_health(), 0u);
}

// Section IV.A: a helper that gets no reply sends a nack. Without that, a node that pings a dead
// node would blame itself.
TEST(Lifeguard, ADeadNodeIsNotMistakenForALocalFault) {
  Settings settings = with(DetectorType::swim);
  settings.swim.self_awareness = true;
  Members m(6, settings);
  m.run_for(2s);
  m.crash(6);
  m.run_for(1s);
  for (const core::NodeId id : {1, 2, 3, 4, 5}) EXPECT_LE(m[id].local_health(), 1u) << id;
}

core::Duration time_to_die(std::size_t size, const Settings& settings) {
  Members m(size, settings);
  m.run_for(2s);
  m.crash(1);
  const core::Time crashed = m.now();
  while (m.mourners(1) == 0) m.run_for(20ms);
  return m.now() - crashed;
}

// Section IV.B: a suspicion that others share ends about as soon as one without the correction.
TEST(Lifeguard, ASuspicionThatOthersShareIsShort) {
  Settings settings = with(DetectorType::swim);
  const core::Duration before = time_to_die(8, settings);
  settings.swim.dogpile = true;
  EXPECT_LT(time_to_die(8, settings), before * 2);
}

TEST(Lifeguard, AnUnconfirmedSuspicionIsLong) {
  for (const bool dogpile : {false, true}) {
    Settings settings = with(DetectorType::swim);
    settings.swim.dogpile = dogpile;
    Members m(8, settings);
    m.run_for(1s);
    // Only N1 suspects N8. It is isolated, so that the suspicion is not refuted.
    for (const core::NodeId other : m.ids)
      if (other != 1) m.cut(1, other);
    m.run_for(4s);
    const std::size_t dead = m[1].peers().size() + 1 - m[1].insides().alive;
    EXPECT_EQ(dead == 0, dogpile);
  }
}

// Section IV.C: a suspected node is told with the next ping, not whenever gossip happens to reach
// it.
TEST(Lifeguard, ABuddyTellsTheSuspected) {
  for (const bool buddy : {false, true}) {
    Settings settings = with(DetectorType::swim);
    settings.swim.buddy = buddy;
    Member member({core::NodeId(1), {core::NodeId(1), core::NodeId(2), core::NodeId(3)}, {}, {}},
                  settings, {});
    core::Rng rng(1);
    core::Step step;
    step.rng = &rng;
    const auto ping = [&](const std::vector<Update>& news) {
      step.clear();
      member.on_message(step, core::NodeId(3), Ping{1, first_incarnation(1), news});
    };
    ping({{core::NodeId(2), Belief::suspected, first_incarnation(1), core::NodeId(3)}});
    for (int i = 0; i < 50; ++i) ping({});  // Until it is no longer gossiped.
    EXPECT_TRUE(step.sent<Ack>().at(0).updates.empty());
    step.clear();
    member.on_message(step, core::NodeId(2), Ping{1, first_incarnation(1), {}});
    EXPECT_EQ(step.sent<Ack>().at(0).updates.size(), buddy ? 1u : 0u);
  }
}

}  // namespace
}  // namespace membership
