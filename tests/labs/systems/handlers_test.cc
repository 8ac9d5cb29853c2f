// Services, their handlers and their connections.
#include "labs/text/strings.h"
#include "tests/labs/systems/system_run.h"

namespace systems {
namespace {

std::string users_of(const std::string& callee, const std::string& settings = "rate = 100") {
  return group("users", "users", 1, "to = [\"" + callee + "\"]\nsettings = { " + settings + " }");
}
std::string service_with(const std::string& name, const std::string& lines) {
  return group(name, "service", 1, lines);
}

testing::AssertionResult is_refused(const std::string& text,
                                    const std::vector<std::string>& mentions) {
  const std::string why = refusal(text);
  for (const std::string& mention : mentions)
    if (why.find(mention) == why.npos)
      return testing::AssertionFailure() << "`" << mention << "` is not in: " << why;
  return testing::AssertionSuccess();
}

// What one request, sent by hand, returns.
std::string result_of(SystemRun& run, const std::string& request) {
  run.stats.begin_step();
  run.apply("send users " + request);
  run.run_for(500ms);
  return run.stats.last_value_read();
}

TEST(Selectors, AGroupsNameWinsOverARoleAndAKind) {
  SystemRun run(group("service", "service", 2) + group("service2", "service", 2));
  run.run_for(1ms);
  EXPECT_EQ(run.world.select({"service"}), (std::vector<core::NodeId>{1, 2}));
}

TEST(Handlers, AForwardDoesNotUndoTheRefusalOfAStepBesideIt) {
  SystemRun run(
      users_of("api", "active = false") +
      service_with("api", R"(on.write = "db.create seat:{key} 1 & audit.forward; db.add sold"
on.read = "db.get sold")") +
      group("db", "raft", 1) + group("audit", "raft", 1));
  run.run_for(2s);
  result_of(run, "put k1 a");
  result_of(run, "put k1 b");
  EXPECT_EQ(result_of(run, "get k1"), "1");
}

TEST(Handlers, ATransactionThatOnlyWritesLeavesTheResultAsAPutDoes) {
  for (const std::string writes : {"put state 1 put dirty 1", "put state 1 add count 1"}) {
    SystemRun run(users_of("api", "active = false") +
                  service_with("api", "on.write = 'db.put; db.get; db.txn " + writes +
                                          "; db.put copy {result}'\non.read = 'db.get copy'") +
                  group("db", "database", 1));
    run.run_for(2s);
    result_of(run, "put k1 a");
    EXPECT_EQ(result_of(run, "get k1"), "a") << writes;
  }
}

TEST(Handlers, ATransactionCountsFromZeroInARowThatWasDeleted) {
  SystemRun run(
      users_of("api", "active = false") +
      service_with("api", R"(on.write = "db.add n 5; db.delete n; db.txn add n 1 put other 1"
on.read = "db.get n")") +
      group("db", "database", 1));
  run.run_for(2s);
  result_of(run, "put k1 a");
  EXPECT_EQ(result_of(run, "get k1"), "1");
}

// In PostgreSQL, each of these is one statement.
TEST(Handlers, AnOperationOfADatabaseIsAtomicAtEveryIsolationLevel) {
  for (const std::string level : {"read-uncommitted", "read-committed", "snapshot"}) {
    SystemRun run(
        users_of("api", "active = false") +
        service_with("api", R"(on.write = "db.append list x; db.create prize 1; db.append list !"
on.read = "db.get list")") +
        group("db", "database", 1, "settings.isolation = '" + level + "'"));
    run.run_for(2s);
    for (int request = 0; request < 3; ++request) run.apply("send users put k1 a");
    run.run_for(2s);
    const std::string list = result_of(run, "get k1");
    EXPECT_EQ(std::ranges::count(list, 'x'), 3) << level << ": " << list;
    EXPECT_EQ(std::ranges::count(list, '!'), 1) << level << ": " << list;
  }
}

TEST(Handlers, EveryConnectionOfAServiceWithoutHandlersMatters) {
  for (const char* broken : {"inventory", "payment", "db"}) {
    SystemRun run(
        users_of("orders") + service_with("orders", R"(to = ["inventory", "payment", "db"])") +
        service_with("inventory", "") + service_with("payment", "") + group("db", "raft", 3));
    ASSERT_TRUE(run.is_healthy(1s));
    run.apply(std::string("crash ") + broken);
    const outcome::Outcome health = run.measure(3s);
    EXPECT_EQ(health.all.answered(), 0u) << broken;
    const std::string headline = health.headline().value().text;
    EXPECT_TRUE(headline.starts_with("100 % of requests fail. " + strings::capitalize(broken)))
        << headline;
  }
}

TEST(Handlers, AStepCanDependOnTheValueOfAMessage) {
  SystemRun run(
      users_of("orders", "rate = 100, values = 4, mix.reads = 0") +
      service_with("orders", "on.read = []\non.write = ['events.publish changed']") +
      group("events", "broker", 3) +
      service_with(
          "router",
          R"(on."events.changed" = ["mail.send when {value}=v1 & audit.note unless {value}=v1 & all.note when {value}=v*"])") +
      service_with("mail", R"(on.send = ["work 1ms"])") +
      service_with("audit", R"(on.note = ["work 1ms"])") +
      service_with("all", R"(on.note = ["work 1ms"])"));
  run.run_for(10s);
  const auto calls = [&](const std::string& name) {
    return run.metric(name, "requests_answered_total");
  };
  EXPECT_GT(calls("all"), 800);
  EXPECT_NEAR(calls("mail") + calls("audit"), calls("all"), 3);
  EXPECT_NEAR(calls("mail") / calls("all"), 0.25, 0.05);
}

TEST(Handlers, ActionsOfAStepRunInParallelAndStepsInOrder) {
  const auto median = [](const std::string& steps) {
    SystemRun run(users_of("front", "rate = 20") + service_with("front", "on.go = " + steps) +
                  service_with("a", R"(on.x = ["work 100ms"])") +
                  service_with("b", R"(on.x = ["work 100ms"])"));
    run.run_for(3s);
    return run.stats.percentile("user_latency_ms", 0.5);
  };
  EXPECT_NEAR(median(R"(["a.x & b.x"])"), 107, 5);
  EXPECT_NEAR(median(R"(["a.x", "b.x"])"), 209, 5);
}

TEST(Handlers, WorkKeepsAWorkerBusyAndWaitingDoesNot) {
  const auto served = [](const std::string& steps) {
    SystemRun run(users_of("front") +
                  service_with("front", "settings = { workers = 1 }\non.go = " + steps) +
                  service_with("back", "settings = { workers = 50 }\non.x = [\"work 50ms\"]"));
    return run.measure(4s).all.answered();
  };
  EXPECT_GT(served(R"(["back.x"])"), 350u);
  EXPECT_LT(served(R"(["back.x", "work 1ms"])"), 80u);
}

TEST(Handlers, TwoWritesOfOneRequestToOneStoreBothHappen) {
  SystemRun run(users_of("app", "active = false") +
                group("db", "ranges", 3, "settings = { ranges = 1 }") + service_with("app", R"(
      on.write-both = ["db.put a {value}", "db.put b {value}"]
      on.read-b = ["db.get b"])"));
  run.run_for(2s);
  result_of(run, "call write-both k 7");
  EXPECT_EQ(result_of(run, "call read-b"), "7");
}

TEST(Handlers, AFanOutWritesForEachItemAndGathersTheResults) {
  SystemRun run(users_of("feed", "active = false") + group("db", "raft", 3) +
                service_with("feed", R"(
      on.follow = ["db.insert followers:{key} {value}"]
      on.post = ["db.get followers:{key}", "db.put inbox:{item} {item}-{value} each"]
      on.inboxes = ["db.get followers:{key}", "db.get inbox:{item} each"])"));
  run.run_for(2s);
  for (const char* request :
       {"call post ann lost", "call follow ann bo", "call follow ann cy", "call post ann hi"})
    result_of(run, request);
  EXPECT_EQ(result_of(run, "call inboxes ann"), "bo-hi cy-hi");
}

TEST(Handlers, ATransactionWritesAllItsKeysOrNone) {
  SystemRun run(users_of("app", "active = false") + group("db", "raft", 3) + service_with("app", R"(
      on.claim = ['db.txn expect owner "" put owner {value} put note {value}']
      on.note = ["db.get note"])"));
  run.run_for(2s);
  result_of(run, "call claim k first");
  result_of(run, "call claim k second");
  EXPECT_EQ(result_of(run, "call note"), "first");
}

TEST(Handlers, ACompensationSurvivesTheCrashOfTheServiceThatOwesIt) {
  SystemRun run(
      users_of("app", "active = false") + service_with("db", "") +
      service_with("payment", "settings = { errors = 1, time = \"50ms\" }\non.charge = []") +
      service_with("app", R"(
      on.buy = ["db.put held yes undo db.put held no", "payment.charge"]
      on.held = ["db.get held"])"));
  run.apply("send users call buy");
  run.run_for(30ms);
  run.apply("partition db | app");
  run.run_for(500ms);
  EXPECT_EQ(run.metric("app", "outbox_length"), 1);
  for (const char* command : {"crash app", "heal", "restart app"}) run.apply(command);
  run.run_for(1s);
  EXPECT_EQ(result_of(run, "call held"), "no");
  EXPECT_EQ(run.metric("app", "outbox_length"), 0);
}

TEST(Handlers, AHandlerAndAConnectionCanBeChangedWhileTheyRun) {
  SystemRun run(users_of("front") + service_with("front", R"(on.go = ["back.x"])") +
                service_with("back", R"(on.x = ["work 20ms"])"));
  ASSERT_TRUE(run.is_healthy(1s));
  run.apply("set front.to.back.timeout=5ms");
  EXPECT_EQ(run.measure(1s).all.answered(), 0u);
  run.apply("set front.on.go=\"back.x or nothing\"");
  EXPECT_TRUE(run.serves(1s));
  EXPECT_THROW(run.apply("set front.on.go=back.y"), world::BadCommand);
  run.apply("crash front");
  run.apply("restart front");
  EXPECT_TRUE(run.is_healthy(1s));
  EXPECT_GT(run.metric("front", "service_fallbacks_total"), 100);
}

TEST(Handlers, AProxyRoutesByEndpointAndUsersMixThem) {
  SystemRun run(users_of("gateway", "rate = 400, request = { browse = 3, checkout = 1 }") +
                group("gateway", "proxy", 1, R"(to = ["catalog", "orders"])") +
                service_with("catalog", "on.browse = []") +
                service_with("orders", "on.checkout = []"));
  ASSERT_TRUE(run.is_healthy());
  EXPECT_NEAR(run.metric("catalog", "requests_total") / run.metric("orders", "requests_total"), 3,
              0.4);
  run.apply("crash orders");
  const outcome::Outcome measured = run.measure(3s);
  EXPECT_EQ(requests_to(measured, "browse").failed, 0u);
  EXPECT_EQ(requests_to(measured, "checkout").answered(), 0u);
}

TEST(Connections, WhatWouldBeIgnoredOrCouldNotWorkIsRefused) {
  const std::string db = group("db", "dynamo", 3),
                    two = service_with("a", "") + service_with("b", "");
  EXPECT_TRUE(is_refused(db + service_with("app", R"(on.x = ["db.add n"])"),
                         {"`db` has no `add`", "get, put, delete"}));
  EXPECT_TRUE(is_refused(db + service_with("app", "to = [\"db\"]\non.x = []"),
                         {"`db`", "no handler uses"}));
  EXPECT_TRUE(is_refused(service_with("app", R"(on.x = ["bank.pay"])"), {"`bank`"}));
  EXPECT_TRUE(is_refused(two + group("p", "proxy", 1, R"(to = ["a", "b"])"),
                         {"both `a` and `b`", "one_pool"}));
  EXPECT_TRUE(is_refused(two + group("c", "cache", 1, R"(to = ["a", "b"])"), {"one group"}));
  EXPECT_TRUE(is_refused(db + users_of("db", "mix.cas = 0.5"), {"cas", "get, put, delete"}));
  EXPECT_TRUE(
      is_refused(users_of("app", "request.chekout = 2") + service_with("app", "on.checkout = []"),
                 {"did you mean `checkout`"}));
  EXPECT_TRUE(is_refused(users_of("a") + two + group("log", "queue", 1, R"(to = ["users"])"),
                         {"only a service"}));
  EXPECT_TRUE(is_refused(group("g", "gossip", 3) + users_of("g"), {"none of what it uses"}));
  EXPECT_TRUE(is_refused(group("hot", "cache", 1, "shards = 2"), {"shards"}));
  EXPECT_TRUE(is_refused(
      db + users_of("db") +
          "[[connection]]\nfrom = \"users\"\nto = \"db\"\nsettings = { route = \"table\" }",
      {"to.db.route"}));
  EXPECT_TRUE(
      is_refused(db + group("q", "queue", 1) +
                     service_with("app", R"(on.x = ["db.get k", "q.publish t via outbox"])"),
                 {"a single update"}));
}

TEST(Connections, AMistakeIsReportedWhereItIsAndNotAtTheCallers) {
  EXPECT_TRUE(is_refused(users_of("front") + service_with("front", R"(on.go = ["back.x"])") +
                             service_with("back", R"(on.x = ["work"])"),
                         {"`back`: on `x`"}));
}

TEST(Connections, ABoxBringsItsCompanionUnlessTheSystemHasOne) {
  const std::string store = users_of("db") + group("db", "shard", 3);
  EXPECT_EQ(parse(store).groups.back().owner, "db");
  EXPECT_EQ(parse(store + group("driver", "placement", 1, R"(to = ["db"])")).groups.size(), 3u);
  EXPECT_EQ(parse(group("db", "replica", 3)).groups.size(), 1u) << "nobody calls it";
}

TEST(Handlers, AGroupCalledMemoryIsNotMistakenForANodesOwn) {
  EXPECT_TRUE(SystemRun(group("users", "users", 1, R"(to = ["front"])") +
                        group("front", "service", 1, R"(to = ["memory", "back"])") +
                        group("memory", "cache", 1) + group("back", "service", 1))
                  .is_healthy());
}

TEST(Handlers, NoValueGrowsWithoutLimit) {
  for (const auto& [steps, reason] :
       {std::pair{"'memory.get k', 'memory.put k x{result}{result}'", "256 KiB"},
        {"'memory.get k', 'memory.append k x{result}'", "256 KiB"},
        {"'memory.get k', 'memory.txn put k x{result}{result}'", "256 KiB"},
        {"'memory.get k', 'memory.put k x{result}', 'memory.put k x{item}{item} each'", "256 KiB"},
        {"'memory.append k {value}{value}{value}{value}{value}'", "256 KiB"}}) {
    SystemRun run(users_of("app", "rate = 50, value_bytes = 60000") +
                  service_with("app", "on.grow = [" + std::string(steps) + "]"));
    run.run_for(1s);
    const outcome::Requests health = run.measure(300ms).all;
    EXPECT_EQ(health.answered(), 0u) << steps;
    EXPECT_NE(health.reason.find(reason), std::string::npos) << health.reason;
  }
}

TEST(Handlers, AFanOutIsLimitedInBytes) {
  std::string items;
  for (int i = 0; i < 300; ++i) items += "big ";
  for (const auto& [action, reason] : {std::pair{"put", "sends"}, {"get", "receives"}}) {
    SystemRun run(users_of("app", "rate = 10, value_bytes = 60000") +
                  service_with("app", "on.go = ['memory.put big', 'memory.put list \"" + items +
                                          "\"', 'memory.get list', 'memory." + action +
                                          " {item} each']"));
    EXPECT_EQ(run.measure(500ms).all.reason,
              "a step of a handler " + std::string(reason) + " more than 16 MiB");
  }
}

TEST(Handlers, AnActionWithoutArgumentsTakesTheKeyAndTheValueOfTheRequest) {
  for (const std::string operation : {"put", "add", "append", "insert", "create"}) {
    SystemRun run(users_of("app", "active = false") +
                  service_with("app", "on.go = ['memory." + operation + "', 'memory.get k']"));
    EXPECT_EQ(result_of(run, "call go k 7"), "7") << operation;
  }
}

TEST(Handlers, AddingWhatIsNoNumberFailsTheRequest) {
  SystemRun run(users_of("app") + service_with("app", "on.go = ['memory.add k x{value}']"));
  EXPECT_NE(run.measure(1s).all.reason.find("whole number"), std::string::npos);
}

TEST(RequestWeights, ATableListsWhatUsersSendOrWhatTheyDoNot) {
  const auto requested = [](const std::string& weights,
                            const std::vector<std::string>& changes = {}) {
    world::System system = parse(users_of("app", "rate = 200, request = { " + weights + " }") +
                                 service_with("app", "on = { a = [], b = [], c = [] }"));
    guide::apply_settings(system, changes);
    const outcome::Outcome health = SystemRun(guide::format_system_toml(system)).measure(1s);
    std::string names;
    for (const auto& [name, endpoint] : health.endpoints) names += name;
    return names;
  };
  EXPECT_EQ(requested(""), "abc");
  EXPECT_EQ(requested("a = 1"), "a");
  EXPECT_EQ(requested("a = 1, b = 0"), "a");
  EXPECT_EQ(requested("a = 0"), "bc");
  EXPECT_EQ(requested("", {"users.request.a=2"}), "abc");
  EXPECT_EQ(requested("a = 1", {"users.request.b=2"}), "ab");
}

// The line with the mistake is marked, and is never in the first group.
TEST(WiringErrors, NameTheCauseAndItsLine) {
  const std::string log = group("db", "raft", 3) + group("events", "broker", 3);
  const auto outbox_after = [&](const std::string& step) {
    return service_with("a", "on.x = ['" + step + "', 'events.publish t via outbox'] # here") + log;
  };
  const std::pair<std::string, std::string> mistakes[] = {
      {service_with("a", "on.x = ['a.x'] # here"), "cycle: `a.x` calls `a.x`"},
      {service_with("a", "on.x = ['b.y'] # here") + service_with("b", "on.y = ['a.x']"),
       "cycle: `a.x` calls `b.y`, which calls `a.x`"},
      {service_with("a", "on.add = ['b.add'] # here") + group("b", "proxy", 1, "to = ['a']"),
       "cycle"},
      {"[[group]] # here\nname = 'a'\nkind = 'service'\nto = ['b']\n" +
           service_with("b", "to = ['a']"),
       "cycle"},
      {service_with("a", "on.x = ['b.y']\non.z = ['memory.gte'] # here") +
           service_with("b", "on.y = ['a.z']"),
       "`gte`"},
      {outbox_after("db.get {key}"), "a single update"},
      {outbox_after("memory.put {id}"), "must be in a store"},
      {outbox_after("db.put {id} & db.put {key}"), "a single update"},
      {outbox_after("db.put {item} each"), "cannot have `each`"},
      {group("a", "proxy", 1, "to = ['b']") +
           service_with("b", "on.x = ['c.put', 'events.publish t via outbox'] # here") +
           group("c", "proxy", 1, "to = ['db']") + log,
       "only stands in front of one"},
      {service_with("a", "to = ['b'] # here") + group("b", "synod", 3), "cannot be connected"},
      {service_with("a", "") + log + "[[connection]] # here\nfrom = 'events'\nto = 'db'\n",
       "cannot be connected"},
      {service_with("a", "") + log +
           "[[connection]]\nfrom = 'a'\nto = 'events'\nsettings = { hedge.on = true } # here\n",
       "would do nothing"},
      {"[[group]] # here\nname = 'a'\nkind = 'proxy'\n", "connected to nothing"},
      {"[[group]] # here\nname = 'a'\nkind = 'cache'\nshards = 2\n", "`shards`"}};
  for (const auto& [groups, cause] : mistakes) {
    const std::string text = users_of("a") + groups;
    const auto line = std::ranges::count(text.substr(0, text.find("# here")), '\n') + 1;
    EXPECT_TRUE(is_refused(text, {"line " + std::to_string(line) + ":", cause}));
  }
}

TEST(WiringErrors, ServicesMayCallEachOtherIfNoHandlerCallsItself) {
  EXPECT_TRUE(SystemRun(users_of("a") + service_with("a", "on = { x = ['b.y'], z = [] }") +
                        service_with("b", "on.y = ['a.z']"))
                  .is_healthy());
}

}  // namespace
}  // namespace systems
