// The claims of the PBFT paper (Castro and Liskov 1999), section by section.
#include "mechanisms/consensus/pbft/pbft.h"

#include <gtest/gtest.h>

#include "tests/mechanisms/consensus/pbft/replicas.h"

namespace {

using namespace std::chrono_literals;
using pbft_tests::Replicas;

// Section 4.2: a pre-prepare to each backup, a prepare from each backup to all others, and a commit
// from each replica to all others.
TEST(Pbft, ARequestTakes24MessagesBetweenFourReplicasAnd84BetweenSeven) {
  for (const auto& [count, messages] : {std::pair<std::size_t, std::size_t>{4, 24}, {7, 84}}) {
    Replicas all(count);
    all.ask(1, 1, "a");
    all.run_for(20ms);
    EXPECT_EQ(all.between, messages);
    EXPECT_EQ(all.replies[1].size(), count) << "every replica answers";
    for (std::size_t i = 1; i <= count; ++i) EXPECT_EQ(all.value(core::NodeId(i)), "a");
  }
}

TEST(Pbft, ItWorksWhileOneOfFourIsSilentAndStopsWithoutTwo) {
  Replicas all(4);
  all.crash(4);
  all.ask(1, 1, "a");
  all.run_for(20ms);
  EXPECT_EQ(all.replies[1].size(), 3u);
  all.crash(3);
  all.ask(1, 2, "b");
  all.run_for(100ms);
  EXPECT_EQ(all.replies[2].size(), 0u);
  all.restart(3);
  all.run_for(200ms);
  EXPECT_GE(all.replies[2].size(), 2u) << "nothing was forgotten";
  EXPECT_EQ(all.broken(), "");
}

// Section 4.4.
TEST(Pbft, WhenThePrimaryIsSilentTheNextReplicaTakesOver) {
  Replicas all(4);
  all.crash(1);
  all.ask_all(4, 1, "a");
  all.run_for(500ms);
  EXPECT_EQ(all.replies[1].size(), 3u);
  for (core::NodeId id = 2; id <= 4; ++id) EXPECT_EQ(all.node(id).view(), 1u);
  EXPECT_EQ(all.node(2).role_info().role, "primary");
  all.restart(1);
  all.ask(2, 2, "b");
  all.run_for(300ms);
  EXPECT_EQ(all.node(1).view(), 1u) << "it hears how the view began";
  EXPECT_EQ(all.value(1), "b");
  EXPECT_EQ(all.broken(), "");
}

// Section 4.4: a request that any replica may have executed is prepared at a quorum, so the next
// view starts with it.
TEST(Pbft, AnExecutedRequestKeepsItsNumberInTheNextView) {
  Replicas all(4);
  // Each message takes a millisecond: request, pre-prepare, prepare, commit.
  all.ask(1, 1, "a");
  all.run_for(2500us);
  all.only_reach(3);
  all.run_for(10ms);
  EXPECT_EQ(all.node(3).last_executed(), 1u);
  EXPECT_EQ(all.node(2).last_executed(), 0u);
  all.crash(3);
  all.heal();
  for (core::NodeId id : {core::NodeId(1), core::NodeId(2), core::NodeId(4)})
    all.ask(id, 1, "b", 2);
  all.tell(2, "change-view");
  all.tell(4, "change-view");
  all.run_for(1s);
  EXPECT_GE(all.node(2).view(), 1u);
  EXPECT_EQ(all.node(2).last_executed(), 2u);
  all.restart(3);
  all.run_for(500ms);
  EXPECT_EQ(all.value(3), "b");
  EXPECT_EQ(all.broken(), "");
}

// Section 4.3.
TEST(Pbft, CheckpointsShortenTheLogAndCatchUpAnAbsentReplica) {
  pbft::Settings settings;
  settings.checkpoint_every = 10;
  Replicas all(4, settings);
  all.crash(4);
  for (std::uint64_t i = 1; i <= 45; ++i) {
    all.ask(1, i, std::to_string(i));
    all.run_for(10ms);
  }
  EXPECT_EQ(all.node(1).stable_checkpoint(), 40u);
  all.restart(4);
  all.ask(1, 46, "end");
  all.run_for(500ms);
  EXPECT_EQ(all.value(4), "end");
  EXPECT_EQ(all.node(4).stable_checkpoint(), 40u);
  EXPECT_GT(all.sampled(4, pbft::kSnapshotsInstalled), 0);
  EXPECT_EQ(all.broken(), "");
}

TEST(Pbft, AllCanCrashAndForgetNothing) {
  Replicas all(4);
  all.ask(1, 1, "a");
  all.run_for(20ms);
  for (core::NodeId id = 1; id <= 4; ++id) all.crash(id);
  for (core::NodeId id = 1; id <= 4; ++id) all.restart(id);
  all.run_for(300ms);
  for (core::NodeId id = 1; id <= 4; ++id) EXPECT_EQ(all.value(id), "a");
  EXPECT_EQ(all.broken(), "");
}

// --- Lies.

TEST(Pbft, ClientRequestsCannotBeForged) {
  Replicas all(4);
  pbft::Request forged = Replicas::request(1, "a");
  forged.command.value = "mine";
  core::Step step;
  core::Rng rng(1);
  step.rng = &rng;
  pbft::Replica backup = all.node(2);
  EXPECT_THROW(backup.on_message(step, 1, forged), core::Malformed);
  forged.signature = pbft::Signer(1).sign(forged.command);
  EXPECT_THROW(backup.on_message(step, 1, forged), core::Malformed)
      << "signed by the primary, which is not the client";
  const pbft::Proposal proposal{0, 1, pbft::digest_of({forged})};
  EXPECT_THROW(
      backup.on_message(step, 1, pbft::PrePrepare{0, 1, {forged}, pbft::Signer(1).sign(proposal)}),
      core::Malformed);
}

// The primary gives the same number to one request at some backups, and to another at the rest.
void tell_two_stories(Replicas& all, core::NodeId liar, const std::set<core::NodeId>& first) {
  all.unchecked.insert(liar);
  const std::vector<pbft::Request> stories[] = {{Replicas::request(1, "a", 1)},
                                                {Replicas::request(1, "b", 2)}};
  for (core::NodeId to = 1; to <= 4; ++to) {
    if (to == liar) continue;
    const auto& story = stories[first.count(to) == 0];
    const pbft::Proposal proposal{0, 1, pbft::digest_of(story)};
    const pbft::Signer signer(liar);
    if (liar == 1) all.send(liar, to, pbft::PrePrepare{0, 1, story, signer.sign(proposal)});
    else all.send(liar, to, pbft::Prepare{proposal, signer.sign(proposal)});
    all.send(liar, to, pbft::Commit{proposal});
  }
}

TEST(Pbft, AnEquivocatingPrimaryIsReplaced) {
  Replicas all(4);
  all.crash(1);
  tell_two_stories(all, 1, {2});
  all.ask_all(4, 1, "a");
  all.run_for(1s);
  EXPECT_EQ(all.broken(), "");
  for (core::NodeId id = 2; id <= 4; ++id)
    EXPECT_EQ(all.node(id).last_executed(), all.node(2).last_executed());
  EXPECT_GE(all.node(2).last_executed(), 1u);
}

TEST(Pbft, TwoLiarsOfFourBreakIt) {
  Replicas all(4);
  all.crash(1);
  all.crash(2);
  tell_two_stories(all, 1, {3});
  tell_two_stories(all, 2, {3});
  all.run_for(20ms);
  EXPECT_NE(all.broken().find("Agreement"), std::string::npos);
}

}  // namespace
