// What replication does and does not guarantee, and that the invariants catch each known bug.
#include <gtest/gtest.h>

#include "tests/mechanisms/messaging/partition.h"

namespace {

using namespace partition;
using Values = std::vector<std::string>;

TEST(Replicas, AnswerWhenAllInSyncHaveIt) {
  World world(3);
  world.delay = [](NodeId, NodeId to) { return to == 3 ? 40ms : 1ms; };
  world.produce(1, {{"", "a"}});
  world.run(20ms);
  EXPECT_TRUE(world.taken<ProduceReply>().empty()) << "3 does not have it yet";
  world.run(100ms);
  const auto replies = world.taken<ProduceReply>();
  ASSERT_EQ(replies.size(), 1u);
  EXPECT_EQ(replies[0].status, Status::ok);
  for (const std::uint32_t id : {1, 2, 3}) EXPECT_EQ(world.values(id), Values{"a"});
  EXPECT_EQ(world.broken(), "");
}

TEST(Replicas, ContinueWithoutALaggingReplicaAndReadmitIt) {
  World world(3);
  world.crash(3);
  world.produce(1, {{"", "a"}});
  world.run(200ms);
  EXPECT_TRUE(world.taken<ProduceReply>().empty()) << "it may come back in time";
  world.run(1s);
  EXPECT_EQ(world.taken<ProduceReply>().size(), 1u);
  EXPECT_EQ(world.state.in_sync, nodes({1, 2}));
  world.restart(3);
  world.tell_all();
  world.run(500ms);
  EXPECT_EQ(world.state.in_sync, nodes({1, 2, 3}));
  EXPECT_EQ(world.values(3), Values{"a"});
  EXPECT_EQ(world.broken(), "");
}

TEST(Replicas, RejectAcksAllWritesWhileTooFewAreInSync) {
  LogSettings settings;
  settings.min_in_sync = 2;
  World world(2, settings);
  world.crash(2);
  world.run(1s);
  world.produce(1, {{"", "for all"}});
  world.produce(1, {{"", "for the leader"}}, Acks::leader);
  world.run(10ms);
  const auto replies = world.taken<ProduceReply>();
  ASSERT_EQ(replies.size(), 2u);
  EXPECT_EQ(replies[0].status, Status::too_few_replicas);
  EXPECT_EQ(replies[1].status, Status::ok);
  EXPECT_EQ(world.values(1), Values{"for the leader"});
}

// Records that only the old leader had were acknowledged by the leader alone.
TEST(Replicas, DiscardRecordsThatTheNewLeaderLacks) {
  World world(3);
  world.produce(1, {{"", "a"}});
  world.run(100ms);
  for (const std::uint32_t other : {2, 3}) world.cut_one_way(NodeId(1), NodeId(other));
  world.deaf = {NodeId(1)};
  world.produce(1, {{"", "lost"}}, Acks::leader);
  world.elect(2, nodes({2, 3}));
  world.produce(2, {{"", "b"}});
  world.run(100ms);
  EXPECT_EQ(world.values(1), (Values{"a", "lost"}));
  world.heal();
  world.deaf.clear();
  world.tell_all();
  world.run(500ms);
  for (const std::uint32_t id : {1, 2, 3}) EXPECT_EQ(world.values(id), (Values{"a", "b"}));
  EXPECT_TRUE(world.noted(1, "throws away 1 records from offset 1"));
  EXPECT_EQ(world.sampled(1, kLost), 0) << "nobody was promised that it is on all";
  EXPECT_EQ(world.broken(), "");
}

TEST(Replicas, LoseCommittedRecordsOnlyInAnUncleanElection) {
  World world(2);
  world.crash(2);
  world.run(1s);
  ASSERT_EQ(world.state.in_sync, nodes({1}));
  world.produce(1, {{"", "a"}, {"", "b"}});
  world.run(200ms);
  EXPECT_EQ(world.taken<ProduceReply>().size(), 1u);
  world.crash(1);
  world.restart(2);
  world.elect(2, nodes({2}), true);
  world.produce(2, {{"", "c"}});
  world.restart(1);
  world.tell_all();
  world.run(500ms);
  EXPECT_EQ(world.values(1), Values{"c"});
  EXPECT_EQ(world.sampled(1, kLost), 2);
  EXPECT_EQ(world.broken(), "") << "it was allowed";
}

// Without permission for unclean elections, the same loss is a violation.
TEST(Replicas, ALeaderWithoutCommittedRecordsIsCaught) {
  World world(2);
  world.crash(2);
  world.run(1s);
  world.produce(1, {{"", "a"}});
  world.run(200ms);
  world.crash(1);
  world.restart(2);
  world.elect(2, nodes({2}));
  EXPECT_EQ(world.broken(),
            "Committed: node 2 leads epoch 2 with a log that ends at offset 0, and everything "
            "before 1 was committed");
}

TEST(Replicas, RecognizeARetryEvenAfterAFailover) {
  World world(3);
  world.produce(1, {{"", "a"}, {"", "b"}}, Acks::all, 1);
  world.run(100ms);
  world.taken<ProduceReply>();
  world.produce(1, {{"", "a"}, {"", "b"}}, Acks::all, 1);
  world.run(10ms);
  const auto again = world.taken<ProduceReply>();
  ASSERT_EQ(again.size(), 1u) << "it is committed: nobody need wait for anything";
  EXPECT_EQ(again[0].offset, 0u);
  world.crash(1);
  world.elect(2, nodes({2, 3}));
  world.produce(2, {{"", "a"}, {"", "b"}}, Acks::all, 1);
  world.produce(2, {{"", "d"}}, Acks::all, 4);
  world.produce(2, {{"", "c"}}, Acks::all, 3);
  world.run(200ms);
  EXPECT_EQ(world.values(2), (Values{"a", "b", "c"}));
  std::vector<std::pair<Status, Offset>> said;
  for (const auto& reply : world.taken<ProduceReply>())
    said.emplace_back(reply.status, reply.offset);
  EXPECT_NE(std::find(said.begin(), said.end(), std::pair(Status::out_of_order, Offset{0})),
            said.end())
      << "3 was missing then";
  EXPECT_EQ(world.broken(), "");
}

TEST(Replicas, AnswerAnIdlePollOnTimeWhileNewOnesKeepArriving) {
  World world(1);
  for (int i = 0; i < 10; ++i) {
    world.poll(1, 0);
    world.run(50ms);
  }
  EXPECT_GE(world.taken<PollReply>().size(), 8u);
}

TEST(Replicas, GiveConsumersOnlyWhatIsCommitted) {
  World world(2);
  world.run(50ms);
  world.cut_one_way(NodeId(2), NodeId(1));
  world.produce(1, {{"", "a"}}, Acks::leader);
  world.poll(1, 0);
  world.run(300ms);
  auto polled = world.taken<PollReply>();
  ASSERT_EQ(polled.size(), 1u) << "it waited, and then was told that there is nothing";
  EXPECT_TRUE(polled[0].records.empty());
  world.heal();
  world.run(300ms);
  world.poll(1, 0);
  world.run(10ms);
  polled = world.taken<PollReply>();
  ASSERT_EQ(polled.size(), 1u);
  EXPECT_EQ(polled[0].records.size(), 1u);
  world.poll(1, 5);
  world.run(10ms);
  EXPECT_EQ(world.taken<PollReply>().at(0).status, Status::out_of_range);
}

// --- Cleaning.

LogSettings small_segments() {
  LogSettings settings;
  settings.segment_bytes = 64;
  settings.clean_every = 50ms;
  return settings;
}

TEST(Cleaning, DropsTheOldestSegmentsBySizeOnAllReplicas) {
  LogSettings settings = small_segments();
  settings.retention_bytes = 500;
  World world(2, settings);
  for (int i = 0; i < 40; ++i) {
    world.produce(1, {{"", "value " + std::to_string(i)}});
    world.run(10ms);
  }
  world.run(500ms);
  EXPECT_GT(world.node(1).log().start(), 10u);
  EXPECT_LE(world.node(1).log().bytes(), 500u);
  EXPECT_EQ(world.node(2).log().start(), world.node(1).log().start());
  EXPECT_EQ(world.values(1).back(), "value 39");
  world.poll(1, 0);
  world.run(10ms);
  const auto polled = world.taken<PollReply>();
  EXPECT_EQ(polled.at(0).status, Status::out_of_range);
  EXPECT_EQ(polled.at(0).start, world.node(1).log().start()) << "a consumer can go on there";
}

TEST(Cleaning, DropsOldRecordsAndAReturningReplicaStartsAfterThem) {
  LogSettings settings = small_segments();
  settings.retention_age = 1s;
  World world(2, settings);
  world.produce(1, {{"", "old"}});
  world.run(100ms);
  world.crash(2);
  world.run(2s);
  world.produce(1, {{"", "new"}});
  world.run(100ms);
  EXPECT_EQ(world.values(1), Values{"new"});
  world.restart(2);
  world.tell_all();
  world.run(300ms);
  EXPECT_EQ(world.values(2), Values{"new"});
  EXPECT_EQ(world.node(2).log().end(), 2u) << "offsets never change";
  EXPECT_EQ(world.broken(), "");
}

TEST(Cleaning, CompactionKeepsTheNewestOfEachKey) {
  LogSettings settings = small_segments();
  settings.cleanup = CleanupPolicy::compact;
  World world(2, settings);
  for (int i = 0; i < 30; ++i) {
    world.produce(1, {{"k" + std::to_string(i % 3), std::to_string(i)}});
    world.run(10ms);
  }
  world.produce(1, {{"", "no key"}});
  world.run(500ms);
  for (const std::uint32_t id : {1, 2}) {
    const Values left = world.values(id);
    EXPECT_LT(left.size(), 12u);
    for (const char* newest : {"27", "28", "29", "no key"})
      EXPECT_NE(std::find(left.begin(), left.end(), newest), left.end());
  }
  // A replica that starts now gets the same records, with the same offsets.
  world.crash(2);
  world.member(NodeId(2)).disk = {};
  world.elect(1, nodes({1}));
  world.restart(2);
  world.tell_all();
  world.run(500ms);
  EXPECT_EQ(world.values(2), world.values(1));
  EXPECT_EQ(world.node(2).log().end(), 31u);
  EXPECT_EQ(world.broken(), "");
}

TEST(Cleaning, ADamagedSegmentIsRepairedFromAnotherReplica) {
  for (const std::uint32_t id : {1, 2}) {
    World world(2, small_segments());
    for (int i = 0; i < 10; ++i) {
      world.produce(1, {{"", "value " + std::to_string(i)}});
      world.run(10ms);
    }
    const Values before = world.values(id);
    world.step(NodeId(id),
               [&](Replica& replica, core::Step& s) { EXPECT_EQ(replica.corrupt(s, 4), ""); });
    EXPECT_LT(world.values(id).size(), before.size());
    world.crash(NodeId(id));
    world.restart(NodeId(id));
    world.tell_all();
    ++world.state.version;
    world.tell_all();
    world.run(1s);
    EXPECT_EQ(world.values(id), before) << "replica " << id;
    EXPECT_EQ(world.sampled(id, kMended), 1);
    EXPECT_EQ(world.broken(), "");
  }
}

// --- Known bugs.

// KIP-101: a returning follower has an old watermark, and truncates committed records.
TEST(LogFlaws, TruncatingToTheWatermarkLosesCommittedRecords) {
  for (const bool flaw : {false, true}) {
    LogSettings settings;
    settings.flaws.truncate_to_watermark = flaw;
    World world(2, settings);
    world.produce(1, {{"", "a"}});
    world.run(100ms);
    world.crash(2);
    world.restart(2);
    world.tell_all();
    EXPECT_EQ(world.values(2), flaw ? Values{} : Values{"a"});
    EXPECT_EQ(world.broken().find("Acknowledged: ") == 0, flaw) << world.broken();
  }
}

// KAFKA-7128: a new leader's watermark is stale. A replica that has reached it may still lack
// committed records.
TEST(LogFlaws, JoiningEarlyCallsAReplicaInSyncThatIsNot) {
  for (const bool flaw : {false, true}) {
    LogSettings settings;
    settings.flaws.join_early = flaw;
    settings.fetch_wait = 20ms;
    World world(4, settings);
    world.produce(1, {{"", "a"}});
    world.run(100ms);
    world.cut(1, 3);
    world.run(1s);
    ASSERT_EQ(world.state.in_sync, nodes({1, 2, 4}));
    // The others get the record, and 1 learns that. They never learn that it is committed.
    world.produce(1, {{"", "b"}});
    world.run_for(1500us);
    for (const std::uint32_t other : {2, 4}) world.cut_one_way(NodeId(1), NodeId(other));
    world.run_for(1ms);
    ASSERT_EQ(world.node(1).watermark(), 2u);
    ASSERT_EQ(world.node(2).watermark(), 1u);
    world.crash(1);
    world.heal();
    world.cut_one_way(4, 2);
    world.elect(2, nodes({2, 4}));
    // 3 reports its offset before it gets more.
    world.delay = [](NodeId from, NodeId) { return from == 2 ? 30ms : 1ms; };
    world.run(20ms);
    EXPECT_EQ(world.broken().find("Acknowledged: ") == 0, flaw) << world.broken();
  }
}

TEST(LogFlaws, ForgettingSequencesAppendsARetryTwice) {
  LogSettings settings;
  settings.flaws.forget_sequences = true;
  World world(2, settings);
  for (int i = 0; i < 2; ++i) {
    world.produce(1, {{"", "a"}}, Acks::all, 1);
    world.run(100ms);
  }
  EXPECT_EQ(world.broken(),
            "No duplicates: node 1 has message 1 of a producer twice; again at offset 1");
}

TEST(LogFlaws, AcknowledgingEarlyAndServingUncommittedAreCaught) {
  for (const bool early : {true, false}) {
    LogSettings settings;
    settings.flaws.acknowledge_early = early;
    settings.flaws.serve_uncommitted = !early;
    World world(2, settings);
    world.run(50ms);
    world.produce(1, {{"", "a"}});
    if (!early) world.poll(1, 0);
    EXPECT_EQ(world.broken().substr(0, world.broken().find(':')),
              early ? "Acknowledged" : "Committed reads");
  }
}

// --- Bad messages.

TEST(Replicas, DropRecordsThatDoNotFollowTheirOwn) {
  World world(2);
  world.produce(1, {{"", "a"}});
  world.run(100ms);
  world.cut(1, 2);
  for (std::uint64_t wrong : {0, 1, 2}) {
    FetchReply reply{0, 1, {}, 0, 5, {}, {}};
    Record record;
    record.offset = wrong == 0 ? 0 : 7;
    reply.records = {record, record};
    if (wrong == 2) {
      reply.records.pop_back();
      reply.epochs = {{1, 3}, {0, 2}};
    }
    // It accepts only the response to its latest request, whatever number that has.
    world.step(NodeId(2), [&](Replica& replica, core::Step& s) {
      replica.on_timer(s, {ReplicaTimer::fetch, 0});
      reply.number = s.sent<Fetch>().back().number;
      replica.on_message(s, NodeId(1), reply);
    });
    EXPECT_EQ(world.values(2), Values{"a"});
  }
  world.step(NodeId(2), [](Replica& replica, core::Step& s) {
    replica.on_message(s, NodeId(1), RepairSegment{0, ~Offset{0}, 9});
  });
  world.step(NodeId(1), [](Replica& replica, core::Step& s) {
    replica.on_message(s, NodeId(7), Fetch{1, 1, 99, 99, 99});
  });
}

}  // namespace
