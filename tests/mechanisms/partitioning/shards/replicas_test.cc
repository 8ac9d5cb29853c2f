// Read replicas and salted keys in a request path: the placement that orders them, the routers that
// use them, and invariants.
#include <set>
#include <stdexcept>

#include "tests/mechanisms/partitioning/shards/shard_cluster.h"

namespace {

using namespace shard_cluster;
using serving::ConnectionSettings;
using serving::ReadFrom;
using serving::Service;

constexpr core::NodeId kRouter(7);

ConnectionSettings reading(ReadFrom from) {
  ConnectionSettings settings;
  settings.route = serving::RoutingMode::table;
  settings.read_from = from;
  settings.timeout = 40ms;
  settings.retry.attempts = 3;
  settings.retry.base = 1ms;
  return settings;
}

ServerSettings copying() {
  ServerSettings settings;
  settings.copy.announce = 20ms;
  settings.copy.resend = 20ms;
  settings.copy.max_lag = 100ms;
  return settings;
}

// A service in front of the shards, with a configurable read source.
struct Copied {
  explicit Copied(ReadFrom from = ReadFrom::any, const ServerSettings& servers = copying(),
                  DriverSettings driver = Cluster::by_hand())
      : c(servers, driver) {
    c.world.put<Service>(kRouter, {}, {all_servers(reading(from))});
    c.world.run_for(10ms);
  }
  double read_at(core::NodeId id) { return c.world.sampled(id, sharding::kReplicaReads); }
  Cluster c;
};

TEST(ReplicasForReads, ShareTheReadsOfAKeyAndLeaveTheWritesToTheOwner) {
  Copied s;
  EXPECT_EQ(s.c.told("copy 1 2,3"), "");
  EXPECT_EQ(s.c.table().find("k1")->replicas, (std::vector<core::NodeId>{kSecond, kThird}));
  for (int i = 0; i < 30; ++i) {
    s.c.ask(kRouter, Function::put, "k1", std::to_string(i));
    EXPECT_EQ(s.c.ask(kRouter, Function::get, "k1").value, std::to_string(i))
        << "the copies have heard of it by then";
  }
  EXPECT_EQ(s.read_at(kFirst), 0);
  EXPECT_GE(s.read_at(kSecond), 9);
  EXPECT_GE(s.read_at(kThird), 9);
  EXPECT_EQ(s.c.world.sampled(kSecond, sharding::kReplicasOwned), 1);
  EXPECT_EQ(s.c.world.broken(), "");
}

TEST(ReplicasForReads, AreNotUsedByAServiceThatReadsFromTheOwner) {
  Copied s(ReadFrom::owner);
  s.c.told("copy 1 2,3");
  for (int i = 0; i < 10; ++i) s.c.ask(kRouter, Function::get, "k1");
  EXPECT_EQ(s.read_at(kSecond) + s.read_at(kThird), 0);
}

TEST(ReplicasForReads, ServeStaleValuesWhileCutOffFromTheOwnerAndThenRedirect) {
  Copied s;
  s.c.told("copy 1 2");
  s.c.ask(kRouter, Function::put, "k1", "old");
  s.c.world.cut_one_way(kFirst, kSecond);
  s.c.ask(kRouter, Function::put, "k1", "new");
  std::set<std::string> seen;
  for (int i = 0; i < 2; ++i) {
    s.c.world.ask(kAsker, kRouter,
                  request(900 + static_cast<std::uint64_t>(i), Function::get, "k1"));
    s.c.world.run_for(10ms);
    seen.insert(s.c.world.scripted(kAsker).heard.back().value);
  }
  EXPECT_EQ(seen, (std::set<std::string>{"old", "new"})) << "what asynchronous copies cost";
  s.c.world.run_for(100ms);
  for (int i = 0; i < 6; ++i)
    EXPECT_EQ(s.c.ask(kRouter, Function::get, "k1").value, "new") << "too old to be read";
  EXPECT_GE(s.c.world.sampled(kSecond, sharding::kReplicaRefused), 2);
  EXPECT_EQ(s.c.world.broken(), "");
}

TEST(ReplicasForReads, UsersCountGetsOlderThanWhatTheyHadSeen) {
  ServerSettings servers = copying();
  servers.copy.max_lag = 1s;
  Copied s(ReadFrom::any, servers);
  s.c.told("copy 1 2");
  serving::UsersSettings users;
  users.rate = 0;
  users.sessions = 2;
  users.think = 1ms;
  users.keys.count = 2;
  users.mix.reads = 0.5;
  s.c.world.put<serving::Users>(core::NodeId(6), users, {all_servers(reading(ReadFrom::any))});
  s.c.world.run_for(500ms);
  EXPECT_EQ(s.c.world.sampled(core::NodeId(6), serving::kStale), 0)
      << "all messages take a millisecond: nobody hears of a write before the copy does";
  s.c.world.cut_one_way(kFirst, kSecond);
  s.c.world.run_for(500ms);
  EXPECT_GT(s.c.world.sampled(core::NodeId(6), serving::kStale), 20);
}

TEST(ReplicasForReads, TimeAdvancesForAnOwnerWhoseClockRunsFast) {
  for (const std::int64_t ppm : {10'000, 30'000, 70'001, -30'000}) {
    Copied s;
    s.c.world.set_clock(kFirst, {}, ppm);
    s.c.told("copy 1 2");
    int steps = 0;
    s.c.world.on_step = [&](core::NodeId) {
      if (++steps > 10'000) throw std::runtime_error("time stands still");
    };
    EXPECT_NO_THROW(s.c.world.run_for(5s)) << ppm;
  }
}

TEST(ReplicasForReads, AreCreatedAtStartIfConfiguredAndAgainAfterCrashesMovesAndSplits) {
  auto driver = Cluster::by_hand();
  driver.replicas = 1;
  Copied s(ReadFrom::any, copying(), driver);
  const auto copies = [&] {
    double sum = 0;
    s.c.world.run_for(200ms);
    for (const auto id : {kFirst, kSecond, kThird})
      sum += s.c.world.sampled(id, sharding::kReplicasOwned);
    return sum;
  };
  for (int i = 0; i < 9; ++i) s.c.ask(kRouter, Function::put, "k" + std::to_string(i), "v");
  EXPECT_EQ(copies(), 3);
  s.c.world.crash(kSecond);
  s.c.world.restart(kSecond);
  EXPECT_EQ(copies(), 3);
  EXPECT_EQ(s.c.told("move 1 2"), "") << "where it has a copy already";
  EXPECT_EQ(s.c.table().find("k1")->replicas, std::vector<core::NodeId>{kFirst});
  EXPECT_EQ(copies(), 3);
  EXPECT_EQ(s.c.told("split 1 at k1"), "");
  EXPECT_EQ(copies(), 4);
  for (int i = 0; i < 9; ++i)
    EXPECT_EQ(s.c.ask(kRouter, Function::get, "k" + std::to_string(i)).value, "v");
  EXPECT_EQ(s.c.world.broken(), "");
}

TEST(ReplicasForReads, CanBeOrderedByHandAndInvalidOrdersAreRejected) {
  Copied s;
  EXPECT_EQ(s.c.told("copy 9 2"), "there is no shard 9");
  EXPECT_EQ(s.c.told("copy 1 1"), "two copies would be on one node: its owner already has one");
  EXPECT_EQ(s.c.told("copy 1 5"), "there is no shard server `5`");
  EXPECT_EQ(s.c.told("copy 1 2"), "");
  EXPECT_EQ(s.c.told("copy 1 2"), "they already have copies");
  EXPECT_EQ(s.c.told("copy 1 none"), "");
  EXPECT_TRUE(s.c.table().find("k1")->replicas.empty());
  s.c.world.run_for(100ms);
  EXPECT_EQ(s.c.world.sampled(kSecond, sharding::kReplicasOwned), 0);
}

TEST(ReplicasForReads, ThePlacementGivesThemToAShardWhoseReadsNoSplitWouldHalve) {
  DriverSettings driver;
  driver.interval = 100ms;
  driver.order = KeyOrder::key;
  driver.split_points = "k3,k6";
  driver.rules.split_load = 1;
  driver.rules.merge_bytes = 0;
  driver.rules.balance = sharding::BalanceBy::nothing;
  driver.rules.copy_reads = 10;
  driver.rules.copies = 1;
  driver.rules.cool_down = 300ms;
  ServerSettings settings = copying();
  settings.load_window = 300ms;
  Copied s(ReadFrom::any, settings, driver);
  for (int i = 0; i < 60; ++i) s.c.ask(kRouter, Function::get, "k1");
  EXPECT_EQ(s.c.table().find("k1")->replicas.size(), 1u);
  EXPECT_EQ(s.c.world.sampled(kFirst, sharding::kHottest), 100);
  EXPECT_EQ(s.c.server(kFirst).insides().hottest_key, "k1");
}

// Users who write and read while copies are cut off and come back.
std::string broken_with(const ServerSettings& settings, bool slow_parts = false) {
  Copied s(ReadFrom::any, settings);
  serving::UsersSettings users;
  users.rate = 0;
  users.sessions = 4;
  users.think = 1ms;
  users.keys.count = 9;
  users.mix.reads = 0.5;
  s.c.world.put<serving::Users>(core::NodeId(6), users, {all_servers(reading(ReadFrom::any))});
  s.c.world.run_for(300ms);
  s.c.told("copy 1 2,3");
  for (int round = 0; round < 5; ++round) {
    s.c.world.cut_one_way(kFirst, kSecond);
    s.c.world.run_for(slow_parts ? 40ms : 300ms);
    s.c.world.heal();
    s.c.world.run_for(300ms);
    if (slow_parts) {
      s.c.world.crash(kSecond);
      s.c.world.restart(kSecond);
      s.c.world.run_for(100ms);
    }
  }
  return s.c.world.broken();
}

TEST(ReplicaInvariants, AreKeptAndBrokenByEachFlawOfACopy) {
  ServerSettings settings = copying();
  settings.copy.chunk_bytes = 1;
  EXPECT_EQ(broken_with(settings), "");
  EXPECT_EQ(broken_with(settings, true), "");
  const auto flawed = [&](bool sharding::ReadReplicaFlaws::*flaw, bool slow_parts) {
    ServerSettings with = settings;
    with.copy.flaws.*flaw = true;
    return broken_with(with, slow_parts);
  };
  EXPECT_NE(flawed(&sharding::ReadReplicaFlaws::serve_partial_copy, true)
                .find("was read before it was complete"),
            std::string::npos);
  EXPECT_NE(flawed(&sharding::ReadReplicaFlaws::skip_lost_writes, false)
                .find("differs from its owner's data"),
            std::string::npos);
  EXPECT_NE(flawed(&sharding::ReadReplicaFlaws::replicas_lag_unseen, false)
                .find("after it was last up to date"),
            std::string::npos);
}

// --- Salted keys.

struct Salted : Copied {
  static ConnectionSettings with(partitioning::CombineMode together) {
    ConnectionSettings settings = reading(ReadFrom::owner);
    settings.salt.keys = "k1,k2";
    settings.salt.salts = 6;
    settings.salt.combine = together;
    return settings;
  }
  explicit Salted(partitioning::CombineMode together = partitioning::CombineMode::newest)
      : Copied(ReadFrom::owner, copying(), slots()) {
    c.world.put<Service>(core::NodeId(8), {}, {all_servers(with(together))});
    c.world.run_for(10ms);
  }
  static DriverSettings slots() {
    DriverSettings driver = Cluster::by_hand();
    driver.order = KeyOrder::slot;
    driver.shards = 6;
    driver.split_points.clear();
    return driver;
  }
  Reply ask(Function function, const std::string& value = "", const std::string& key = "k1") {
    return c.ask(core::NodeId(8), function, key, value);
  }
};

TEST(SaltedKeys, AreWrittenToManyShardsAndTheNewestIsRead) {
  Salted s;
  s.c.ask(kRouter, Function::put, "k1", "before it was salted");
  EXPECT_EQ(s.ask(Function::get).value, "before it was salted");
  std::uint64_t version = 0;
  for (int i = 0; i < 40; ++i) {
    EXPECT_EQ(s.ask(Function::put, std::to_string(i)).status, Status::ok);
    const Reply read = s.ask(Function::get);
    EXPECT_EQ(read.value, std::to_string(i));
    EXPECT_GT(read.version, version);
    version = read.version;
  }
  EXPECT_EQ(s.ask(Function::del).status, Status::ok);
  EXPECT_EQ(s.ask(Function::get).status, Status::absent);
  EXPECT_EQ(s.c.ask(kRouter, Function::get, "k1").value, "before it was salted")
      << "who does not know of the salt sees none of it";
  int shards = 0;
  for (const auto id : {kFirst, kSecond, kThird})
    for (const auto& [shard, held] : s.c.server(id).shard_state().held)
      shards += held.store.size() > 0 ? 1 : 0;
  EXPECT_GE(shards, 3);
  EXPECT_EQ(s.ask(Function::append, "x").status, Status::failed)
      << "parts of a register cannot be put together from that";
}

TEST(SaltedKeys, ACollectionIsReadAsAllItsParts) {
  Salted s(partitioning::CombineMode::all);
  std::set<char> written;
  for (char c = 'a'; c < 'p'; ++c) {
    s.ask(Function::append, std::string(1, c));
    written.insert(c);
  }
  const std::string read = s.ask(Function::get).value;
  EXPECT_EQ(std::set<char>(read.begin(), read.end()), written);
  EXPECT_EQ(read.size(), written.size());
  EXPECT_EQ(s.ask(Function::put, "x").status, Status::failed);
  EXPECT_EQ(s.ask(Function::get, "", "k2").status, Status::absent);
}

TEST(SaltedKeys, AReadThatLacksAPartFailsBecauseThatPartMayBeTheNewest) {
  Salted s;
  for (int i = 0; i < 20; ++i) s.ask(Function::put, std::to_string(i));
  s.c.world.crash(
      s.c.table()
          .find(partitioning::point_of(KeyOrder::slot, partitioning::salted_key("k1", 3)))
          ->owner);
  s.c.world.ask(kAsker, core::NodeId(8), request(5000, Function::get, "k1", "", 100ms));
  s.c.world.run_for(200ms);
  const Reply& reply = s.c.world.scripted(kAsker).heard.back();
  EXPECT_FALSE(serving::is_answered(reply.status));
  EXPECT_FALSE(reply.missing.empty());
}

TEST(SaltedKeys, ValuesCarryStampsAndTheNewestWins) {
  using partitioning::combine_parts;
  using partitioning::CombineMode;
  const partitioning::TimestampedValue kept{7, "v"}, deleted{9, std::nullopt};
  EXPECT_EQ(partitioning::decode_timestamped(partitioning::encode_timestamped(kept)), kept);
  EXPECT_EQ(partitioning::decode_timestamped(partitioning::encode_timestamped(deleted)), deleted);
  EXPECT_EQ(partitioning::decode_timestamped("plain"),
            (partitioning::TimestampedValue{0, "plain"}));
  EXPECT_EQ(
      combine_parts({{"a", "plain"}, {"b", encode_timestamped(kept)}}, CombineMode::newest).value,
      "v");
  EXPECT_EQ(combine_parts({{"a", encode_timestamped(deleted)}, {"b", encode_timestamped(kept)}},
                          CombineMode::newest)
                .value,
            std::nullopt);
  EXPECT_EQ(combine_parts({}, CombineMode::newest).value, std::nullopt);
  EXPECT_EQ(combine_parts({{"a", "1;"}, {"b", "2;"}}, CombineMode::all).value, "1;2;");
}

}  // namespace
