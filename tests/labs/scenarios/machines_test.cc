// The machine under every node: what its cores, disk and network card can do, judged by queueing
// theory and by arithmetic.
#include "labs/engine/catalog/labs.h"
#include "labs/guide/system_toml.h"
#include "tests/labs/scenarios/scenario.h"

namespace {

std::string users_of_s(const std::string& settings) {
  return "users users 1 >s to.s.timeout=1h deadline=1h " + settings;
}

// Erlang's C formula gives these mean response times, in mean service times.
TEST(Machine, CoresAndWorkersEachMakeAnMMcQueue) {
  for (const std::string limit : {"workers=4", "workers=1000 machine.cores=4"}) {
    Scenario system({"s service 1 time=exponential(10ms) queue.length=100000 " + limit,
                     users_of_s("rate=280 keys.count=5")});
    const guide::LabState at_first(system.world.nodes());
    const double mean =
        system.run("wait 600s").facts.mean_since("request_duration_ms", at_first).value();
    EXPECT_NEAR(mean / 10, 1.357, 0.03 * 1.357) << limit;
  }
}

TEST(Machine, ALinkThatIsHoursBehindIsBusy) {
  using namespace std::chrono_literals;
  constexpr std::size_t kNetwork = 2;
  world::Machine machine;
  machine.use_link({.peer = 2}, 3h, core::kStart + 3h);
  for (const core::Duration time : {1s, 2s})
    EXPECT_EQ(machine.measure(core::kStart + time).value().percent[kNetwork], 100);
}

TEST(Machine, WorkNeedsACoreAndWaitingDoesNot) {
  const auto served = [](const std::string& step) {
    Scenario system({"s service 1 workers=200 time=0s machine.size=small 'on.job=" + step + "'",
                     users_of_s("rate=0 sessions=100 think=0s")});
    return system.run("wait 1s").run("wait 1s").value("gained(requests_answered_total)");
  };
  EXPECT_NEAR(served("work 100ms"), 20, 2);
  EXPECT_NEAR(served("wait 100ms"), 1000, 100);
}

TEST(Machine, MessagesDoNotWaitForLongWork) {
  Scenario system({"s service 1 machine.cores=1 time=0s 'on.long=work 10s' on.short=",
                   "users users 1 >s rate=20 request.long=0 request.short=1",
                   "batch users 1 >s rate=0 sessions=1 request.long=1 request.short=0 "
                   "to.s.timeout=1h deadline=1h"});
  EXPECT_TRUE(system.run("wait 3s").shows("ops ok > 40; p99(request_duration_ms) < 1"));
  EXPECT_GT(system.value("max(machine_cpu_percent)"), 99);
}

// A tiny machine has one core, and everything costs it twenty times as much.
TEST(Machine, AStoreServesWhatItsCostsAllowAndWritesCostMore) {
  const auto served = [](const std::string& kind, const std::string& reads) {
    Scenario system({"s " + kind + " 1 machine.size=tiny",
                     "users users 1 >s rate=0 sessions=40 think=0s mix.reads=" + reads});
    system.run("wait 2s").run("wait 1s");
    EXPECT_GT(system.value("max(machine_cpu_percent)"), 95) << kind;
    return system.value("gained(user_answers_total)");
  };
  EXPECT_NEAR(served("replica", "1"), 1e6 / 20 / 50, 50);
  EXPECT_NEAR(served("replica", "0"), 1e6 / 20 / 140, 40);
  EXPECT_LT(served("raft", "1"), served("replica", "1") / 2);
}

TEST(Machine, WritesShareASync) {
  const std::string store = "s replica 1 machine.sync=20ms";
  Scenario alone({store, "users users 1 >s rate=0 sessions=1 think=0s mix.reads=0"});
  EXPECT_NEAR(alone.run("wait 1s").run("wait 1s").value("gained(user_answers_total)"), 45, 3);
  Scenario crowd({store, "users users 1 >s rate=0 sessions=50 think=0s mix.reads=0"});
  EXPECT_GT(crowd.run("wait 1s").run("wait 1s").value("gained(user_answers_total)"), 1000);
}

TEST(Machine, ADiskOrANetworkCardCanBeTheLimit) {
  for (const std::string part : {"disk", "network"}) {
    Scenario system(
        {"s replica 1 machine." + part + "_bandwidth=20000",
         "users users 1 >s rate=0 sessions=20 think=0s mix.reads=0 to.s.attempt_timeout=5s"});
    system.run("wait 3s");
    EXPECT_GT(system.value("max(machine_" + part + "_percent)"), 90) << part;
    EXPECT_LT(system.value("max(machine_cpu_percent)"), 5) << part;
  }
}

// The data grows to 12 MB, which this disk takes more than half a second to write.
TEST(Machine, SnapshotsOfAGrowingStoreNeitherPauseItNorFillItsDisk) {
  for (const std::string store :
       {"raft 1 snapshot_after=20", "paxos 1 snapshot_after=20", "replica 1 keep_entries=20"}) {
    Scenario system({"s " + store + " machine.disk_bandwidth=20MB",
                     users_of_s("rate=40 mix.reads=0 keys.count=1000000 value_bytes=10000")});
    system.run("wait 2s").run("wait 28s");
    EXPECT_TRUE(system.shows("gained(user_answers_total) > 1000; p99(user_latency_ms) < 10"))
        << store;
  }
}

TEST(Machine, WaitsForSnapshotsThatItsDiskCannotKeepUpWith) {
  Scenario system({"s raft 1 snapshot_after=1 machine.disk_bandwidth=1MB",
                   users_of_s("rate=0 sessions=1 think=0s mix.reads=0 keys.count=10 "
                              "value_bytes=10000")});
  EXPECT_NEAR(system.run("wait 10s").run("wait 5s").value("gained(user_answers_total)"), 50, 10);
}

TEST(Machine, ASyncTakesAnyDistribution) {
  Scenario system({"s replica 1 machine.sync=90%*1ms+10%*50ms",
                   "users users 1 >s rate=0 sessions=1 think=0s mix.reads=0"});
  EXPECT_TRUE(system.run("wait 5s").shows("p50(user_latency_ms) < 5; p99(user_latency_ms) > 50"));
}

// --- Data has a size.

std::size_t held_bytes(const world::Disk& disk) {
  std::size_t bytes = 0;
  for (const core::Bytes& write : disk.writes()) bytes += write.size();
  return bytes;
}

TEST(DataSize, AGigabyteTakesItsTimeOnTheCardAndOnTheDiskWithoutBeingHeld) {
  Scenario system(
      {"s replica 1",
       users_of_s(
           "rate=0 sessions=1 think=1h mix.reads=0 value_bytes=1GB to.s.attempt_timeout=1m")});
  EXPECT_TRUE(system.run("wait 5s").shows("ops ok == 1; no violation"));
  EXPECT_NEAR(system.value("p50(user_latency_ms)"), 1e12 / 1.25e9 + 1e12 / 500e6, 30);
  EXPECT_GT(system.world.disk(core::NodeId(1)).size(), 1'000'000'000u);
  EXPECT_LT(held_bytes(system.world.disk(core::NodeId(1))), 1000u);
}

TEST(DataSize, ALargeValueDelaysNoSmallOneOfAnotherCaller) {
  Scenario system({"s cache 1", "users users 1 >s rate=50 mix.reads=0",
                   "video users 1 >s rate=0 sessions=2 think=0s mix.reads=0 value_bytes=1GB "
                   "to.s.timeout=1h deadline=1h"});
  system.run("wait 4100ms");
  EXPECT_GT(system.value("max(machine_network_percent)"), 95);
  EXPECT_TRUE(system.shows("ops ok > 150"));
  EXPECT_LT(system.facts.percentile("user_latency_ms", 0.95), 3);
  EXPECT_NEAR(system.value("user_answers_total of V1"), 5, 1);
}

TEST(DataSize, WhatIsNotInMemoryIsReadFromTheDisk) {
  const auto served = [](const std::string& data) {
    Scenario system({"s replica 1 machine.page_read=1ms machine.memory=10GB data=" + data,
                     "users users 1 >s rate=0 sessions=20 think=0s mix.reads=1"});
    return system.run("wait 1s").run("wait 1s").value("gained(user_answers_total)");
  };
  EXPECT_GT(served("9GB"), 9000);
  EXPECT_NEAR(served("20GB"), 2000, 200);
  EXPECT_NEAR(served("900GB"), 1010, 100);
}

// One draw for a whole batch of pages made long batches breed longer ones, until retries took over.
TEST(DataSize, ADiskWithRandomReadTimesTakesHalfItsCapacity) {
  Scenario system({"s replica 1 machine.page_read=exponential(10ms) machine.memory=10GB data=900GB",
                   "users users 1 >s rate=50 mix.reads=1"});
  EXPECT_NEAR(system.run("wait 300s").value("gained(user_answers_total)"), 15'000, 500);
}

TEST(DataSize, ANodeStopsWhenItsDiskIsFullButNotForWhatIsOverwritten) {
  const auto disk_after = [](const std::string& keys) {
    Scenario system(
        {"s dynamo 1 n=1 r=1 w=1 machine.disk=100MB",
         "users users 1 >s rate=0 sessions=1 think=10ms mix.reads=0.5 value_bytes=1MB keys.count=" +
             keys});
    system.run("wait 10s");
    EXPECT_GT(system.value("gained(user_answers_total)"), 100);
    return system.value("count(down)");
  };
  EXPECT_EQ(disk_after("5"), 0);
  EXPECT_EQ(disk_after("100000"), 1);
}

TEST(DataSize, ACacheKeepsNoMoreThanItsMemory) {
  Scenario system(
      {"s cache 1 machine.memory=100MB", "users users 1 >s rate=50 mix.reads=0 value_bytes=9MB"});
  EXPECT_EQ(system.run("wait 3s").value("max(cache_entries)"), 11);
}

TEST(DataSize, InitialDataIsSpreadOverTheNodesAndMustFit) {
  const auto error = [](const std::string& group) -> std::string {
    try {
      const std::string text = "group = [{ name = 's', " + group + " }]";
      const auto resolver = catalog::kind_resolver();
      guide::parse_system_toml(guide::format_system_toml(guide::parse_system_toml(text, resolver)),
                               resolver);
      return "";
    } catch (const guide::BadLab& bad) {
      return bad.what();
    }
  };
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "each node would hold 2.0 TB on a disk of 1.0 TB",
                      error("kind = 'raft', count = 3, data = '2TB'"));
  EXPECT_EQ(error("kind = 'raft', count = 3, data = '2TB', machine = 'large'"), "");
  EXPECT_EQ(error("kind = 'raft', count = 3, shards = 3, data = '2TB'"), "");
  EXPECT_EQ(error("kind = 'dynamo', count = 7, data = '2TB'"), "");
  EXPECT_NE(error("kind = 'dynamo', count = 5, data = '2TB'"), "");
  EXPECT_NE(error("kind = 'service', data = '1GB'"), "");
  EXPECT_NE(error("kind = 'raft', data = 'much'"), "");
}

TEST(Machine, RecoversAtOnceWhenItGetsItsCpuBack) {
  Scenario system({"s replica 1", "users users 1 >s rate=200"});
  EXPECT_TRUE(system.run("wait 1s; slow s 4000x; wait 8s").shows("max(machine_cpu_percent) > 99"));
  system.run("slow s off; wait 3s").run("wait 1s");
  EXPECT_TRUE(system.shows("p99(user_latency_ms) < 5; max(machine_cpu_percent) < 1; no violation"));
}

TEST(Machine, WasNotFullAtTheStartOfARunThatEndsOverloaded) {
  Scenario system({"s replica 1", "users users 1 >s rate=200"});
  const outcome::Account& account = system.run("wait 1s; slow s 4000x; wait 3s").facts.account();
  const core::Time now = system.world.now();
  EXPECT_TRUE(account.between(now - std::chrono::seconds(1), now).nodes[0].is_machine_full());
  EXPECT_FALSE(account.between(core::kStart, core::kStart).nodes[0].is_machine_full());
}

TEST(Machine, WorkThatHasBegunEndsSoonWhenItGetsItsCpuBack) {
  Scenario system({"s service 1", users_of_s("rate=50")});
  system.run("wait 1s; slow s 100000x; wait 3s; slow s off; wait 500ms").run("wait 1s");
  EXPECT_TRUE(system.shows("ops ok > 30; p99(user_latency_ms) < 5"));
}

TEST(Machine, ShedsABacklogAtItsCoresOrItsDiskInsteadOfWorkingItOff) {
  for (const std::string limit : {"machine.size=tiny", "machine.page_read=2ms data=900GB"}) {
    Scenario system({"s replica 1 " + limit, "users users 1 >s rate=5000 mix.reads=1 deadline=1s"});
    // Working it off would take more than half a minute.
    system.run("wait 8s; set users.rate=50; wait 14s").run("wait 1s");
    EXPECT_TRUE(system.shows("ops ok > 30; p99(user_latency_ms) < 20")) << limit;
  }
}

TEST(Machine, ASizeDoesNotUndoASettingThatIsGivenWithIt) {
  for (const std::string machine : {"machine", "raft.machine"}) {
    world::System system =
        guide::parse_system_toml("group = [{ kind = 'raft' }]", catalog::kind_resolver());
    guide::apply_settings(system, {machine + ".sync=50ms", machine + ".size=large"});
    EXPECT_EQ(system.machine_of(system.groups[0]).cores, 32u) << machine;
    EXPECT_EQ(system.machine_of(system.groups[0]).sync, std::chrono::milliseconds(50)) << machine;
  }
}

TEST(Machine, IsWrittenAsItIsReadAndBadOnesAreRefused) {
  const auto parse = [](const std::string& text) {
    return guide::parse_system_toml(text, catalog::kind_resolver());
  };
  const world::System system = parse(guide::format_system_toml(parse(R"(
machine = { sync = "2ms", size = "small" }
group = [
  { kind = "users", to = ["service"] },
  { kind = "service", to = ["raft"], machine.cores = 3 },
  { kind = "raft", machine = "large" },
])")));
  EXPECT_EQ(system.machine_of(system.groups[0]), world::ideal_machine());
  EXPECT_EQ(system.machine_of(system.groups[1]).cores, 3u);
  EXPECT_EQ(system.machine_of(system.groups[1]).sync, std::chrono::milliseconds(2));
  EXPECT_EQ(system.machine_of(system.groups[2]),
            world::MachineSpec::of_size(world::MachineSize::large));
  for (const std::string bad : {"machine = 'big'", "machine.cores = -1", "machine.gpus = 2"})
    EXPECT_THROW(parse(bad + "\ngroup = [{ kind = 'raft' }]"), guide::BadLab) << bad;
}

}  // namespace
