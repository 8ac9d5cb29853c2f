// The multi-leader store as its users see it.
#include "tests/labs/systems/system_run.h"

namespace systems::many_writers {
namespace {

// Leaders L1 to L3, and the users of U1.
std::string store_with(const std::string& leaders, const std::string& users) {
  return group("leaders", "multi-leader", 3, "settings = { " + leaders + " }") +
         group("users", "users", 1, "to = ['leaders']\nsettings = { " + users + " }");
}

std::string ask(SystemRun& run, int leader, const std::string& request) {
  run.apply("set users.to.leaders.only_server=" + std::to_string(leader));
  run.apply("send U1 " + request);
  run.run_for(20ms);
  return run.stats.history().operations().back().result.value_or("");
}

check::Verdict::Answer judge(const SystemRun& run, check::Promise promise) {
  return check::check_promise(run.stats.history(), promise, check::Model::kv).answer;
}

TEST(MultiLeader, CountsEveryAddOnceInEveryTopologyAndWayOfShipping) {
  for (const std::string topology : {"all_to_all", "ring", "star"})
    for (const std::string ship : {"deltas", "operations", "states"}) {
      SCOPED_TRACE(topology + " " + ship);
      SystemRun run(store_with("topology = '" + topology + "', ship = '" + ship + "'",
                               "active = false, deadline = '1m'"));
      for (const char* fault : {"duplicate all 30%", "reorder all 50%", "isolate L1",
                                "loss all 20%", "crash L2", "restart L2", "heal", "loss all off"}) {
        run.apply(fault);
        for (int i = 0; i < 9; ++i) ask(run, i % 3 + 1, "add n 1");
      }
      run.run_for(3s);
      for (const int leader : {1, 2, 3}) EXPECT_EQ(ask(run, leader, "get n"), "72");
      EXPECT_EQ(run.stats.violation(), "");
    }
}

TEST(MultiLeader, AnAddThatIsRetriedAfterATornWriteCountsOnce) {
  SystemRun run(store_with("", "active = false"));
  run.run_for(100ms);
  for (int i = 0; i < 30; ++i) {
    run.apply("disk L1 torn");
    ask(run, 1, "add n 1");
    run.apply("restart L1");
    run.run_for(300ms);
  }
  EXPECT_EQ(ask(run, 1, "get n"), "30");
}

TEST(MultiLeader, ANodeThatLostItsDiskWritesAtOnceAndGetsEverythingBack) {
  SystemRun run(store_with("", "active = false"));
  ask(run, 1, "add n 5");
  run.run_for(1s);
  for (const char* command : {"isolate L1", "crash L1", "restart L1 wipe"}) run.apply(command);
  EXPECT_EQ(ask(run, 1, "add n 2"), "2");
  run.apply("heal");
  run.run_for(1s);
  for (const int leader : {1, 2, 3}) EXPECT_EQ(ask(run, leader, "get n"), "7");
}

TEST(MultiLeader, KeepsATombstoneUntilNoOlderWriteCanArrive) {
  SystemRun run(store_with("topology = 'ring'", "active = false"));
  ask(run, 1, "put x first");
  run.apply("partition L3 -> L1");
  ask(run, 3, "put x second");
  ask(run, 1, "delete x");
  run.run_for(3s);
  EXPECT_EQ(run.metric("leaders", "deleted_keys"), 3);
  run.apply("heal");
  run.run_for(3s);
  EXPECT_EQ(run.metric("leaders", "deleted_keys"), 0);
  for (const int leader : {1, 2, 3}) EXPECT_EQ(ask(run, leader, "get x"), "");
}

TEST(MultiLeader, CollectsADeletedCounterAndLosesNoAddThatRacesWithIt) {
  for (const std::string ship : {"deltas", "operations", "states"}) {
    SystemRun run(store_with("ship = '" + ship + "'", "active = false"));
    run.apply("delay L1 -> L2 100ms");
    ask(run, 1, "add n 1");
    for (auto pause = 0ms; pause < 1500ms; pause += 50ms) {
      ask(run, 1, "delete n");
      EXPECT_GE(run.metric("leaders", "deleted_keys"), 1);
      run.run_for(pause);
      ask(run, 2, "add n 5");
      run.run_for(2s);
      EXPECT_EQ(ask(run, 3, "get n"), "5") << ship;
    }
    ask(run, 1, "delete n");
    run.run_for(3s);
    EXPECT_EQ(run.metric("leaders", "deleted_keys"), 0);
    EXPECT_EQ(run.stats.violation(), "");
  }
}

// Users who roam among leaders with a slow link and a slow clock.
check::Verdict::Answer judge_roaming(check::Promise promise, const std::string& session,
                                     const std::string& causal = "false") {
  SystemRun run(
      store_with("causal = " + causal,
                 "rate = 0, sessions = 6, think = '5ms', keys.count = 3, mix.reads = 0.5"));
  for (const char* command : {"set users.to.leaders.roam=on", "delay L1 -> L3 80ms", "skew L1 +1s"})
    run.apply(command);
  run.apply("set users.to.leaders.session=" + session);
  run.run_for(3s);
  return judge(run, promise);
}

TEST(MultiLeader, EachSessionGuaranteeHoldsOnlyWhenItIsAskedFor) {
  using enum check::Promise;
  for (const auto promise :
       {read_your_writes, monotonic_reads, monotonic_writes, writes_follow_reads}) {
    std::string session(core::name_of(promise));
    std::ranges::replace(session, '-', '_');
    EXPECT_EQ(judge_roaming(promise, session), check::Verdict::Answer::kept) << session;
    EXPECT_EQ(judge_roaming(promise, "none"), check::Verdict::Answer::broken) << session;
  }
}

TEST(MultiLeader, IsCausalForRoamingUsersOnlyWithSessions) {
  EXPECT_EQ(judge_roaming(check::Promise::causal, "all", "true"), check::Verdict::Answer::kept);
  EXPECT_EQ(judge_roaming(check::Promise::causal, "none", "true"), check::Verdict::Answer::broken);
}

TEST(MultiLeader, UsersLeaveTheNearestLeaderOnlyWhileItIsDown) {
  SystemRun run(
      group("leaders", "multi-leader", 3, "place = ['ap-south-1', 'us-east-1', 'eu-west-1']") +
      group("users", "users", 1,
            "to = ['leaders']\nplace = ['eu-west-1']\nsettings = { rate = 0, sessions = 1, "
            "mix.reads = 0.5 }"));
  const auto mean_latency_ms = [&] {
    run.run_for(6s);
    return 2000 / static_cast<double>(run.measure(2s).all.answered());
  };
  EXPECT_LT(mean_latency_ms(), 6);
  run.apply("crash L3");
  EXPECT_NEAR(mean_latency_ms(), 71, 10);
  run.apply("restart L3");
  EXPECT_LT(mean_latency_ms(), 6);
}

}  // namespace
}  // namespace systems::many_writers
