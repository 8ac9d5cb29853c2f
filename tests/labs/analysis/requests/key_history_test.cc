// Following a key through the facts that any mechanism reports. Stale reads are detected from what
// clients had seen.
#include "labs/analysis/requests/key_history.h"

#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/record/recording.h"
#include "labs/engine/world/simulated.h"

namespace {

using namespace std::chrono_literals;

struct FollowedKey : testing::Test {
  void begin(const char* servers, world::SettingValues settings = {},
             world::SettingValues asks = {}) {
    asks.emplace_back("active", "off");
    world::System system{.machine = world::ideal_machine()};
    system.link.delay = 1ms;
    system.groups.push_back({"servers", catalog::find_kind(servers), 3, {}, std::move(settings)});
    system.groups.push_back(
        {"clients", catalog::find_kind("users"), 1, {"servers"}, std::move(asks)});
    begin(system);
  }
  void begin(const world::System& system) {
    world = std::make_unique<world::SimulatedWorld>(system, 1);
    record::RunHeader header;
    header.nodes = world->nodes();
    run = std::make_unique<record::Recording>(header);
    world->add_listener(run.get());
    world->run_for(1s);
  }
  void tell(const std::string& command, core::Duration then = 300ms) {
    world->apply(command);
    world->run_for(then);
  }
  requests::KeyHistory followed(const std::string& key) {
    requests::KeyHistory history(key);
    while (!history.scan_more_rows(*run, run->size(), 500)) {}
    return history;
  }
  static std::vector<std::string> values(const std::vector<requests::ReplicaValue>& copy) {
    std::vector<std::string> all;
    for (const auto& item : copy) all.push_back(item.value);
    return all;
  }

  std::unique_ptr<world::SimulatedWorld> world;
  std::unique_ptr<record::Recording> run;
};

TEST_F(FollowedKey, EveryCopyHasItsValuesInOrder) {
  for (const char* servers : {"raft", "paxos", "replica", "dynamo"}) {
    begin(servers);
    tell("send C1 put tea green");
    tell("send C1 put milk cold");
    tell("send C1 get tea");
    tell("send C1 put tea black");
    const auto tea = followed("tea");
    ASSERT_EQ(tea.replica_values().size(), 3u) << servers;
    for (const auto& [node, copy] : tea.replica_values())
      EXPECT_EQ(values(copy), (std::vector<std::string>{"green", "black"})) << servers;
    ASSERT_EQ(tea.accesses().size(), 3u) << servers;
    EXPECT_EQ(tea.accesses()[1].function, core::Function::get);
    EXPECT_EQ(tea.accesses()[1].value, "green");
    for (const auto& use : tea.accesses()) EXPECT_EQ(use.stale, core::Duration{}) << servers;
    EXPECT_LE(tea.replica_values().at(1).at(0).since, tea.accesses()[0].end)
        << "it was on a disk before it was acknowledged";
  }
}

TEST_F(FollowedKey, EveryCopyKnowsItsVersionAndItsWriter) {
  begin("raft");
  tell("send C1 put tea green");
  tell("send C1 get tea");
  tell("send C1 append tea ish");
  const auto tea = followed("tea");
  for (const auto& [node, copy] : tea.replica_values()) {
    ASSERT_EQ(values(copy), (std::vector<std::string>{"green", "greenish"}));
    for (std::size_t i = 0; i < copy.size(); ++i) {
      ASSERT_EQ(copy[i].writes.size(), 1u);
      EXPECT_EQ(tea.accesses()[copy[i].writes[0]].version, i + 1);
      EXPECT_EQ(run->node(tea.accesses()[copy[i].writes[0]].client)->name, "C1");
    }
  }
}

TEST_F(FollowedKey, ALogEntryCountsWhenItIsCommittedAndOtherWritesAtOnce) {
  for (const char* servers : {"raft", "paxos", "dynamo"}) {
    begin(servers);
    tell("send C1 put tea green");
    const auto tea = followed("tea");
    ASSERT_EQ(tea.replica_values().size(), 3u);
    for (const auto& [node, copy] : tea.replica_values()) {
      EXPECT_LT(copy.at(0).committed, core::Time::max()) << servers;
      EXPECT_EQ(copy[0].committed > copy[0].since, servers != std::string("dynamo")) << servers;
    }
  }
}

TEST_F(FollowedKey, AnEntryOfAnIsolatedLeaderStaysUncommittedUntilItIsDiscarded) {
  begin("raft", {{"check_quorum", "off"}},
        {{"deadline", "100ms"}, {"to.servers.attempt_timeout", "1s"}});
  tell("send C1 put tea green");
  const auto before = followed("tea");
  const auto first = std::min_element(
      before.replica_values().begin(), before.replica_values().end(),
      [](const auto& a, const auto& b) { return a.second[0].since < b.second[0].since; });
  const core::NodeId leader = first->first;
  std::string others;
  for (core::NodeId node = 1; node <= 3; ++node)
    others += node == leader ? "" : " S" + std::to_string(node);
  tell("partition S" + std::to_string(leader) + " C1 |" + others, 1ms);
  tell("send C1 put tea black", 2s);
  const requests::ReplicaValue proposed = followed("tea").replica_values().at(leader).back();
  EXPECT_EQ(proposed.value, "black");
  EXPECT_EQ(proposed.committed, core::Time::max());
  EXPECT_EQ(proposed.discarded, core::Time::max());
  tell("heal", 1s);
  tell("send C1 append tea ish");
  tell("send C1 append tea ish");
  const auto copy = followed("tea").replica_values().at(leader);
  EXPECT_EQ(copy.at(1).committed, core::Time::max());
  EXPECT_LT(copy[1].discarded, core::Time::max());
  EXPECT_EQ(copy.at(2).value, "greenish");
  EXPECT_LT(copy[2].committed, core::Time::max());
}

TEST_F(FollowedKey, ACacheHasALaneFromItsFillToItsNextMissAndAProxyHasNone) {
  world::System system{.machine = world::ideal_machine()};
  system.link.delay = 1ms;
  system.groups.push_back({"store", catalog::find_kind("service"), 1, {}, {}});
  system.groups.push_back({"cache",
                           catalog::find_kind("cache"),
                           1,
                           {"store"},
                           {{"mode", "read_through"}, {"ttl", "2s"}}});
  system.groups.push_back({"proxy", catalog::find_kind("proxy"), 1, {"cache"}, {}});
  system.groups.push_back(
      {"users", catalog::find_kind("users"), 1, {"proxy"}, {{"active", "off"}}});
  system.groups.push_back(
      {"writer", catalog::find_kind("users"), 1, {"store"}, {{"active", "off"}}});
  begin(system);
  tell("send writer-1 put tea green");
  tell("send users-1 get tea");
  tell("send writer-1 put tea black");
  tell("send users-1 get tea", 3s);
  tell("send users-1 get tea");
  tell("send users-1 get tea");
  const auto tea = followed("tea");
  ASSERT_EQ(tea.replica_values().size(), 2u);
  EXPECT_EQ(values(tea.replica_values().at(1)), (std::vector<std::string>{"green", "black"}));
  const auto& cached = tea.replica_values().at(2);
  ASSERT_EQ(values(cached), (std::vector<std::string>{"green", "", "black"}));
  EXPECT_LE(cached[0].since, tea.accesses()[1].end) << "since the fill, not since the first hit";
  EXPECT_EQ(run->node(tea.accesses()[cached[2].writes.at(0)].client)->name, "writer-1");
  EXPECT_GT(tea.accesses()[3].stale, core::Duration{});
}

TEST_F(FollowedKey, AStaleReadIsReportedWithItsAge) {
  // The last replica misses the second value, but is read anyway.
  begin("replica", {{"mode", "async"}},
        {{"to.servers.read_from", "any"}, {"to.servers.session", "none"}});
  tell("send C1 put tea green");
  tell("partition S1 | S2 S3", 20ms);
  tell("send C1 put tea black", 200ms);
  for (int i = 0; i < 12; ++i) tell("send C1 get tea", 20ms);
  const auto tea = followed("tea");
  std::size_t old = 0;
  for (const auto& use : tea.accesses()) {
    if (use.function != core::Function::get || use.outcome != core::Outcome::ok) continue;
    EXPECT_EQ(use.stale > core::Duration{}, use.value == "green") << use.value;
    if (use.stale == core::Duration{}) continue;
    ++old;
    EXPECT_GE(use.stale, 100ms);
  }
  EXPECT_GT(old, 0u);
}

TEST_F(FollowedKey, AFollowerThatCatchesUpByASnapshotHasTheValue) {
  begin("raft", {{"snapshot_after", "2"}});
  tell("send C1 put tea green");
  tell("crash S3", 2s);
  for (const char* write : {"tea black", "a 1", "b 2", "c 3", "d 4", "e 5"})
    tell(std::string("send C1 put ") + write);
  tell("restart S3", 2s);
  EXPECT_EQ(followed("tea").replica_values().at(3).back().value, "black");
}

TEST_F(FollowedKey, AfterADeletionAnEmptyReadIsNotStale) {
  begin("raft");
  tell("send C1 put tea green");
  tell("send C1 delete tea");
  tell("send C1 get tea");
  const auto tea = followed("tea");
  EXPECT_EQ(values(tea.replica_values().at(1)), (std::vector<std::string>{"green", ""}));
  EXPECT_EQ(tea.accesses().back().stale, core::Duration{});
}

}  // namespace
