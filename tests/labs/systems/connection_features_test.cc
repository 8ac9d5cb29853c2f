// Each feature of a connection, against each interface: it changes what happens, or it is refused.
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/fingerprint.h"
#include "tests/labs/systems/system_run.h"

namespace systems::connection_features {
namespace {

struct Feature {
  std::string setting;  // It is what the two runs differ in.
  std::string needs{};  // Both have these.
};

const Feature kFeatures[] = {
    {"timeout = '20ms'"},
    {"pass_deadline = false"},
    {"pass_token = false"},
    {"pass_token = true"},
    {"min_ttl = '1h'"},
    {"route = 'table'"},
    {"route = 'balance'"},
    {"hash_by = 'user'", "balance.policy = 'bounded_hash'"},
    {"shuffle_shard = 1"},
    {"health_checks = true"},
    {"health_checks = false"},
    {"health.interval = '70ms'", "health_checks = true, health.timeout = '50ms'"},
    {"outlier_detection = true"},
    {"outliers.consecutive_failures = 1", "outlier_detection = true"},
    {"balance.policy = 'random'"},
    {"pool.spare = 1"},
    {"connect.time = '3ms'"},
    {"retry.attempts = 3", "timeout = '100ms'"},
    {"budget.budget = 'share'",
     "timeout = '100ms', retry.attempts = 3, budget.min_retries = 0, budget.share = 1"},
    {"breakers = 'all'", "timeout = '100ms'"},
    {"breakers = 'each'", "timeout = '100ms', breaker.minimum_calls = 3"},
    {"breaker.open_for = '50ms'", "timeout = '100ms', breakers = 'all'"},
    {"use_bulkhead = true"},
    {"bulkhead.calls = 1", "use_bulkhead = true"},
    {"hedge.on = true"},
    {"read_from = 'any'"},
    {"scatter.deadline = '20ms'"},
    {"salt.keys = 'k1,k10'"},
    {"audit = 'on'"},
};

struct Callee {
  std::string name, groups;
  std::string handler{};  // Of the caller, unless it has the default ones.
  std::string mix{};
  std::vector<std::string> commands{};  // They prepare the callee.
};
void PrintTo(const Callee& callee, std::ostream* out) { *out << callee.name; }

const Callee kCallees[] = {
    {"store_with_library", group("callee", "raft", 3)},
    {"store_with_table",
     group("callee", "shard", 3),
     "",
     ", mix.scans = 0.1",
     {"send callee-placement copy 1 4,5"}},
    {"store_with_pool", group("callee", "cache", 3)},
    {"reading_endpoint", group("callee", "service", 3, "on.query = ['memory.get']")},
    {"writing_endpoint", group("callee", "service", 3, "on.save = ['memory.put']")},
    {"only_the_writing_endpoint",
     group("callee", "service", 3, "on = { query = [], save = ['memory.put'] }"),
     "on.go = ['callee.save']"},
    {"endpoint_behind_proxies",
     group("callee", "proxy", 3, "to = ['back']") + group("back", "service", 1, "on.query = []")},
    {"endpoint_with_library", group("callee", "actor-host", 3)},
    {"log", group("callee", "broker", 3)},
    {"queue", group("callee", "queue", 1)},
    {"lock", group("callee", "lease-elector", 3), "on.go = ['callee.acquire {id}']"},
    {"lock_in_a_store", group("callee", "coordination", 3), "on.go = ['callee.acquire {id}']"},
    {"membership", group("callee", "registry", 1, "to = ['back']\nsettings = { lease = '10s' }") +
                       group("back", "service", 3, "on.query = []")},
    {"telemetry", group("callee", "collector", 1)},
    {"identity", group("callee", "auth-server", 1)},
};

std::string system_with(const Callee& callee, const std::string& settings) {
  return group(
             "users", "users", 1,
             "to = ['app']\nsettings = { rate = 150, keys.count = 20, header.authorization = 'x'" +
                 callee.mix + " }") +
         group("app", "service", 1, callee.handler) + callee.groups +
         "[[connection]]\nfrom = 'app'\nto = 'callee'\nsettings = { " + settings + " }\n";
}

// Of messages and operations. Timers and metrics alone are no effect.
struct TrafficDigest : record::Listener {
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind != record::EventKind::send && event.kind != record::EventKind::invoke) return;
    value = core::fingerprint(value + event.peer + event.at.time_since_epoch().count(),
                              std::string(body.begin(), body.end()));
  }
  std::uint64_t value = 0;
};

// The callee is well, then slow, then silent, and then well again.
std::uint64_t digest_of(const std::string& system, const std::vector<std::string>& commands) {
  TrafficDigest digest;
  SystemRun run(system);
  const std::string servers = run.system.find("back") != nullptr ? "callee back" : "callee";
  run.world.add_listener(&digest);
  run.run_for(1s);
  for (const std::string& command : commands) run.apply(command);
  run.run_for(2s);
  run.apply("pause " + servers);
  run.run_for(1500ms);
  run.apply("resume " + servers);
  try {
    run.apply("send app read-back callee/k1");
  } catch (const world::RefusedByNode&) {}  // It needs an audit.
  run.run_for(500ms);
  return digest.value;
}

std::uint64_t digest_of(const Callee& callee, const std::string& settings) {
  return digest_of(system_with(callee, settings), callee.commands);
}

bool is_default(const Callee& callee, std::string assignment) {
  std::erase(assignment, '\'');
  const world::System system = parse(system_with(callee, ""));
  return std::ranges::any_of(system.find("app")->kind->settings,
                             [&](const core::SettingInfo& info) {
                               return info.name + " = " + info.initial == "to.callee." + assignment;
                             });
}

struct ConnectionFeatures : testing::TestWithParam<Callee> {};
INSTANTIATE_TEST_SUITE_P(, ConnectionFeatures, testing::ValuesIn(kCallees),
                         testing::PrintToStringParamName());

TEST_P(ConnectionFeatures, EachActsOrIsRefused) {
  const Callee& callee = GetParam();
  ASSERT_EQ(refusal(system_with(callee, "")), "");
  std::map<std::string, std::uint64_t> without;
  for (const auto& [setting, needs] : kFeatures) {
    const std::string settings = setting + (needs.empty() ? "" : ", " + needs);
    if (is_default(callee, setting) || !refusal(system_with(callee, settings)).empty()) continue;
    if (!without.contains(needs)) without[needs] = digest_of(callee, needs);
    EXPECT_NE(digest_of(callee, settings), without[needs]) << setting << " does nothing";
  }
}

TEST(ConnectionFeatureList, HasEveryFeatureInAFormThatSomeCalleeAccepts) {
  const auto feature_of = [](const std::string& text) {
    return text.substr(0, text.find_first_of(". "));
  };
  std::set<std::string> listed;
  for (const Feature& feature : kFeatures) {
    listed.insert(feature_of(feature.setting));
    const std::string settings =
        feature.setting + (feature.needs.empty() ? "" : ", " + feature.needs);
    EXPECT_TRUE(std::ranges::any_of(kCallees, [&](const Callee& callee) {
      return refusal(system_with(callee, settings)).empty();
    })) << refusal(system_with(kCallees[2], settings));
  }
  for (const core::SettingInfo& info : catalog::require_kind("service")->connection_settings)
    EXPECT_TRUE(info.flaw || listed.contains(feature_of(info.name))) << info.name;
}

// The settings of client libraries, each in a situation in which it matters.
struct LibraryUse {
  std::string name;
  std::vector<std::string> kinds;
  std::vector<Feature> features;
  std::string app{};                    // Further lines of the caller's group.
  std::string users = "rate = 150";     // Their settings.
  std::vector<std::string> commands{};  // After the first second.
};
void PrintTo(const LibraryUse& use, std::ostream* out) { *out << use.name; }

constexpr const char* kLocking = "on.go = ['callee.acquire {key}', 'work 20ms']";
constexpr const char* kTwoLocks =
    "on.go = ['callee.acquire a', 'work 5ms', 'callee.acquire b']\n"
    "on.back = ['callee.acquire b', 'work 5ms', 'callee.acquire a']";
constexpr const char* kOwnSubscriber =
    "on.go = ['callee.publish t']\non.'callee.t' = ['work 30ms']";

// The users are node 1, the callers 2 and 3, and the callee's nodes follow.
const LibraryUse kLibraryUses[] = {
    {.name = "any_store",
     .kinds = {"raft", "paxos", "pbft", "replica", "dynamo", "multi-leader", "coordination",
               "database", "spanner", "table"},
     .features = {{"attempt_timeout = '30ms'"}, {"max_sessions = 1"}, {"only_server = 5"}}},
    {.name = "transactions",
     .kinds = {"saga", "spanner"},
     .features = {{"attempt_timeout = '30ms'"},
                  {"max_sessions = 1"},
                  {"only_server = 5"},
                  {"range_cache = true"}},
     .app = "on.go = ['callee.txn add a1 1 add a2 1']"},
    {.name = "replicas",
     .kinds = {"replica"},
     .features = {{"read_from = 'replicas'"},
                  {"session = 'token'", "read_from = 'replicas'"},
                  {"pin = '0ms'", "read_from = 'replicas', session = 'sticky'"}}},
    {.name = "quorums",
     .kinds = {"dynamo"},
     .features = {{"n = 2"},
                  {"r = 1"},
                  {"w = 1"},
                  {"merge = 'newest'", "read_first = false"},
                  {"read_first = false"},
                  {"read_server = 5"}}},
    {.name = "leaders",
     .kinds = {"multi-leader"},
     .features = {{"session = 'all'"}, {"roam = true"}}},
    {.name = "ranges", .kinds = {"spanner", "database"}, .features = {{"range_cache = true"}}},
    {.name = "sessions",
     .kinds = {"coordination"},
     .features = {{"session_timeout = '500ms'"}, {"sync = false"}, {"watches = 1"}}},
    {.name = "locks",
     .kinds = {"coordination"},
     .features = {{"recipe = 'semaphore'"},
                  {"permits = 5", "recipe = 'semaphore'"},
                  {"watch_all = true"}},
     .app = kLocking},
    {.name = "long_locks",
     .kinds = {"coordination"},
     .features = {{"check_lease = true", "session_timeout = '300ms'"},
                  {"max_drift = 0.4", "session_timeout = '300ms', check_lease = true"}},
     .app = "on.go = ['callee.acquire {key}', 'work 900ms']",
     .users = "rate = 10, deadline = '5s'"},
    {.name = "deadlocks",
     .kinds = {"coordination"},
     .features = {{"detect_deadlocks = true"}},
     .app = kTwoLocks,
     .users = "rate = 50"},
    {.name = "leases",
     .kinds = {"lease-elector"},
     .features = {{"answer_timeout = '30ms'"}, {"max_drift = 0.4"}},
     .app = "on.go = ['callee.acquire {key}', 'work 900ms']",
     .users = "rate = 5, deadline = '5s'"},
    {.name = "any_topic",
     .kinds = {"broker", "queue", "topic-broker"},
     .features = {{"linger = '20ms'"}, {"concurrency = 1"}},
     .app = kOwnSubscriber},
    {.name = "log", .kinds = {"broker"}, .features = {{"acks = 'leader'"}}, .app = kOwnSubscriber},
    {.name = "jobs",
     .kinds = {"queue"},
     .features = {{"retry_pause = '10ms'"}, {"history = true"}},
     .app = "on.go = ['callee.publish t']\non.'callee.t' = ['memory.add n limit 10']"},
    {.name = "subscriptions",
     .kinds = {"topic-broker"},
     .features = {{"shared = false"}, {"durable = false"}, {"history = true"}},
     .app = kOwnSubscriber},
    {.name = "tokens",
     .kinds = {"auth-server"},
     .features = {{"audience = 'other'"},
                  {"leeway = '5m'"},
                  {"fetch_every = '100ms'"},
                  {"attempt_timeout = '30ms'"}},
     .app = "on.go = []",
     .commands = {"skew app -1m"}},
    {.name = "logs", .kinds = {"collector"}, .features = {{"log_buffer = 1"}}, .app = "on.go = []"},
};

std::string system_with(const LibraryUse& use, const std::string& kind,
                        const std::string& settings) {
  const core::Descriptor& callee = catalog::require_kind(kind)->descriptor;
  const bool signs_in = callee.provides.contains(core::Interface::identity);
  return group("users", "users", 1,
               std::string(signs_in ? "to = ['app', 'callee']" : "to = ['app']") +
                   "\nsettings = { keys.count = 5, " + use.users + " }") +
         group("app", "service", 2,
               use.app + "\nto = ['callee']\nsettings = { to.callee = { " + settings + " } }") +
         group("callee", kind, callee.nodes);
}

struct LibrarySettings : testing::TestWithParam<LibraryUse> {};
INSTANTIATE_TEST_SUITE_P(, LibrarySettings, testing::ValuesIn(kLibraryUses),
                         testing::PrintToStringParamName());

TEST_P(LibrarySettings, EachActsOrIsRefused) {
  const LibraryUse& use = GetParam();
  for (const auto& [setting, needs] : use.features) {
    const std::string settings = setting + (needs.empty() ? "" : ", " + needs);
    std::size_t accepted = 0;
    for (const std::string& kind : use.kinds) {
      const std::string why = refusal(system_with(use, kind, settings));
      if (why.find("would do nothing") != std::string::npos) continue;
      ASSERT_EQ(why, "") << kind;
      ++accepted;
      EXPECT_NE(digest_of(system_with(use, kind, settings), use.commands),
                digest_of(system_with(use, kind, needs), use.commands))
          << setting << " does nothing with " << kind;
    }
    EXPECT_GT(accepted, 0u) << setting;
  }
}

TEST(LibrarySettingList, HasEverySettingOfEveryLibrary) {
  for (const world::Kind* kind : catalog::kinds()) {
    if (kind->library == nullptr) continue;
    std::set<std::string> listed;
    for (const LibraryUse& use : kLibraryUses)
      if (std::ranges::count(use.kinds, kind->name) > 0)
        for (const Feature& feature : use.features)
          listed.insert(feature.setting.substr(0, feature.setting.find(' ')));
    for (const core::SettingInfo& info : kind->library->settings)
      EXPECT_TRUE(info.flaw || listed.contains(info.name)) << kind->name << ": " << info.name;
  }
}

TEST(LibrarySettingList, ANodeOutsideTheCalleeIsRefused) {
  const LibraryUse& use = kLibraryUses[0];
  for (const std::string& kind : use.kinds) {
    EXPECT_NE(refusal(system_with(use, kind, "only_server = 2")).find("node 2 is not in `callee`"),
              std::string::npos)
        << kind;
    SystemRun run(system_with(use, kind, ""));
    EXPECT_ANY_THROW(run.apply("set app to.callee.only_server=99")) << kind;
  }
  EXPECT_NE(refusal(system_with(use, "dynamo", "read_server = 1")), "");
}

TEST(LibrarySettingList, TheUnusedHalfOfATopicsLibraryIsRefused) {
  for (const char* kind : {"broker", "queue", "topic-broker"}) {
    const auto refusal_of = [&](const std::string& writer, const std::string& reader) {
      return refusal(group("users", "users", 1, "to = ['writer']") +
                     group("writer", "service", 1, "on.go = ['events.publish t']\n" + writer) +
                     group("reader", "service", 1, "on.'events.t' = []\n" + reader) +
                     group("events", kind, catalog::require_kind(kind)->descriptor.nodes));
    };
    const std::string linger = "settings = { to.events.linger = '5ms' }";
    const std::string concurrency = "settings = { to.events.concurrency = 1 }";
    EXPECT_EQ(refusal_of(linger, concurrency), "");
    EXPECT_NE(refusal_of(concurrency, "").find("does not subscribe"), std::string::npos) << kind;
    EXPECT_NE(refusal_of("", linger).find("does not publish"), std::string::npos) << kind;
  }
}

TEST(HedgedEndpoint, HidesAStall) {
  for (const std::size_t nodes : {1, 3}) {
    const auto failed_share = [&](const std::string& hedge) {
      SystemRun run(
          group("users", "users", 1,
                "to = ['index']\nsettings = { rate = 200, deadline = '50ms', to.index.hedge.on = " +
                    hedge + " }") +
          group("index", "service", nodes,
                "on.query = ['work 1ms']\nsettings = { workers = 20, time = '98%*5ms+2%*200ms' }"));
      run.run_for(2s);
      return run.measure(10s).all.failed_share();
    };
    EXPECT_GT(failed_share("false"), 0.01);
    EXPECT_LT(failed_share("true"), 0.003);
  }
}

TEST(HedgedEndpoint, IsRefusedIfAnythingBehindItWrites) {
  const auto is_refused = [](const std::string& back) {
    const Callee callee{"", group("callee", "service", 2, "on.query = ['back.query']") +
                                group("back", "service", 2, back)};
    return refusal(system_with(callee, "hedge.on = true")).find("`hedge.on` would do nothing") !=
           std::string::npos;
  };
  EXPECT_FALSE(is_refused("on.query = ['memory.get']"));
  EXPECT_TRUE(is_refused("on.query = ['memory.get', 'memory.add views']"));
  EXPECT_TRUE(is_refused("on.query = []\nsettings = { versions.2.on.query = 'memory.put' }"));
}

// Thousands of requests on open connections pass each one that waits for a new connection.
TEST(NewConnection, LosesNoRequestHoweverManyOvertakeIt) {
  SystemRun run(
      group("users", "users", 1,
            "to = [\"api\"]\nsettings = { rate = 12000, to.api.connect.time = \"200ms\" }") +
      group("api", "service", 1,
            "on.view = [\"work 100us\"]\nmachine.cores = 64\n"
            "settings = { workers = 64, time = \"0s\" }"));
  const outcome::Requests requests = run.measure(2s).all;
  EXPECT_GT(requests.served, 20'000u);
  EXPECT_EQ(requests.failed, 0u);
}

}  // namespace
}  // namespace systems::connection_features
