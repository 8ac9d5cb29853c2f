// Nodes of a service are added and removed under load, by hand and by the autoscaler.
#include "tests/labs/systems/system_run.h"

namespace systems {
namespace {

// Each node can do 100 requests a second.
std::string scalable_app(const std::string& trigger, const std::string& settings) {
  return group("app", "service", 5,
               "on." + trigger +
                   " = [\"work 19ms\"]\nsettings = { workers = 2, startup = \"500ms\", " +
                   settings + " }");
}

std::string users_at(int rate, const std::string& callee) {
  return group("users", "users", 1,
               "to = [\"" + callee + "\"]\nsettings = { rate = " + std::to_string(rate) + " }");
}

// Runs on, and returns how many of the service's nodes have got work meanwhile.
std::ptrdiff_t working_nodes(SystemRun& run) {
  const auto requests = [&] { return *run.stats.latest_values("requests_total"); };
  auto before = requests();
  run.run_for(1s);
  return std::ranges::count_if(requests(), [&](const auto& entry) {
    return run.world.nodes()[entry.first - 1].group == "app" && entry.second > before[entry.first];
  });
}

TEST(Scaling, ByHandNoRequestFailsWithOrWithoutHealthChecks) {
  for (const std::string checks : {"on", "off"}) {
    SCOPED_TRACE(checks);
    SystemRun run(users_at(60, "app") + scalable_app("view", "running = 2"));
    run.apply("set users.to.app.health_checks=" + checks);
    for (const int nodes : {2, 5, 1, 3}) {
      run.apply("set app.running=" + std::to_string(nodes));
      run.run_for(4s);
      EXPECT_EQ(working_nodes(run), nodes);
    }
    EXPECT_EQ(run.metric("users", "user_errors_total"), 0);
    EXPECT_EQ(run.stats.violation(), "");
  }
}

TEST(Scaling, TheAutoscalerFollowsTheLoadUpAtOnceAndDownAfterItsCooldown) {
  SystemRun run(users_at(30, "app") +
                scalable_app("view", "autoscale = { on = true, cooldown = \"6s\" }"));
  run.run_for(3s);
  EXPECT_EQ(working_nodes(run), 1);
  run.apply("set users.rate=200");
  run.run_for(8s);
  EXPECT_GE(working_nodes(run), 4);
  EXPECT_TRUE(run.serves(1s));
  run.apply("set users.rate=30");
  run.run_for(2s);
  EXPECT_GE(working_nodes(run), 4);
  EXPECT_TRUE(run.serves(6s));
  EXPECT_EQ(working_nodes(run), 1);
}

TEST(Scaling, TheAutoscalerSaysWhenTheGroupIsTooSmall) {
  for (const int rate : {30, 1000}) {
    SystemRun run(users_at(rate, "app") + scalable_app("view", "autoscale.on = true"));
    run.run_for(15s);
    EXPECT_EQ(run.metric("app", "autoscaler_missing_nodes") > 0, rate == 1000);
  }
}

TEST(Scaling, TheAutoscalerAddsSubscribersThatOnlyWaitForCalls) {
  SystemRun run(
      users_at(60, "jobs") + group("jobs", "queue", 1) +
      group("app", "service", 6,
            "on.\"jobs.events\" = [\"hook.call\"]\nsettings = { autoscale.on = true }") +
      group("hook", "service", 1, "on.call = [\"wait 400ms\"]\nsettings = { workers = 200 }"));
  run.run_for(20s);
  EXPECT_GT(run.metric("app", "autoscaler_nodes"), 1);
  EXPECT_LT(run.metric("jobs", "queue_waiting"), 10);
}

TEST(Scaling, TheAutoscalerReplacesADeadNode) {
  SystemRun run(users_at(60, "app") + scalable_app("view", "running = 3, autoscale.on = true"));
  run.run_for(3s);
  run.apply("crash " + run.nodes_of("app")[1]);
  run.run_for(9s);
  EXPECT_EQ(working_nodes(run), 3);
  EXPECT_TRUE(run.serves(1s));
}

TEST(Scaling, ASubscriberOnStandbyTakesNoMessagesAndNoneIsLost) {
  for (const std::string topic : {"broker", "queue", "topic-broker"}) {
    SCOPED_TRACE(topic);
    SystemRun run(users_at(50, "jobs") + group("jobs", topic, 1) +
                  scalable_app("\"jobs.events\"", "running = 3"));
    run.run_for(3s);
    run.apply("set app.running=1");
    run.run_for(2s);
    EXPECT_EQ(working_nodes(run), 1);
    run.apply("set app.running=3");
    run.run_for(2s);
    EXPECT_GE(working_nodes(run), 2);
    run.apply("load off");
    run.run_for(2s);
    EXPECT_GE(run.metric("app", "service_messages_total"),
              run.metric("users", "user_answers_total"));
  }
}

}  // namespace
}  // namespace systems
