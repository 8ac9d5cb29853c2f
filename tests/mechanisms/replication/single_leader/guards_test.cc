// The guards of a single replica: what it must not believe, what it must not forget, and what a
// crash must not undo. Each guard was removed once to see which test notices. Those that only the
// fuzzer caught have a scenario here.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/mechanisms/replication/single_leader/group.h"

namespace single_leader {
namespace {

Entry put(Epoch epoch, std::uint64_t session, const std::string& value = "v") {
  return {epoch, Command{session, 1, 1, Function::put, "k", value, ""}};
}

// A disk with a log of these epochs.
Durable disk_of(SaveEpoch epoch, const std::vector<Epoch>& log, Index acknowledged = 0) {
  Durable disk;
  disk.apply(epoch);
  SaveEntries save{1, {}, acknowledged};
  for (const Epoch of : log) save.entries.push_back(put(of, save.entries.size() + 1));
  disk.apply(save);
  return disk;
}

// One node of three (node 2 by default). It receives the test's messages and replies into `step`.
struct Alone {
  explicit Alone(Durable found, const Settings& settings = {}, core::NodeId id = 2)
      : disk(found), node({id, {1, 2, 3}, {}}, settings, std::move(found)) {
    step.rng = &rng;
    step.now = core::kStart + 10s;
    node.start(step);
  }
  template <class M>
  void hear(core::NodeId from, const M& m) {
    step.clear();
    node.on_message(step, from, m);
    said::write_down(step, disk);
  }
  void heartbeat() {
    step.clear();
    node.on_timer(step, {TimerKind::heartbeat, 0});
  }
  template <class M>
  bool has_said() const {
    return !step.sent<M>().empty();
  }
  template <class M>
  M said() const {
    const auto all = step.sent<M>();
    EXPECT_FALSE(all.empty()) << "it did not say that";
    return all.empty() ? M{} : all.front();
  }
  core::Rng rng{7};
  Replica::Step step;
  Durable disk;
  Replica node;
};

Append append(Epoch epoch, Position prev, std::vector<Entry> entries) {
  const Index last = prev.index + entries.size();
  return {epoch, prev, last, 0, core::kStart + 9s, std::move(entries)};
}

TEST(SingleLeaderGuards, AnEntryOfAnotherEpochAtTheSameIndexIsNotThePreviousEntry) {
  Alone one(disk_of({1, false}, {1, 1}));
  one.hear(3, append(2, {2, 2}, {put(2, 9)}));
  EXPECT_FALSE(one.said<AppendReply>().success);
  EXPECT_EQ(format_position(one.node.log().end()), "1.2");
}

TEST(SingleLeaderGuards, EntriesInItsSnapshotCannotBeRolledBack) {
  Durable disk = disk_of({1, false}, {1, 1, 1});
  Store store;
  for (Index i = 1; i <= 3; ++i) store.apply(i, put(1, i));
  disk.apply(SaveSnapshot{3, 1, 20, {{1, 1}}, core::encode(store), false, false});
  Alone one(disk);
  one.hear(3, append(2, {1, 2}, {put(2, 9)}));
  EXPECT_TRUE(one.said<AppendReply>().rebuild)
      << "its log could go back to entry 2, its data cannot";
  EXPECT_FALSE(one.said<AppendReply>().success);
  EXPECT_EQ(format_position(one.node.log().end()), "1.3");
}

TEST(SingleLeaderGuards, DiscardedEntriesAreNotCountedAsLostAgain) {
  Alone one(disk_of({1, false}, {1, 1, 1}, 3));
  one.hear(3, append(2, {1, 2}, {put(2, 9)}));
  EXPECT_EQ(one.node.acknowledged_index(), 2u);
  EXPECT_EQ(one.disk.acknowledged, 2u);
}

Snapshot snapshot_at(Index index, Epoch epoch, bool by_hand) {
  return {
      epoch, index, 100, {{epoch, 1}}, 0, true, by_hand, core::kStart + 9s, core::encode(Store())};
}

TEST(SingleLeaderGuards, ASnapshotCarriesManualChangesButNotWhatItHadAcknowledged) {
  Alone one(disk_of({1, false}, {1, 1, 1}, 3));
  one.hear(3, snapshot_at(8, 2, true));
  ASSERT_TRUE(one.said<SnapshotReply>().installed);
  EXPECT_EQ(one.node.acknowledged_index(), 0u);
  EXPECT_TRUE(one.node.was_edited_manually());
  const Alone again(one.disk);
  EXPECT_EQ(again.node.applied(), 8u) << "from its disk";
  EXPECT_TRUE(again.node.was_edited_manually());
}

TEST(SingleLeaderGuards, UnappliedEntriesAreKeptWhateverTheLogLimit) {
  Settings settings;
  settings.keep_entries = 4;
  settings.apply_cost = 1h;
  Alone one(disk_of({1, false}, {}), settings);
  std::vector<Entry> entries;
  for (std::uint64_t i = 1; i <= 20; ++i) entries.push_back(put(1, i));
  one.hear(1, append(1, {}, std::move(entries)));
  EXPECT_EQ(one.node.applied(), 0u);
  EXPECT_TRUE(one.node.log().has_entry(1));
}

TEST(SingleLeaderGuards, AChunkOfAnotherPrimarysSnapshotIsNotTheNextOfThisOne) {
  Alone one(disk_of({1, false}, {}));
  Snapshot first = snapshot_at(8, 1, false), second = snapshot_at(8, 2, false);
  first.done = second.done = false;
  first.data = second.data = {1, 2, 3};
  one.hear(1, first);
  EXPECT_EQ(one.said<SnapshotReply>().wanted, 3u);
  second.offset = 3;
  one.hear(3, second);
  EXPECT_EQ(one.said<SnapshotReply>().wanted, 0u) << "they are images of different data";
}

TEST(SingleLeaderGuards, AFormerPrimaryThatHasSinceFollowedAnotherDoesNotClaimItsOldLog) {
  for (const bool followed : {false, true}) {
    Alone one(disk_of({1, true}, {1, 1}, 2));
    ASSERT_TRUE(one.node.is_primary());
    if (followed) one.hear(3, append(3, {1, 1}, {put(3, 9)}));
    one.hear(50, Fence{8});
    EXPECT_TRUE(one.said<FenceReply>().granted);
    EXPECT_EQ(one.said<FenceReply>().led, followed ? 0u : 1u);
  }
}

TEST(SingleLeaderGuards, ItsStalenessIsUnknownUntilTheNewPrimaryReportsItsLogEnd) {
  Alone one(disk_of({1, false}, {1, 1}));
  one.hear(1, append(1, {1, 2}, {}));
  one.heartbeat();
  const auto lag_is_known = [&] {
    return std::any_of(one.step.samples.begin(), one.step.samples.end(),
                       [](const auto& s) { return s.metric == &kLagMs; });
  };
  EXPECT_TRUE(lag_is_known());
  one.hear(3, append(2, {2, 9}, {}));
  one.heartbeat();
  EXPECT_FALSE(lag_is_known()) << "node 3 has another clock, and other entries";
}

// --- What a primary sends, and what it believes.

TEST(SingleLeaderGuards, RespectsTheLimitsOnEntriesPerMessageAndMessagesInFlight) {
  Settings settings;
  settings.max_batch_entries = 2;
  settings.max_in_flight = 3;
  Alone one(disk_of({1, true}, {1, 1, 1, 1, 1, 1, 1, 1, 1, 1}), settings, 1);
  const auto entries_sent = [&] {
    std::vector<std::size_t> sizes;
    for (const Append& append : one.step.sent<Append>()) sizes.push_back(append.entries.size());
    return sizes;
  };
  one.hear(2, AppendReply{1, false, 0, {}, false, 0, core::kStart + 10s});
  EXPECT_EQ(entries_sent(), (std::vector<std::size_t>{2, 2, 2}));
  one.hear(2, AppendReply{1, true, 2, {}, false, 0, core::kStart + 10s});
  EXPECT_EQ(entries_sent(), (std::vector<std::size_t>{2}))
      << "one is answered, so one more goes out";
}

TEST(SingleLeaderGuards, AReplyForEntriesLostInATornWriteAcknowledgesNothing) {
  Alone one(disk_of({1, true}, {1, 1}), with_mode(ReplicationMode::semi_sync), 1);
  one.hear(2, AppendReply{1, true, 9, {}, false, 9, core::kStart + 10s});
  EXPECT_EQ(one.node.commit_index(), 0u) << "its log ends at 2";
  one.hear(2, AppendReply{1, true, 2, {}, false, 2, core::kStart + 10s});
  EXPECT_EQ(one.node.commit_index(), 2u);
}

// --- Becoming primary.

TEST(SingleLeaderGuards, AFenceForAnEpochThatHasAlreadyBegunIsNotGranted) {
  Alone began_it(disk_of({1, false}, {1, 3}));
  began_it.hear(50, Fence{3});
  EXPECT_FALSE(began_it.said<FenceReply>().granted) << "its own log says so";
  Alone heard_of_it(disk_of({1, false}, {1}));
  heard_of_it.hear(3, append(3, {1, 1}, {}));
  heard_of_it.hear(50, Fence{3});
  EXPECT_FALSE(heard_of_it.said<FenceReply>().granted) << "it has heard the primary";
}

TEST(SingleLeaderGuards, AnOldPromotionMakesNoSecondPrimaryOfItsEpoch) {
  Alone one(disk_of({1, false}, {1}));
  one.hear(3, append(3, {1, 1}, {}));
  one.hear(50, Promote{3, 2, 0});
  EXPECT_FALSE(one.node.is_primary());
}

TEST(SingleLeaderGuards, OnlyTheFirstNodeBeginsTheFirstEpochAndOnlyIfItKnowsNoOther) {
  Alone second(disk_of({}, {}));
  second.hear(3, FenceReply{1, true, {}, 0});
  EXPECT_FALSE(second.node.is_primary()) << "it has not asked";
  Alone late(disk_of({}, {}), {}, 1);
  late.hear(50, Fence{4});
  late.hear(3, FenceReply{1, true, {}, 0});
  EXPECT_FALSE(late.node.is_primary()) << "the group is older than it thought";
}

TEST(SingleLeaderGuards, AFormerPrimaryPromotedByHandReportsThatItKeepsItsAcknowledgedWrites) {
  Alone one(disk_of({1, true}, {1, 1}, 2));
  one.hear(50, Fence{8});
  one.step.clear();
  EXPECT_EQ(one.node.on_admin_command(one.step, "promote"), "");
  const Log& log = one.node.log();
  EXPECT_EQ(std::get<PromotionEntry>(log.at(log.last()).payload).ended, 1u);
}

TEST(SingleLeaderGuards, AFencedPrimaryRejectsItsWritersAtOnce) {
  Alone one(disk_of({1, true}, {1}), with_mode(ReplicationMode::semi_sync));
  one.hear(kClient, Request{{7, 1, 1, Function::put, "k", "v", ""}, {}, false, 0});
  EXPECT_FALSE(one.has_said<Reply>()) << "no replica has it";
  one.hear(50, Fence{8});
  EXPECT_EQ(one.said<Reply>().result.status, Status::not_primary);
}

// --- Leases (8). Its clock reads 10 s, unless the test moves it.

struct Leased : testing::Test {
  static Settings of_a_second(std::uint32_t replicas = 0) {
    Settings settings;
    settings.lease = 1s;
    settings.lease_replicas = replicas;
    return settings;
  }
  static Status status_of_a_write(Alone& alone) {
    const std::uint64_t session = 100 + alone.node.log().last();
    alone.hear(kClient, Request{{session, 1, 1, Function::put, "k", "v", ""}, {}, false, 0});
    return alone.said<Reply>().result.status;
  }
};

TEST_F(Leased, AMonitorThatKnowsOnlyAnEarlierEpochGrantsNoLease) {
  const core::Time ten = core::kStart + 10s;
  for (const Epoch epoch : {1u, 2u}) {
    Alone one(disk_of({2, true}, {1, 2}), of_a_second());
    one.hear(50, Health{epoch, ten});
    EXPECT_EQ(status_of_a_write(one), epoch == 1 ? Status::no_lease : Status::ok);
  }
}

TEST_F(Leased, ALeaseEndsEarlierByAsMuchAsClocksMayDiffer) {
  for (const auto later : {850ms, 950ms}) {
    Alone one(disk_of({2, true}, {1, 2}), of_a_second());
    one.hear(50, Health{2, core::kStart + 10s});
    one.step.now = core::kStart + 10s + later;
    EXPECT_EQ(status_of_a_write(one), later == 850ms ? Status::ok : Status::no_lease);
  }
}

TEST_F(Leased, ALeaseNeedsTheFullNumberOfReplicas) {
  Alone one(disk_of({2, true}, {1, 2}), of_a_second(2));
  one.hear(1, AppendReply{2, true, 2, {}, false, 2, core::kStart + 10s});
  EXPECT_EQ(status_of_a_write(one), Status::no_lease);
  one.hear(3, AppendReply{2, true, 2, {}, false, 2, core::kStart + 10s});
  EXPECT_EQ(status_of_a_write(one), Status::ok);
}

// --- Crashes.

TEST(SingleLeaderGuards, AnEpochThatItHasLeftStaysLeftAfterACrash) {
  Alone one(disk_of({1, false}, {1}));
  one.hear(50, Fence{8});
  EXPECT_TRUE(one.said<FenceReply>().granted);
  const Alone again(one.disk);
  EXPECT_EQ(again.node.epoch(), 8u);
}

TEST(SingleLeaderGuards,
     ACrashBetweenTheFirstEntryOfAnEpochAndTheNoteThatItLeadsMakesItAReplicaOfThatEpoch) {
  for (const bool led_before : {false, true}) {
    const Alone one(disk_of({1, led_before}, {1, 3}));
    EXPECT_EQ(one.node.epoch(), 3u);
    EXPECT_FALSE(one.node.is_primary()) << "what it led was epoch 1";
  }
}

TEST(SingleLeaderGuards, APrimaryThatRestartsShowsNothingOfItsEpochBeforeReplicasHaveIt) {
  const Alone one(disk_of({2, true}, {1, 2, 2}), with_mode(ReplicationMode::semi_sync));
  ASSERT_TRUE(one.node.is_primary());
  EXPECT_EQ(one.node.applied(), 1u);
}

// A get after the crash must see every write that it may have acknowledged before.
TEST(SingleLeaderGuards, APrimaryThatRestartsAnswersGetsWhenReplicasHaveAllThatItHad) {
  Alone one(disk_of({2, true}, {1, 2, 2}), with_mode(ReplicationMode::semi_sync));
  one.hear(kClient, Request{{7, 1, 0, Function::get, "k", "", ""}, {}, false, 0});
  for (const Index match : {2u, 3u}) {
    EXPECT_FALSE(one.has_said<Reply>());
    one.hear(1, AppendReply{2, true, match, {}, false, match, {}});
  }
  EXPECT_EQ(one.said<Reply>().at.index, 3u);
}

}  // namespace
}  // namespace single_leader
