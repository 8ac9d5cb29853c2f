// Each known PBFT bug breaks an invariant in a run that is safe without it.
#include <gtest/gtest.h>

#include "tests/mechanisms/consensus/pbft/replicas.h"

namespace {

using namespace std::chrono_literals;
using pbft_tests::Replicas;

// The violation when a lying primary assigns one sequence number to two requests.
std::string with_one_liar(const pbft::Settings& settings) {
  Replicas all(4, settings);
  all.crash(1);
  all.unchecked.insert(1);
  const pbft::Signer liar(1);
  for (core::NodeId to = 2; to <= 4; ++to) {
    const std::vector<pbft::Request> story{to == 2 ? Replicas::request(1, "a", 1)
                                                   : Replicas::request(1, "b", 2)};
    const pbft::Proposal proposal{0, 1, pbft::digest_of(story)};
    all.send(1, to, pbft::PrePrepare{0, 1, story, liar.sign(proposal)});
    all.send(1, to, pbft::Commit{proposal});
  }
  all.run_for(1s);
  return all.broken();
}

TEST(PbftFlaws, SmallQuorumsNeedNotHaveAnHonestReplicaInCommon) {
  pbft::Settings settings;
  EXPECT_EQ(with_one_liar(settings), "");
  settings.flaws.small_quorums = true;
  EXPECT_NE(with_one_liar(settings), "");
}

// Each message takes a millisecond: request, pre-prepare, prepare, commit.
constexpr core::Duration kPrePrepared = 1500us, kPrepared = 2500us;

// After this time only replica 3 hears the others. Then it crashes, and they continue without it.
std::string with_a_change_of_views(const pbft::Settings& settings, core::Duration after) {
  Replicas all(4, settings);
  all.ask(1, 1, "a");
  all.run_for(after);
  all.only_reach(3);
  all.run_for(10ms);
  all.crash(3);
  all.heal();
  for (const core::NodeId id : {core::NodeId(1), core::NodeId(2), core::NodeId(4)})
    all.ask(id, 1, "b", 2);
  all.tell(2, "change-view");
  all.tell(4, "change-view");
  all.run_for(1s);
  all.restart(3);
  all.run_for(500ms);
  return all.broken();
}

TEST(PbftFlaws, WithoutTheCommitPhaseAReplicaExecutesWhatTheNextViewNeverHearsOf) {
  pbft::Settings settings;
  EXPECT_EQ(with_a_change_of_views(settings, kPrePrepared), "");
  settings.flaws.skip_commit = true;
  EXPECT_NE(with_a_change_of_views(settings, kPrePrepared), "");
}

TEST(PbftFlaws, AViewThatIgnoresWhatWasPreparedUndoesWhatWasExecuted) {
  pbft::Settings settings;
  EXPECT_EQ(with_a_change_of_views(settings, kPrepared), "");
  settings.flaws.ignore_prepared = true;
  EXPECT_NE(with_a_change_of_views(settings, kPrepared), "");
}

}  // namespace
