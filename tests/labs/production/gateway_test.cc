// A proxy's routes and their policies, its connections, and shadow traffic.
#include "mechanisms/interfaces/endpoint/route.h"
#include "tests/labs/systems/system_run.h"

namespace systems {
namespace {

// Both `blue` and `green` serve `view` and `buy`.
std::string gateway_system(const std::string& settings,
                           const std::string& users = "request.buy = 0") {
  const std::string handlers =
      "on.view = [\"db.get {key}\"]\non.buy = [\"db.put {key}\", \"payment.charge\"]";
  return group("users", "users", 1,
               "to = [\"gateway\"]\nsettings = { rate = 100, arrive.process = \"even\", users = 4, "
               "keys.count = 1, " +
                   users + " }") +
         group("gateway", "proxy", 1,
               "to = [\"blue\", \"green\"]\nsettings = { " + settings + " }") +
         group("blue", "service", 1, handlers) + group("green", "service", 1, handlers) +
         group("payment", "service", 1, "on.charge = [\"db.add charges 1\"]") +
         group("db", "service", 1);
}

std::string route_setting(const std::string& name, const std::string& text) {
  return "route." + name + " = \"" + text + "\"";
}
std::string both_routes(const std::string& view, const std::string& buy = "blue") {
  return route_setting("view", view) + ", " + route_setting("buy", buy);
}

// Runs on for a second.
double requests_at(SystemRun& run, const std::string& name) {
  const double before = run.metric(name, "requests_total");
  run.run_for(1s);
  return run.metric(name, "requests_total") - before;
}

TEST(Routes, ChooseByHostPathHeaderAndVersion) {
  const std::string sent =
      R"(header = { host = "EU.shop.example:80", path = "/api/carts?id=7", version = "2", beta = "yes" })";
  for (const auto& [conditions, matches] : {std::pair{"host eu.shop.example", true},
                                            {"host *.example", true},
                                            {"host shop.example", false},
                                            {"path /api", true},
                                            {"path /api/carts", true},
                                            {"path /api/cart", false},
                                            {"header Beta=yes", true},
                                            {"header beta=no", false},
                                            {"version 2", true},
                                            {"version 1", false},
                                            {"path /api version 1", false}}) {
    SystemRun run(gateway_system(route_setting("new", std::string("green ") + conditions), sent));
    EXPECT_EQ(requests_at(run, matches ? "blue" : "green"), 0) << conditions;
    EXPECT_GT(requests_at(run, matches ? "green" : "blue"), 90) << conditions;
  }
}

TEST(Routes, TheMostSpecificWinsAndMayNameAnotherEndpoint) {
  SystemRun run(
      gateway_system(R"(route.a = "blue path /view", route.b = "green.buy path /view/k0")"));
  EXPECT_EQ(requests_at(run, "blue"), 0);
  EXPECT_GT(requests_at(run, "payment"), 90);
}

TEST(Routes, SwitchFromBlueToGreenWithoutAnError) {
  SystemRun run(gateway_system(both_routes("blue")));
  EXPECT_EQ(requests_at(run, "green"), 0);
  run.apply("set gateway.route.view=green");
  EXPECT_GT(requests_at(run, "green"), 90);
  EXPECT_EQ(run.metric("users", "user_errors_total"), 0);
}

TEST(Routes, AMalformedOneIsRefusedWithTheReason) {
  for (const auto& [text, reason] : {std::pair{"red path /", "`red` is not connected"},
                                     {"green", "does not serve `new`"},
                                     {"green.sell path /", "does not serve `sell`"},
                                     {"green.", "begins with GROUP"},
                                     {"green path api", "such as /products"},
                                     {"green host a*b", "such as shop.example"},
                                     {"green header beta", "NAME=VALUE"},
                                     {"green limit 5", "a rate"},
                                     {"green burst 5", "needs a `limit`"},
                                     {"green cache", "a duration"},
                                     {"green path /a path /b", "given twice"},
                                     {"green mirror green", "another group"},
                                     {"green mirror blue 200%", "1% to 100%"},
                                     {"green auth admin", "role=admin"},
                                     {"green path / auth token", "authorization server"},
                                     {"green quickly", "is not one of"}})
    EXPECT_PRED_FORMAT2(testing::IsSubstring, reason,
                        refusal(gateway_system(route_setting("new", text))));
  EXPECT_PRED_FORMAT2(
      testing::IsSubstring, "same conditions",
      refusal(gateway_system(R"(route.a = "blue version 2", route.b = "green version 2")")));
}

TEST(Routes, AreWrittenAsTheyAreRead) {
  const std::string text =
      "a.b host *.c path /d header e=f version 2 auth token limit 5/s burst 2 cache 5s per-user "
      "mirror g 10%";
  routes::Route route;
  EXPECT_EQ(parse_route(text, route), "");
  EXPECT_EQ(format_route(route), text);
}

TEST(Routes, ALimitHoldsForItsRouteOrForEachUser) {
  for (const auto& [route, rate] :
       {std::pair{"green limit 3/s", 3}, {"green limit 3/s per-user", 12}}) {
    SystemRun run(gateway_system(both_routes(route), "request = { view = 1, buy = 1 }"));
    EXPECT_GT(requests_at(run, "blue"), 30);
    EXPECT_NEAR(requests_at(run, "green"), rate, 2);
  }
}

TEST(ResponseCache, KeepsAnAnswerForItsTimeAndForItsAudience) {
  SystemRun run(gateway_system(both_routes("green cache 2500ms"),
                               "request.buy = 0, header.cookie = \"anna\""));
  for (const int fetched : {1, 0, 1}) EXPECT_EQ(requests_at(run, "green"), fetched);
  run.apply("set users.header.cookie=ben");
  EXPECT_EQ(requests_at(run, "green"), 1);
  run.apply("set gateway.route.view=\"green cache 5s per-user\"");
  EXPECT_EQ(requests_at(run, "green"), 4);
  EXPECT_EQ(run.stats.violation(), "");
}

TEST(Routes, CheckTheirPolicyBeforeTheCacheWhichKeepsTokensApart) {
  SystemRun run(group("users", "users", 1,
                      "to = ['gateway', 'auth']\nsettings = { rate = 100, users = 4, keys.count = "
                      "1, header.version = '' }") +
                group("gateway", "proxy", 1,
                      "to = ['app', 'auth']\nsettings.route = { view = 'app auth token cache 1h', "
                      "new = 'app version 2' }") +
                group("app", "service", 1, "on.view = ['work 1ms']") +
                group("auth", "auth-server", 1, "settings.algorithm = 'HS256'"));
  EXPECT_TRUE(run.is_healthy(1s));
  EXPECT_NEAR(run.metric("app", "requests_total"), 7, 3) << "at least one for each user";
  run.apply("set gateway.route.view=\"app auth role=admin,staff cache 1h\"");
  for (const std::string version : {"1", "2"}) {
    run.apply("set users.header.version=" + version);
    EXPECT_EQ(run.measure(1s).all.answered(), 0u) << version;
  }
  run.apply("set gateway.route.new=\"app version 2 auth public\"");
  EXPECT_EQ(run.measure(1s).all.answered(), 0u);
  run.apply("set gateway.route.view=app");
  EXPECT_TRUE(run.serves(1s));
}

TEST(ResponseCache, KeepsNoErrors) {
  SystemRun run(gateway_system(both_routes("green cache 5s")));
  run.apply("set green.errors=1");
  EXPECT_GT(requests_at(run, "green"), 90);
}

TEST(PooledConnections, OnlyARequestThatFindsNoneIdlePaysForTheSetUp) {
  SystemRun run(gateway_system(both_routes("green") + ", to.green.connect.time = \"50ms\""));
  run.run_for(2s);
  const double opened = run.metric("gateway", "upstream_connections_total");
  EXPECT_NEAR(opened, 6, 2);
  EXPECT_LT(run.metric("users", "user_latency_ms"), 30);
  for (const char* change : {"keep=0", "idle_timeout=1ms"}) {
    SystemRun wasteful(run.system);
    wasteful.apply("set users.rate=10");
    wasteful.apply(std::string("set gateway.to.green.connect.") + change);
    wasteful.run_for(2s);
    EXPECT_NEAR(wasteful.metric("gateway", "upstream_connections_total"), 20, 2);
    EXPECT_GT(wasteful.metric("users", "user_latency_ms"), 50);
  }
}

TEST(ProxyOverload, OneSlowBackendTakesEveryRouteDownUnlessItHasABulkhead) {
  SystemRun run(gateway_system(both_routes("green") + ", max_open = 10, to.blue.bulkhead.calls = 5",
                               "request = { view = 1, buy = 1 }"));
  run.apply("pause blue");
  run.run_for(1s);
  EXPECT_GT(requests_to(run.measure(3s), "view").failed_share(), 0.5);
  run.apply("set gateway.to.blue.use_bulkhead=on");
  run.run_for(2s);
  EXPECT_EQ(requests_to(run.measure(3s), "view").failed, 0u);
}

TEST(ShadowTraffic, IsComparedAndNeverWaitedFor) {
  SystemRun run(gateway_system(both_routes("blue mirror green 50%") + ", max_open = 5"));
  EXPECT_NEAR(requests_at(run, "green"), 50, 15);
  EXPECT_EQ(run.metric("gateway", "shadow_mismatches_total"), 0);
  run.apply("crash green");
  run.run_for(3s);
  EXPECT_GT(run.metric("gateway", "shadow_mismatches_total"), 50);
  EXPECT_EQ(run.metric("users", "user_errors_total"), 0);
  EXPECT_LT(run.metric("users", "user_latency_ms"), 30);
}

// Gets and puts go to `app`, and their copies to `shadow`.
std::string mirrored_store() {
  return group("users", "users", 1, "to = ['gateway']\nsettings = { rate = 50, keys.count = 3 }") +
         group("gateway", "proxy", 1,
               "to = ['app', 'shadow']\nsettings = { route.store = 'app mirror shadow' }");
}

TEST(ShadowTraffic, LeavesASharedCacheAlone) {
  SystemRun run(mirrored_store() + group("app", "service", 1, "to = ['cache', 'db']") +
                group("shadow", "service", 1, "to = ['cache', 'other']") +
                group("cache", "cache", 1) + group("db", "raft", 1) +
                group("other", "raft", 1, "preload = 100"));
  run.apply("set users.mix.reads=1");
  run.run_for(3s);
  EXPECT_GT(run.metric("gateway", "shadow_mismatches_total"), 50);
  EXPECT_EQ(run.metric("app", "service_cache_hits_total"), 0) << "its own store is empty";
}

TEST(ShadowTraffic, WritesNothingThroughASecondProxy) {
  SystemRun run(
      mirrored_store() + group("app", "service", 1, "to = ['db']") + group("db", "raft", 1) +
      group("shadow", "proxy", 1, "to = ['db']\nsettings = { time = '50ms', workers = 20 }"));
  run.apply("set users.mix.reads=0.5");
  EXPECT_TRUE(run.is_healthy());
  EXPECT_TRUE(run.is_linearizable());
}

TEST(ShadowTraffic, WritesNothingThroughAnythingThatStandsBeforeAStore) {
  for (const std::string& shadow :
       {group("shadow", "cache", 1, "to = ['db']\nsettings = { mode = 'write_through' }"),
        group("shadow", "cache", 1, "to = ['db']\nsettings = { mode = 'write_back' }"),
        group("shadow", "cell-router", 1, "to = ['db']")}) {
    SystemRun run(mirrored_store() + group("app", "service", 1) + group("db", "service", 1) +
                  shadow);
    run.apply("set users.mix.reads=0");
    run.run_for(2s);
    EXPECT_EQ(requests_at(run, "db"), 0) << shadow;
    run.apply("set users.keys.count=1000");
    run.apply("set users.mix.reads=1");
    EXPECT_GT(requests_at(run, "db"), 0) << shadow;
  }
}

TEST(ShadowTraffic, TakesNoWorkerOfTheGatewaysSidecar) {
  SystemRun run(gateway_system(both_routes("blue mirror green")) +
                group("mesh", "sidecar", 1, "to = ['gateway']\nsettings = { time = '8ms' }"));
  run.run_for(2s);
  EXPECT_NEAR(requests_at(run, "green"), 100, 5);
  EXPECT_EQ(run.metric("gateway", "shadow_mismatches_total"), 0);
  EXPECT_LT(run.metric("users", "user_latency_ms"), 50);
}

TEST(ShadowTraffic, WritesNothingEvenThroughOtherServicesUnlessOneIgnoresTheMark) {
  SystemRun run(gateway_system(both_routes("blue", "blue mirror green"), "request.view = 0"));
  EXPECT_NEAR(requests_at(run, "payment"), 200, 8);
  EXPECT_NEAR(requests_at(run, "db"), 200, 8);
  EXPECT_EQ(run.stats.violation(), "");
  run.apply("set payment.flaw.shadow_writes=on");
  run.run_for(1s);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "`payment` has written charges", run.stats.violation());
}

}  // namespace
}  // namespace systems
