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
    system.run("wait 300s");
    double mean = 0;
    for (int i = 0; i < 1000; ++i)
      mean += system.facts.percentile("request_duration_ms", (i + 0.5) / 1000) / 1000;
    EXPECT_NEAR(mean / 10, 1.357, 0.03 * 1.357) << limit;
  }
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

TEST(Machine, RecoversAtOnceWhenItGetsItsCpuBack) {
  Scenario system({"s replica 1", "users users 1 >s rate=200"});
  EXPECT_TRUE(system.run("wait 1s; slow s 4000x; wait 8s").shows("max(machine_cpu_percent) > 99"));
  system.run("slow s off; wait 3s").run("wait 1s");
  EXPECT_TRUE(system.shows("p99(user_latency_ms) < 5; max(machine_cpu_percent) < 1; no violation"));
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
