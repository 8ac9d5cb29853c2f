// Every kind of store behind users, services, proxies and caches, and every kind of lock.
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/key_fact.h"
#include "mechanisms/interfaces/store/perform.h"
#include "tests/labs/systems/system_run.h"

namespace systems::any_store {
namespace {

using core::Function;
using core::Property;

const world::Kind& kind_of(const std::string& name) { return *catalog::require_kind(name); }

// Services and proxies only pass a store on.
std::vector<std::string> store_kinds(bool (*wanted)(const world::Kind&)) {
  std::vector<std::string> names;
  for (const world::Kind* kind : catalog::kinds_and_forms())
    if (kind->descriptor.operations.contains(core::Function::get) && wanted(*kind))
      names.push_back(kind->name);
  return names;
}
bool is_any(const world::Kind&) { return true; }
bool has_library(const world::Kind& kind) { return kind.library != nullptr; }
template <Property kProperty>
bool has(const world::Kind& kind) {
  return kind.descriptor.properties.contains(kProperty);
}

std::string test_name(const testing::TestParamInfo<std::string>& kind) {
  std::string name = kind.param;
  std::ranges::replace(name, '-', '_');
  return name;
}

std::string store(const std::string& kind, const std::string& more = "") {
  return group("db", kind, kind_of(kind).descriptor.nodes, more);
}
std::string users(const std::string& settings, const std::string& callee = "db") {
  return group("users", "users", 1, "to = [\"" + callee + "\"]\nsettings = { " + settings + " }");
}
std::string connection(const std::string& from, const std::string& settings) {
  return "[[connection]]\nfrom = \"" + from + "\"\nto = \"db\"\nsettings = { " + settings + " }\n";
}
constexpr const char* kReadsAndWrites = "rate = 200, mix.reads = 0.5";

std::string behind_services(const std::string& kind) {
  return users(kReadsAndWrites, "front") + group("front", "proxy", 1, R"(to = ["app"])") +
         group("app", "service", 3, R"(to = ["hot", "db"])") + group("hot", "cache", 3) +
         store(kind);
}

// All operations that the kind lists, on few keys. In an open loop, an outage would leave more
// unknown outcomes than the checker can search.
std::string contended_mix(const std::string& kind) {
  const core::Operations operations = kind_of(kind).descriptor.operations;
  std::string settings =
      R"(rate = 0, sessions = 4, think = "20ms", keys.count = 4, mix.reads = 0.4)";
  for (const auto& [function, share] : {std::pair{Function::del, "deletes"},
                                        {Function::append, "appends"},
                                        {Function::cas, "cas"},
                                        {Function::add, "counters"},
                                        {Function::insert, "sets"},
                                        {Function::txn, "transactions"}})
    if (operations.contains(function)) settings += std::string(", mix.") + share + " = 0.15";
  return settings;
}

core::NodeId first_node(const SystemRun& run, const std::string& group_name) {
  return run.stats.find(run.nodes_of(group_name).at(0))->id;
}

// The gateways' way into a world. Unlike a command, it takes empty values.
struct GatewayEntry : world::World {
  using World::submit_operation;
};

// Submits it at the users, and runs until it has ended.
check::Operation perform_at_users(SystemRun& run, const clients::KvOperation& operation) {
  const std::size_t index = run.stats.history().operations().size();
  EXPECT_NE((run.world.*&GatewayEntry::submit_operation)(first_node(run, "users"), operation), 0u);
  run.run_for(150ms);
  return run.stats.history().operations().at(index);
}

// --- Every store.

struct AnyStore : testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(, AnyStore, testing::ValuesIn(store_kinds(is_any)), test_name);

TEST(StoreKinds, IncludeThoseWithAndWithoutALibrary) {
  EXPECT_GE(store_kinds(has_library).size(), 11u);
  EXPECT_GT(store_kinds(is_any).size(), store_kinds(has_library).size());
}

TEST_P_IN_BOTH_WORLDS(AnyStore, ServesUsersDirectly) {
  EXPECT_TRUE(SystemRun(users(kReadsAndWrites) + store(kind)).is_healthy());
}

TEST_P_IN_BOTH_WORLDS(AnyStore, ServesBehindAProxyServicesAndCaches) {
  EXPECT_TRUE(SystemRun(behind_services(kind)).is_healthy());
}

TEST_P(AnyStore, ServesBehindAProxyAndACacheThatReadsThrough) {
  EXPECT_TRUE(SystemRun(users(kReadsAndWrites, "edge") +
                        group("edge", "cache", 1, R"(to = ["front"])") +
                        group("front", "proxy", 1, R"(to = ["db"])") + store(GetParam()))
                  .is_healthy());
}

// Business rules and the history of a key are read from these reports.
TEST_P(AnyStore, ReportsAStoredValueAsItWasWritten) {
  struct : record::Listener {
    void on_name(record::NameId, std::string_view) override {}
    void on_event(const record::Event& event, core::BytesView body) override {
      if (event.kind != record::EventKind::fact) return;
      if (const auto fact = core::decode<core::KeyFact>(body); fact.key == "seats")
        values.insert(fact.value);
    }
    std::set<std::string> values;
  } reports;
  SystemRun run(users("rate = 0") + store(GetParam()));
  run.world.add_listener(&reports);
  run.run_for(3s);
  perform_at_users(run, {Function::put, "seats", "12", ""});
  EXPECT_EQ(reports.values, std::set<std::string>{"12"});
}

TEST_P(AnyStore, AnswersEachOperationThatItListsAsAMapWould) {
  const std::vector<clients::KvOperation> script{
      {Function::get, "x", "", ""},
      {Function::del, "x", "", ""},
      {Function::cas, "x", "1", ""},
      {Function::put, "x", "", ""},
      {Function::get, "x", "", ""},
      {Function::create, "x", "2", ""},
      {Function::txn, "", R"(expect x "" put x "" get x)", ""},
      {Function::cas, "x", "\"\"", ""},
      {Function::get, "x", "", ""},
      {Function::cas, "x", "3", "other"},
      {Function::add, "x", "1", ""},
      {Function::append, "x", "two words", ""},
      {Function::get, "x", "", ""},
      {Function::del, "x", "", ""},
      {Function::get, "x", "", ""},
      {Function::add, "x", "5", ""},
      {Function::add, "x", "-7", ""},
      {Function::txn, "", "put x 9 expect x 9", ""},
      {Function::txn, "", "get x put x 4 get x", ""},
      {Function::del, "x", "", ""},
      {Function::create, "x", "b", ""},
      {Function::insert, "x", "a", ""},
      {Function::insert, "x", "b", ""},
      {Function::get, "x", "", ""}};
  struct Result {
    enum class Status { ok, absent, mismatch } status;
    std::optional<std::string> value;
  };
  SystemRun run(users("active = false") + store(GetParam()));
  run.run_for(2s);
  std::map<std::string, std::string> values;
  clients::MapData model{values};
  for (const clients::KvOperation& operation : script) {
    if (!kind_of(GetParam()).descriptor.operations.contains(operation.function)) continue;
    const Result expected = clients::perform<Result>(model, operation);
    const check::Operation actual = perform_at_users(run, operation);
    SCOPED_TRACE(check::format_operation(actual));
    const bool ok = expected.status == Result::Status::ok;
    ASSERT_EQ(actual.outcome, ok ? core::Outcome::ok : core::Outcome::failed);
    ASSERT_EQ(actual.result, expected.value);
  }
}

// --- Those that promise more.

struct LinearizableStore : AnyStore {};
INSTANTIATE_TEST_SUITE_P(, LinearizableStore,
                         testing::ValuesIn(store_kinds(has<Property::linearizable>)), test_name);

TEST_P(LinearizableStore, IsSoWithEveryOperationThroughCrashesAndPartitions) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    SCOPED_TRACE(seed);
    SystemRun run(users(contended_mix(GetParam())) + store(GetParam()), seed);
    run.run_for(3s);
    const std::vector<std::string> nodes = run.nodes_of("db");
    const std::string others = nodes.size() == 1 ? "users" : "rest";
    for (const std::string& command :
         {"crash " + nodes.front(), "restart " + nodes.front(),
          "partition " + nodes.back() + " | " + others, std::string("heal"),
          std::string("loss all 5%"), std::string("loss all off")}) {
      run.apply(command);
      run.run_for(1200ms);
    }
    EXPECT_EQ(run.stats.violation(), "");
    EXPECT_TRUE(run.is_linearizable());
    EXPECT_GT(run.measure(1s).all.answered(), 30u);
  }
}

struct AvailableStore : AnyStore {};
INSTANTIATE_TEST_SUITE_P(, AvailableStore, testing::ValuesIn(store_kinds(has<Property::available>)),
                         test_name);

TEST_P_IN_BOTH_WORLDS(AvailableStore, RecoversFromTheCrashOfAnyOneNode) {
  for (std::size_t node = 0; node < kind_of(kind).descriptor.nodes; ++node) {
    SystemRun run(behind_services(kind));
    run.run_for(2s);
    run.apply("crash " + run.nodes_of("db")[node]);
    EXPECT_TRUE(run.is_healthy(1s)) << "without node " << node + 1;
  }
}

// The node still answers its callers, but has lost its ranges and cannot say to whom.
TEST(RangeStore, ServesAgainWhileAnyOneNodeIsCutOffFromItsPeers) {
  for (std::size_t node = 0; node < kind_of("ranges").descriptor.nodes; ++node) {
    SystemRun run(users(kReadsAndWrites) + store("ranges"));
    run.run_for(2s);
    run.apply("isolate " + run.nodes_of("db")[node]);
    run.run_for(4s);
    EXPECT_EQ(run.measure(1s).all.failed, 0u) << "without node " << node + 1;
  }
}

TEST(CacheAside, ALostLeaseIsNotPassedOnToCallersThatHaveGivenUp) {
  SystemRun run(
      users("rate = 100, keys.count = 1, mix.reads = 1", "app") +
      group("app", "service", 1, R"(to = ["hot", "db"])") +
      group("hot", "cache", 1, R"(settings = { lock_timeout = "2s" })") + store("database") +
      "[[connection]]\nfrom = \"app\"\nto = \"hot\"\nsettings = { timeout = \"50ms\" }\n");
  run.apply("delay app <-> hot 100ms");
  run.run_for(500ms);
  run.apply("delay app <-> hot off");
  run.run_for(3s);
  EXPECT_EQ(run.measure(1s).find_connection("app", "hot")->failed, 0u);
}

// --- Client libraries.

struct StoreLibrary : AnyStore {};
INSTANTIATE_TEST_SUITE_P(, StoreLibrary, testing::ValuesIn(store_kinds(has_library)), test_name);

TEST_P(StoreLibrary, ServesThreeShardsOfWhichEachHasAThirdOfTheKeys) {
  SystemRun run(users(kReadsAndWrites) + store(GetParam(), "shards = 3"));
  ASSERT_TRUE(run.is_healthy(1s));
  if (has<Property::linearizable>(kind_of(GetParam()))) {
    EXPECT_TRUE(run.is_linearizable());
  }
  const std::vector<std::string> nodes = run.nodes_of("db");
  for (std::size_t i = 0; i < nodes.size() / 3; ++i) run.apply("crash " + nodes[i]);
  run.run_for(1s);
  // Failures are counted a second late.
  const outcome::Requests total = run.measure(4s).all;
  EXPECT_NEAR(static_cast<double>(total.answered()), 200 * 4 * 2 / 3.0, 130);
  EXPECT_GT(total.failed, 100u);
}

TEST_P(StoreLibrary, StopsRetryingWhenNobodyWaitsAndRecoversFromAnOutage) {
  SystemRun run(users(kReadsAndWrites) + store(GetParam()));
  run.run_for(2s);
  run.apply("partition users | db");
  run.run_for(1s);
  run.apply("set users.active=off");
  run.run_for(1100ms);
  const std::uint64_t dropped = run.stats.all_dropped;
  run.run_for(1s);
  EXPECT_LE(run.stats.all_dropped - dropped, 5u);  // An idle session may look for a server.
  run.apply("heal");
  run.apply("set users.active=on");
  EXPECT_TRUE(run.is_healthy(1s));
}

TEST(StoreLibraries, CallsBeyondTheSessionLimitWaitForOne) {
  const auto served = [](const std::string& limit) {
    SystemRun run(users("rate = 0, sessions = 20") + store("raft") +
                  connection("users", "max_sessions = " + limit));
    run.run_for(2s);
    const outcome::Requests total = run.measure(500ms).all;
    EXPECT_EQ(total.failed, 0u);
    return static_cast<double>(total.answered());
  };
  EXPECT_GT(served("8"), 2.5 * served("2"));
}

TEST(StoreLibraries, AnOperationThatAStoreLacksIsRefusedByName) {
  EXPECT_NE(refusal(users("mix.cas = 0.5") + store("dynamo")).find("needs cas"), std::string::npos);
  EXPECT_NE(refusal(users("mix.deletes = 0.5") + store("table")).find("needs delete"),
            std::string::npos);
  const std::string why =
      refusal(users("rate = 1", "app") + group("app", "service", 1, R"(on.go = ["db.add"])") +
              store("dynamo"));
  EXPECT_NE(why.find("add"), std::string::npos) << why;
}

TEST(StoreLibraries, AKeyThatAStoreCannotHoldFailsWithTheReason) {
  SystemRun run(users("rate = 50", "app") +
                group("app", "service", 1, R"(on.go = ["db.put a/{key}"])") +
                store("coordination"));
  EXPECT_NE(run.measure(1s).all.reason.find("without `/`"), std::string::npos);
}

TEST(StoreLibraries, DynamosSiblingsReachTheCallerUntilAPutReplacesThem) {
  SystemRun run(users("active = false") + store("dynamo"));
  run.run_for(1s);
  run.apply("send users put x a");
  run.apply("send users put x b");
  run.run_for(100ms);
  const clients::KvOperation get{Function::get, "x", "", ""};
  const check::Operation both = perform_at_users(run, get);
  ASSERT_EQ(both.siblings.size(), 1u);
  EXPECT_EQ((std::set{both.result.value_or(""), both.siblings[0]}),
            (std::set<std::string>{"a", "b"}));
  run.apply("set users.to.db.merge=set");
  EXPECT_EQ(perform_at_users(run, get).result, "a b");
  run.apply("set users.to.db.merge=all");
  perform_at_users(run, {Function::put, "x", "c", ""});
  const check::Operation last = perform_at_users(run, get);
  EXPECT_EQ(last.result, "c");
  EXPECT_TRUE(last.siblings.empty());
}

TEST(StoreLibraries, AReplicasLagReachesTheCallerUnlessTheUserHasAToken) {
  const auto read_after_write = [](const std::string& settings) {
    SystemRun run(users("active = false") +
                  store("replica", R"(settings = { apply_cost = "200ms" })") +
                  connection("users", settings));
    run.run_for(1s);
    perform_at_users(run, {Function::put, "x", "new", ""});
    return perform_at_users(run, {Function::get, "x", "", ""}).result.value_or("old");
  };
  EXPECT_EQ(read_after_write(R"(read_from = "primary")"), "new");
  EXPECT_EQ(read_after_write(R"(read_from = "replicas")"), "old");
  EXPECT_EQ(read_after_write(R"(read_from = "replicas", session = "token")"), "new");
}

TEST(StoreLibraries, ATokenDoesNotCoverTheWritesOfOtherUsers) {
  SystemRun run(users("rate = 100, users = 5, keys.count = 2") +
                store("replica", R"(settings = { apply_cost = "20ms" })") +
                connection("users", R"(read_from = "replicas", session = "token")"));
  ASSERT_TRUE(run.is_healthy());
  EXPECT_FALSE(run.is_linearizable());
}

TEST(StoreLibraries, EachUserOfAnOpenLoopHasItsOwnSessionInTheHistory) {
  const auto read_your_writes = [](const std::string& session) {
    SystemRun run(users("rate = 200, users = 5, keys.count = 2, mix.reads = 0.5") +
                  store("replica", R"(settings = { apply_cost = "5ms" })") +
                  connection("users", "read_from = 'replicas', session = '" + session + "'"));
    EXPECT_TRUE(run.is_healthy());
    return check::check_promise(run.stats.history(), check::Promise::read_your_writes,
                                check::Model::kv)
        .answer;
  };
  EXPECT_EQ(read_your_writes("token"), check::Verdict::Answer::kept);
  EXPECT_EQ(read_your_writes("none"), check::Verdict::Answer::broken);
}

TEST(StoreLibraries, AnAbortedTransactionReachesTheCallerButAStatementIsRetried) {
  const auto health = [](const std::string& mix) {
    SystemRun run(users("rate = 200, keys.count = 2, mix.reads = 0, " + mix) +
                  store("database", "settings = { attempts = 1 }"));
    const outcome::Requests total = run.measure(2s).all;
    EXPECT_GT(run.metric("db", "database_aborts_total"), 0) << mix;
    EXPECT_TRUE(run.is_linearizable()) << mix;
    return total;
  };
  EXPECT_TRUE(health("mix.transactions = 1").reason.starts_with("`db` aborts"));
  EXPECT_EQ(health("mix.counters = 1").failed, 0u);
}

TEST(StoreLibraries, ATransactionMaySpanTheShardsOfAReplicatedDatabase) {
  EXPECT_TRUE(SystemRun(users("rate = 50, mix.reads = 0.5, mix.transactions = 1") +
                        store("replicated-database"))
                  .is_healthy());
}

// --- Locks.

struct AnyLock : testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(, AnyLock, testing::Values("coordination", "lease-elector"), test_name);

std::string lock_service(const std::string& kind) { return group("locks", kind, 3); }

std::string value_of(SystemRun& run, const std::string& key) {
  return perform_at_users(run, {Function::get, key, "", ""}).result.value_or("");
}

// Each request appends its token twice, and another holder's would come between them.
std::string critical_section(const std::string& kind, const std::string& load,
                             const std::string& lock = "one") {
  return group("load", "users", 1, "to = [\"app\"]\nsettings = { " + load + " }") +
         group("app", "service", 3,
               "on.go = 'locks.acquire " + lock +
                   "; db.append log {token},; work 5ms; db.append log {token},'") +
         lock_service(kind) + users("mix.reads = 1") + store("raft");
}

std::vector<std::uint64_t> logged_tokens(SystemRun& run) {
  run.apply("set users.active=off");
  std::string log = value_of(run, "log");
  std::ranges::replace(log, ',', ' ');
  std::vector<std::uint64_t> tokens;
  for (const std::string& word : core::split_words(log)) tokens.push_back(std::stoull(word));
  return tokens;
}

TEST_P(AnyLock, IsHeldByOneAtATimeWithIncreasingTokensWhicheverServerCrashes) {
  for (std::size_t server = 0; server < 3; ++server) {
    SystemRun run(critical_section(GetParam(), "rate = 0, sessions = 5"));
    ASSERT_TRUE(run.is_healthy(1s));
    run.apply("crash " + run.nodes_of("locks")[server]);
    EXPECT_TRUE(run.is_healthy(1s));
    const std::vector<std::uint64_t> tokens = logged_tokens(run);
    EXPECT_GT(tokens.size(), 300u);
    EXPECT_TRUE(std::ranges::is_sorted(tokens));
    EXPECT_LE(std::set(tokens.begin(), tokens.end()).size(), tokens.size() / 2 + 2);
  }
}

TEST_P(AnyLock, MayHaveAnyName) {
  for (const std::string name : {"eu-west-1/anna", "/", "..", "locks", "a>b%"}) {
    SystemRun run(critical_section(GetParam(), "rate = 0, sessions = 3", name));
    ASSERT_TRUE(run.is_healthy(1s)) << name;
    EXPECT_TRUE(std::ranges::is_sorted(logged_tokens(run))) << name;
  }
}

TEST_P(AnyLock, IsNotBlockedByCallersThatGaveUp) {
  SystemRun run(critical_section(GetParam(), "rate = 150"));
  EXPECT_GT(run.measure(4s).all.failed, 100u);
  run.apply("set load.rate=5");
  ASSERT_TRUE(run.is_healthy());
  const std::vector<std::uint64_t> tokens = logged_tokens(run);
  EXPECT_TRUE(std::ranges::is_sorted(tokens));
}

TEST(Locks, OfACrashedHolderAreFreedWhenItsSessionExpires) {
  SystemRun run(group("holder", "service", 1, R"(on.every-2s = ["locks.acquire one", "work 1s"])") +
                users("rate = 20", "app") +
                group("app", "service", 1, R"(on.go = ["locks.acquire one"])") +
                lock_service("coordination"));
  run.run_for(2500ms);
  run.apply("crash holder");
  EXPECT_EQ(run.measure(1400ms).all.answered(), 0u);
  run.run_for(1s);
  EXPECT_TRUE(run.serves());
}

TEST(Locks, ALeaseIsRenewedWhileItsHolderWorksAndExpiresAfterItsCrash) {
  SystemRun run(group("holder", "service", 1, R"(on.every-2s = ["locks.acquire one", "work 1h"])") +
                users("rate = 20", "app") +
                group("app", "service", 1, R"(on.go = ["locks.acquire one"])") +
                lock_service("lease-elector"));
  run.run_for(2500ms);
  EXPECT_EQ(run.measure(4s).all.answered(), 0u);
  run.apply("crash holder");
  EXPECT_EQ(run.measure(600ms).all.answered(), 0u);
  EXPECT_TRUE(run.is_healthy());
}

TEST(Locks, AreGrantedByTheOthersWhileARestartedServerWaitsOutItsLeases) {
  SystemRun run(users("rate = 20", "app") +
                group("app", "service", 1, R"(on.go = ["locks.acquire {id}"])") +
                group("locks", "lease-elector", 3, "settings = { lease = '10s' }"));
  run.run_for(12s);
  const std::vector<std::string> servers = run.nodes_of("locks");
  run.apply("delay " + servers[2] + " 10ms");  // So the restarted one is not the last to answer.
  run.apply("crash " + servers[0]);
  run.apply("restart " + servers[0]);
  EXPECT_TRUE(run.serves());
}

TEST(Locks, AClockThatJumpsLetsTwoHoldALeaseButNeverWithTheSameToken) {
  SystemRun run(
      group("jobs", "service", 2,
            R"(on.every-2s = ["locks.acquire one", "db.append log {token},", "work 900ms"])") +
      lock_service("lease-elector") + users("active = false") + store("raft"));
  run.run_for(2100ms);
  run.apply("skew locks 5s");
  run.run_for(150ms);
  const std::vector<std::uint64_t> tokens = logged_tokens(run);
  ASSERT_EQ(tokens.size(), 2u);
  EXPECT_LT(tokens[0], tokens[1]);
}

std::string nightly_job(const std::string& kind, const std::string& put) {
  return group("jobs", "service", 3,
               R"(on.every-4s = ["locks.acquire nightly", "db.create night:{tick} started",
                                 "db.add runs 1", "work 300ms", ")" +
                   put + "\"]") +
         lock_service(kind) + users("active = false") + store("raft");
}

TEST_P_IN_BOTH_WORLDS(AnyLock, RunsAJobOnceEachNight) {
  SystemRun run(nightly_job(kind, "db.put report {tick} fenced"));
  run.run_for(13s);
  EXPECT_EQ(value_of(run, "runs"), "3");
  EXPECT_TRUE(value_of(run, "report").ends_with(":3"));
}

// The holder of the first night pauses in its work, and goes on after the second night.
TEST_P_IN_BOTH_WORLDS(AnyLock, APausedHolderDoesHarmOnlyWithoutFencing) {
  const auto reports = [&](const std::string& put) {
    std::multiset<char> nights;
    for (std::size_t paused = 0; paused < 3; ++paused) {
      SystemRun run(nightly_job(kind, put));
      run.run_for(4200ms);
      run.apply("pause " + run.nodes_of("jobs")[paused]);
      run.run_for(5s);
      run.apply("resume " + run.nodes_of("jobs")[paused]);
      run.run_for(1500ms);
      nights.insert(("?" + value_of(run, "report")).back());
    }
    return nights;
  };
  EXPECT_EQ(reports("db.put report {tick} fenced"), (std::multiset{'2', '2', '2'}));
  EXPECT_EQ(reports("db.put report {tick}"), (std::multiset{'1', '2', '2'}));
}

}  // namespace
}  // namespace systems::any_store
