// A service changes its version under load: rolling, blue-green, and behind a canary.
#include "tests/labs/systems/system_run.h"
#include "tests/support/wait.h"

namespace systems {
namespace {

std::string versioned_app(const std::string& settings, std::size_t nodes = 4,
                          const std::string& entry = "app") {
  return group("app", "service", nodes,
               "on.view = [\"work 1ms\"]\nsettings = { startup = \"500ms\", " + settings + " }") +
         group("users", "users", 1, "to = [\"" + entry + "\"]\nsettings = { rate = 100 }");
}

// Runs on, and returns each combination of versions that the nodes had, such as `1111 2111`.
std::string version_history(SystemRun& run, core::Duration time) {
  std::string history;
  for (; time > 0s; time -= 100ms) {
    run.run_for(100ms);
    std::string versions;
    if (const auto* const latest = run.stats.latest_values("service_version"))
      for (const auto& [node, version] : *latest) versions += core::text(version);
    if (!history.ends_with(versions)) history += (history.empty() ? "" : " ") + versions;
  }
  EXPECT_EQ(run.stats.violation(), "");
  return history;
}

TEST(Releases, RollInBatchesAndNoRequestFails) {
  for (const auto& [nodes, batch, history] : {std::tuple{4, "1", "1111 2111 2211 2221 2222"},
                                              {4, "2", "1111 2211 2222"},
                                              {2, "1", "11 21 22"},
                                              {2, "2", "11 21 22"},
                                              {1, "1", "1 2"}}) {
    SystemRun run(versioned_app(std::string("release.batch = ") + batch, nodes));
    run.apply("set app.version=2");
    EXPECT_EQ(version_history(run, 6s), history);
    EXPECT_EQ(run.metric("users", "user_errors_total"), 0) << history;
  }
}

TEST(Releases, LoseNoRequestBehindAProxyARegistryOrATopic) {
  for (const std::string kind : {"proxy", "registry"}) {
    SystemRun run(versioned_app("release.batch = 1", 2, "front") +
                  group("front", kind, 1, "to = [\"app\"]"));
    run.run_for(1s);
    run.apply("set app.version=2");
    EXPECT_TRUE(run.serves(5s)) << kind;
    EXPECT_EQ(version_history(run, 1s), "22");
  }
  SystemRun run(group("users", "users", 1, "to = [\"jobs\"]") +
                group("jobs", "queue", 1, "to = [\"app\"]") +
                group("app", "service", 2, "settings = { version = 2 }"));
  EXPECT_EQ(version_history(run, 10s), "11 21 22");
  EXPECT_NEAR(run.metric("app", "service_messages_total"),
              run.metric("users", "user_requests_total"), 2);
}

TEST(Releases, LoseNoRequestBehindSidecars) {
  SystemRun run(versioned_app("version = 2", 2) + group("mesh", "sidecar", 2, "to = ['app']"));
  EXPECT_EQ(version_history(run, 5s), "11 21 22");
  EXPECT_EQ(run.metric("users", "user_errors_total"), 0);
}

TEST(Releases, BlueGreenSwitchesAllAtOnceAndGoesBackWithoutAStart) {
  SystemRun run(versioned_app("release.strategy = \"blue_green\", versions.2.errors = 1"));
  run.apply("set app.startup=3s");
  run.apply("set app.version=2");
  EXPECT_TRUE(run.serves(3s));
  EXPECT_EQ(version_history(run, 2s), "1111 2222");
  EXPECT_EQ(run.measure(1s).all.answered(), 0u);
  run.apply("set app.version=1");
  run.run_for(300ms);
  EXPECT_TRUE(run.serves());
}

TEST(Releases, ACanaryThatIsSlowOrFailsIsRolledBackAndAGoodOneIsRolledOut) {
  for (const std::string change : {"time=10ms", "errors=0.5", "on.view=\"work 9ms\""}) {
    SystemRun run(versioned_app("release.strategy = \"canary\""));
    run.apply("set app.versions.2." + change);
    run.apply("set app.version=2");
    EXPECT_EQ(version_history(run, 10s), "1111 1112 1111") << change;
    run.apply("crash A1");
    run.apply("restart A1");
    run.run_for(200ms);
    EXPECT_EQ(version_history(run, 3s), "1111") << "the verdict is on disk";
    run.apply("set app.version=3");
    EXPECT_EQ(version_history(run, 17s), "1113 3113 3313 3333");
  }
}

TEST(Releases, TheDefaultCanaryTellsTenPercentErrorsFromNoneAtAnyLoad) {
  const auto promotions = [](int rate, const std::string& errors) {
    int count = 0;
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      SystemRun run(
          versioned_app("release.strategy = 'canary', version = 2, versions.2.errors = " + errors),
          seed);
      run.apply("set users.rate=" + std::to_string(rate));
      run.run_for(12s + 1000s / rate);
      count += version_history(run, 100ms) == "2222";
    }
    return count;
  };
  for (const int rate : {10, 100, 400}) {
    EXPECT_EQ(promotions(rate, "0.1"), 0) << rate;
    EXPECT_GE(promotions(rate, "0"), 18) << rate;
  }
}

TEST(Releases, ACanaryThatDiesIsRolledBack) {
  SystemRun run(versioned_app("release.strategy = \"canary\", version = 2"));
  run.run_for(2s);
  run.apply("crash A4");
  run.run_for(3s);
  EXPECT_EQ(run.metric("app", "release_rollbacks_total"), 1);
  run.apply("restart A4");
  EXPECT_TRUE(version_history(run, 3s).ends_with("1111"));
}

TEST(Releases, ACanaryThatHangsOrIsEjectedIsRolledBack) {
  const std::string release = "release.strategy = 'canary', version = 2, versions.2.";
  SystemRun hangs(versioned_app(release + "time = '100s'"));
  EXPECT_EQ(version_history(hangs, 20s), "1111 1112 1111");
  SystemRun ejected(versioned_app(release + "errors = 1", 4, "front") +
                    group("front", "proxy", 1, "to = ['app']") +
                    group("mesh", "sidecar", 1, "to = ['front']"));
  EXPECT_EQ(version_history(ejected, 20s), "1111 1112 1111");
}

TEST(Releases, ACanaryWhoseQueueRefusesRequestsIsRolledBack) {
  SystemRun run(
      versioned_app("release.strategy = 'canary', version = 2, release.tolerance = 100, "
                    "limit.limit = 10, versions.2.rate_limit = true"));
  EXPECT_EQ(version_history(run, 10s), "1111 1112 1111");
}

TEST(Releases, AVerdictIsAnAlert) {
  struct Alerts : record::Listener {
    std::string text;
    void on_name(record::NameId, std::string_view) override {}
    void on_event(const record::Event& event, core::BytesView body) override {
      if (event.kind == record::EventKind::note && event.value == 1)
        text.append(body.begin(), body.end());
    }
  };
  for (const auto& [errors, verdict] :
       {std::pair{"0", "v2 is promoted"}, {"1", "v2 is rolled back"}}) {
    Alerts alerts;
    SystemRun run(versioned_app(
        std::string("release.strategy = 'canary', version = 2, versions.2.errors = ") + errors));
    run.world.add_listener(&alerts);
    run.run_for(14s);
    EXPECT_PRED_FORMAT2(testing::IsSubstring, verdict, alerts.text);
  }
}

TEST(Releases, ACanaryThatDeniesAccessIsRolledBack) {
  for (const std::string callees : {"'app'", "'app', 'login'"}) {
    SystemRun run(group("users", "users", 1, "to = [" + callees + "]\nsettings = { rate = 100 }") +
                  group("login", "auth-server", 1) + group("app", "service", 2, R"(
to = ['login']
on = { view = ['work 1ms'], buy = ['work 1ms'] }
[group.settings]
allow = { view = 'public', buy = 'public' }
versions.2.allow.buy = 'role nobody'
release.strategy = 'canary'
version = 2)"));
    EXPECT_EQ(version_history(run, 10s), "11 12 11") << callees;
  }
}

TEST(Releases, ACanarysLatencyIsComparedOnlyWithinItsRegion) {
  const auto history = [](const std::string& second_region, const std::string& change) {
    const std::string place = "place = ['eu-west-1', '" + second_region + "', 'us-east-1']\n";
    SystemRun run(group("users", "users", 3, place + "to = ['app']\nsettings = { rate = 60 }") +
                  group("db", "service", 1, "place = ['eu-west-1']") +
                  group("app", "service", 3,
                        place +
                            "on.view = ['db.get']\n[group.settings]\n"
                            "startup = '500ms'\nrelease.strategy = 'canary'\nversion = 2\n" +
                            change));
    return version_history(run, 12s);
  };
  EXPECT_EQ(history("eu-central-1", ""), "111 112 212 222");
  EXPECT_EQ(history("eu-central-1", "versions.2.errors = 0.5"), "111 112 111");
  EXPECT_EQ(history("us-east-1", ""), "111 112 212 222");
  EXPECT_EQ(history("us-east-1", "versions.2.on.view = 'db.get; db.get'"), "111 112 111");
  EXPECT_EQ(history("eu-west-1", "versions.2.time = '20ms'"), "111 121 111");
}

TEST(Releases, CompleteOnLoopback) {
  const OnLoopback sockets;
  SystemRun run(versioned_app("version = 2", 2));
  EXPECT_TRUE(eventually([&] { return version_history(run, 100ms) == "22"; }));
}

TEST(Releases, GoOnAfterEveryNodeHasCrashed) {
  SystemRun run(versioned_app("version = 2"));
  EXPECT_EQ(version_history(run, 1500ms), "1111 2111 2211");
  run.apply("crash app");
  run.apply("restart app");
  EXPECT_EQ(version_history(run, 5s), "2211 2221 2222");
}

TEST(Releases, TooLittleTrafficRaisesFalseAlarms) {
  const auto false_alarms = [](const std::string& rate) {
    double count = 0;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
      SystemRun run(versioned_app("version = 2, release = { strategy = \"canary\", observe = "
                                  "\"3s\", min_samples = 1 }"),
                    seed);
      run.apply("set users.rate=" + rate);
      run.run_for(6s);
      count += run.metric("app", "release_rollbacks_total");
    }
    return count;
  };
  EXPECT_GE(false_alarms("2"), 4);
  EXPECT_LE(false_alarms("200"), 1);
}

TEST(Releases, RenamingAFieldInOneStepGivesWrongReads) {
  SystemRun run(catalog::load_lab("blue-green-and-the-database").system);
  run.run_for(3s);
  EXPECT_TRUE(run.is_linearizable());
  run.apply("set catalog.version=4");
  run.run_for(3s);
  EXPECT_FALSE(run.is_linearizable());
}

TEST(Releases, AVersionThatCannotWorkIsRefused) {
  for (const auto& [settings, reason] :
       {std::pair{"versions.new.time = \"1ms\"", "a version from 2"},
        {"version = 3", "there is no version 3"},
        {"versions.2.speed = 1", "no such setting"},
        {"versions.2.errors = 7", "between 0 and 1"},
        {"versions.2.running = 1", "whole group"},
        {"versions.2.on.view = \"db.get\"", "in version 2"},
        {"versions.2.on.buy = \"work 1ms\"", "other names"},
        {"version = 2, running = 1, release.strategy = \"canary\"", "at least two"}})
    EXPECT_PRED_FORMAT2(testing::IsSubstring, reason, refusal(versioned_app(settings)));
  SystemRun run(versioned_app("version = 2"));
  EXPECT_ANY_THROW(run.apply("set app.version=7"));
}

TEST(Releases, EveryServiceOfTheShopIsReleasedAtOnceUnderLoad) {
  SystemRun run(catalog::load_lab("shop").system);
  run.run_for(2s);
  for (const world::Group& box : run.system.groups)
    if (box.kind->name == "service") run.apply("set " + box.name + ".version=2");
  EXPECT_TRUE(run.serves(8s));
  EXPECT_EQ(version_history(run, 100ms).find_first_not_of('2'), std::string::npos);
}

}  // namespace
}  // namespace systems
