// What a coordination service promises its clients (service.h), one test per promise, and the bugs
// that break those promises.
#include <gtest/gtest.h>

#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/coordination/invariants.h"
#include "tests/mechanisms/small_world.h"

namespace coordination {
namespace {

using namespace std::chrono_literals;

// Three servers. The test plays the clients: nodes 9, 10, and so on.
class Cluster : public small_world::Group<Server, Invariants> {
 public:
  explicit Cluster(const Settings& settings = {}) : Group(3, settings) {
    outside = [this](const auto& packet) {
      if (packet.template is<SessionReply>())
        heard[packet.to].push_back(core::decode<SessionReply>(packet.bytes));
    };
    run_for(1s);
  }
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  core::NodeId leader() {
    for (core::NodeId id = 1; id <= 3; ++id)
      if (up(id) && node(id).agreement().is_leader()) return id;
    return core::kNobody;
  }
  core::NodeId follower() { return leader() == 1 ? 2 : 1; }
  template <class M>
  void say(core::NodeId server, core::NodeId client, const M& message) {
    post(packet(client, server, message), 1ms);
  }
  // The last reply that it receives within this time.
  template <class M>
  std::optional<SessionReply> ask(core::NodeId server, core::NodeId client, const M& message,
                                  core::Duration within = 300ms) {
    heard[client].clear();
    say(server, client, message);
    run_for(within);
    return heard[client].empty() ? std::nullopt : std::optional(heard[client].back());
  }
  Status open(core::NodeId server, core::NodeId client, core::Duration timeout = 30s,
              std::uint64_t connection = 1) {
    return ask(server, client, Hello{{client, connection, 0, 0, 0}, 5, timeout, {}})->status;
  }
  std::optional<SessionReply> change(core::NodeId server, core::NodeId client, std::uint64_t call,
                                     std::vector<Change> changes) {
    return ask(server, client, Transact{{client, 1, call, 0, 0}, std::move(changes)});
  }
  std::optional<SessionReply> read(core::NodeId server, core::NodeId client, std::uint64_t call,
                                   const std::string& path, bool sync = false, bool watch = false) {
    return ask(server, client, Read{{client, 1, call, 0, 0}, path, sync, false, watch, 0});
  }
  const State& state(core::NodeId server) { return node(server).service().state(); }

  std::map<core::NodeId, std::vector<SessionReply>> heard;
};

Change ephemeral(const std::string& path, bool sequential = false) {
  Change change{ChangeType::create, path};
  change.ephemeral = true;
  change.sequential = sequential;
  return change;
}

// ZooKeeper (Hunt and others, 2010), section 2.3: FIFO client order.
TEST(CoordinationService, AClientSeesItsOwnChangesAtAnyServer) {
  Cluster c;
  for (const core::NodeId server : {c.leader(), c.follower()}) {
    const core::NodeId client = 8 + server;
    ASSERT_EQ(c.open(server, client), Status::ok);
    const std::string path = "/by-" + std::to_string(client);
    const auto made = c.change(server, client, 1, {{ChangeType::create, path, "x"}});
    ASSERT_TRUE(made && made->status == Status::ok);
    EXPECT_EQ(made->line.call, 1u);
    EXPECT_EQ(c.read(server, client, 2, path)->found->data, "x");
  }
  EXPECT_EQ(c.broken(), "");
}

// ZooKeeper (Hunt and others, 2010), section 2.1: sessions and ephemeral nodes.
TEST(CoordinationService, ASessionEndsWhenItsClientIsSilentAndItsEphemeralNodesGo) {
  Cluster c;
  c.open(c.follower(), 9, 1s);
  c.change(c.follower(), 9, 1, {ephemeral("/me")});
  for (int i = 0; i < 5; ++i) {
    const auto alive =
        c.ask(c.follower(), 9, KeepAlive{{9, 1, 0, 0, 0}, 1, core::Time(42ms)}, 500ms);
    ASSERT_TRUE(alive && alive->lease);
    EXPECT_EQ(alive->lease->sent, core::Time(42ms));
    EXPECT_EQ(alive->lease->length, 1s);
  }
  EXPECT_NE(c.state(1).tree().find("/me"), nullptr);
  c.run_for(1s);
  EXPECT_EQ(c.state(1).tree().find("/me"), nullptr);
  EXPECT_EQ(c.heard[9].back().status, Status::expired) << "it is told, if it is still there";
  EXPECT_EQ(c.ask(c.follower(), 9, Hello{{9, 2, 0, 0, 0}, 5, {}, {}})->status, Status::expired);
  EXPECT_EQ(c.open(c.follower(), 9, 1s, 3), Status::expired)
      << "a session of this number does not begin again";
  EXPECT_EQ(c.broken(), "");
}

// Chubby (Burrows, 2006), section 2.9: sessions survive a fail-over.
// Otherwise every leader change would end the sessions of healthy clients.
TEST(CoordinationService, ANewLeaderGivesEverySessionItsWholeTimeoutAgain) {
  Cluster c;
  const core::NodeId first = c.leader(), other = c.follower();
  c.open(other, 9, 2s);
  c.run_for(1500ms);
  c.crash(first);
  c.run_for(1200ms);
  ASSERT_NE(c.leader(), core::kNobody);
  EXPECT_NE(c.state(c.leader()).find(9), nullptr);
  c.run_for(2s);
  EXPECT_EQ(c.state(c.leader()).find(9), nullptr);
}

// A leader that was replaced, and does not know it yet, must not promise anything.
TEST(CoordinationService, ALeaderThatIsCutOffConfirmsNoSession) {
  Cluster c;
  const core::NodeId first = c.leader();
  c.open(first, 9, 1s);
  ASSERT_TRUE(c.ask(first, 9, KeepAlive{{9, 1, 0, 0, 0}, 1, {}}));
  c.isolate(first);
  EXPECT_FALSE(c.ask(first, 9, KeepAlive{{9, 1, 0, 0, 0}, 1, {}}, 100ms));
  EXPECT_TRUE(c.node(first).agreement().is_leader()) << "it still takes itself for the leader";
}

TEST(CoordinationService, ARetriedCallIsAnsweredAgainAndNotReapplied) {
  for (const bool flaw : {false, true}) {
    Server::Settings settings;
    settings.service.flaws.repeat_calls = flaw;
    Cluster c(settings);
    c.open(1, 9);
    const auto first = c.change(1, 9, 1, {ephemeral("/n-", true)}),
               again = c.change(1, 9, 1, {ephemeral("/n-", true)});
    ASSERT_TRUE(first && again);
    EXPECT_EQ(first->done == again->done, !flaw);
    EXPECT_EQ(c.state(1).tree().find("/")->children.size(), flaw ? 2u : 1u);
  }
}

// ZooKeeper (Hunt and others, 2010), section 2.3: a client sees the notification before the new
// state.
TEST(CoordinationService, AWatchNotificationArrivesNoLaterThanTheNewState) {
  for (const bool flaw : {false, true}) {
    Server::Settings settings;
    settings.service.flaws.late_events = flaw;
    Cluster c(settings);
    c.open(1, 9);
    c.open(2, 10);
    c.change(2, 10, 1, {{ChangeType::create, "/a", "1"}});
    ASSERT_EQ(c.read(1, 9, 1, "/a", false, true)->found->data, "1");
    c.heard[9].clear();
    c.change(2, 10, 2, {{ChangeType::set, "/a", "2"}});
    ASSERT_EQ(c.heard[9].size(), 1u);
    EXPECT_EQ(c.heard[9][0].events.at(0).happened, (NodeEvent{EventType::changed, "/a"}));
    // That message may be lost, so later messages repeat the notification.
    const auto read = c.read(1, 9, 2, "/a");
    EXPECT_EQ(read->found->data, "2");
    EXPECT_EQ(read->events.size(), flaw ? 0u : 1u);
    c.change(2, 10, 3, {{ChangeType::set, "/a", "3"}});
    EXPECT_EQ(c.ask(1, 9, Read{{9, 1, 3, 1, 0}, "/a", false, false, false, 0})->events.size(), 0u)
        << "it fires once, and has arrived";
  }
}

// ZooKeeper (Hunt and others, 2010), section 4.4: fast reads and sync.
TEST(CoordinationService, AReadMayBeStaleButNotWithSync) {
  for (const bool flaw : {false, true}) {
    Server::Settings settings;
    settings.service.flaws.sync_without_leader = flaw;
    Cluster c(settings);
    const core::NodeId behind = c.follower(), leader = c.leader();
    c.open(behind, 9, 30s);
    c.open(leader, 10, 30s);
    c.change(leader, 10, 1, {{ChangeType::create, "/a", "1"}});
    c.isolate(behind);
    const auto made = c.change(leader, 10, 2, {{ChangeType::set, "/a", "2"}});
    EXPECT_EQ(c.read(behind, 9, 1, "/a")->found->data, "1");
    const auto synced = c.read(behind, 9, 2, "/a", true);
    EXPECT_EQ(synced.has_value(), flaw) << "it has to ask the leader";
    EXPECT_EQ(c.ask(behind, 10, Hello{{10, 2, 0, 0, made->index}, 5, {}, {}})->status,
              Status::behind)
        << "who has seen more is sent elsewhere";
    c.heal();
    EXPECT_EQ(c.read(behind, 9, 3, "/a", true)->found->data, flaw ? "1" : "2");
  }
}

TEST(CoordinationService, WatchesMoveToAnotherServer) {
  Cluster c;
  c.open(1, 9, 30s);
  c.open(2, 10, 30s);
  c.change(2, 10, 1, {{ChangeType::create, "/a"}, {ChangeType::create, "/b"}});
  const Index seen = c.read(1, 9, 1, "/a", false, true)->index;
  c.change(2, 10, 2, {{ChangeType::remove, "/a"}});
  const std::vector<Watch> watches{
      {WatchType::data, "/a", true}, {WatchType::data, "/b", true}, {WatchType::data, "/c", false}};
  const auto moved = c.ask(3, 9, Hello{{9, 2, 0, 0, seen}, 5, {}, watches});
  ASSERT_TRUE(moved && moved->events.size() == 1);
  EXPECT_EQ(moved->events[0].happened, (NodeEvent{EventType::removed, "/a"}));
  c.heard[9].clear();
  c.change(2, 10, 3, {{ChangeType::create, "/c"}});
  EXPECT_EQ(c.heard[9].back().events.back().happened, (NodeEvent{EventType::created, "/c"}));
  EXPECT_EQ(c.ask(3, 11, Hello{{9, 3, 0, 0, 0}, 6, {}, {}})->status, Status::denied)
      << "a session has a secret";
}

TEST(CoordinationService, ASnapshotTriggersWatches) {
  Server::Settings settings;
  settings.agreement.raft.snapshot_after = 5;
  Cluster c(settings);
  const core::NodeId behind = c.follower(), leader = c.leader();
  c.open(behind, 9, 1min);
  c.open(leader, 10, 1min);
  c.change(leader, 10, 1, {{ChangeType::create, "/a", "1"}, {ChangeType::create, "/b", "1"}});
  c.read(behind, 9, 1, "/a", false, true);
  c.isolate(behind);
  for (std::uint64_t call = 2; call < 30; ++call)
    c.change(leader, 10, call, {{ChangeType::set, "/a", std::to_string(call)}});
  c.heal();
  c.heard[9].clear();
  c.run_for(2s);
  EXPECT_GT(c.sampled(behind, consensus::metrics::kSnapshotsInstalled), 0);
  ASSERT_EQ(c.heard[9].size(), 1u);
  EXPECT_EQ(c.heard[9][0].events.at(0).happened, (NodeEvent{EventType::changed, "/a"}));
  EXPECT_EQ(c.state(behind).digest(), c.state(leader).digest());
}

// As in etcd: freeing space is not enough; an operator has to clear the alarm.
TEST(CoordinationService, WhenTheQuotaIsUsedUpOnlyRemovingIsAllowed) {
  Server::Settings settings;
  settings.service.quota = 2000;
  settings.service.history = 0;
  Cluster c(settings);
  c.open(1, 9, 1min);
  c.change(1, 9, 1, {{ChangeType::create, "/a"}, {ChangeType::create, "/b"}});
  const std::string value(100, 'x');
  std::uint64_t call = 2;
  for (; call < 100; ++call) {
    const auto answer = c.change(1, 9, call, {{ChangeType::set, "/a", value}});
    if (answer->status != Status::ok) break;
  }
  ASSERT_LT(call, 30u);
  EXPECT_TRUE(c.state(1).has_space_alarm());
  EXPECT_EQ(c.change(1, 9, ++call, {{ChangeType::remove, "/b"}})->status, Status::ok);
  EXPECT_EQ(c.change(1, 9, ++call, {{ChangeType::set, "/a", ""}})->status, Status::no_space);
  EXPECT_NE(c.tell(c.follower(), "compact"), "");
  EXPECT_EQ(c.tell(c.leader(), "compact"), "");
  EXPECT_EQ(c.change(1, 9, ++call, {{ChangeType::set, "/a", ""}})->status, Status::no_space)
      << "there is room, but the alarm is still on";
  EXPECT_EQ(c.tell(c.leader(), "disarm"), "");
  EXPECT_EQ(c.change(1, 9, ++call, {{ChangeType::set, "/a", "y"}})->status, Status::ok);
  EXPECT_EQ(c.broken(), "");
}

TEST(CoordinationService, NodesThatOutliveTheirSessionAreNoticed) {
  Server::Settings settings;
  settings.service.flaws.keep_ephemerals = true;
  Cluster c(settings);
  c.open(1, 9);
  c.change(1, 9, 1, {ephemeral("/me")});
  EXPECT_EQ(c.broken(), "");
  c.ask(1, 9, Bye{{9, 1, 0, 0, 0}});
  EXPECT_TRUE(c.broken().starts_with("Ephemeral nodes go with their session")) << c.broken();
}

}  // namespace
}  // namespace coordination
