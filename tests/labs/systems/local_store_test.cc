// Every kind of store with every feature of the local store.
#include "labs/engine/catalog/kinds.h"
#include "labs/text/strings.h"
#include "tests/labs/systems/system_run.h"

namespace systems::local_store {
namespace {

using core::Function;
using Commands = std::initializer_list<std::string>;
using Words = std::multiset<std::string>;

// Chosen by what they offer to callers, so that none can be left out by lacking a local store.
std::vector<std::string> store_kinds() {
  std::vector<std::string> names;
  for (const world::Kind* kind : catalog::kinds_and_forms())
    if (kind->descriptor.operations.contains(Function::get) && !kind->calls_interfaces())
      names.push_back(kind->name);
  return names;
}

// A change feed puts a bar between siblings.
Words words_of(const std::string& text) {
  std::istringstream stream(strings::replace_all(text, core::kBetweenSiblings, " "));
  return {std::istream_iterator<std::string>(stream), {}};
}

std::string users(const std::string& name, const std::string& callee,
                  const std::string& settings = "active = false") {
  return group(name, "users", 1, "to = ['" + callee + "']\nsettings = { " + settings + " }");
}

// A service with these handlers, and `callers` to call it by hand.
std::string app(const std::string& handlers) {
  return users("callers", "app") + group("app", "service", 1, handlers);
}

class StoreRun : public SystemRun {
 public:
  explicit StoreRun(const std::string& text, std::uint64_t seed = 1) : SystemRun(text, seed) {
    run_for(2s);
  }
  ~StoreRun() { EXPECT_EQ(stats.violation(), ""); }

  void play(Commands commands, core::Duration pause = 300ms) {
    for (const std::string& command : commands) {
      apply(command);
      run_for(pause);
    }
  }
  // What the request returns, with its siblings; "none" if that is nothing.
  std::string ask(const std::string& sender, const std::string& request) {
    const std::size_t index = stats.history().operations().size();
    stats.begin_step();
    play({"send " + sender + " " + request});
    if (request.starts_with("call "))  // The history has only the operations of stores.
      return stats.last_value_read().empty() ? "none" : stats.last_value_read();
    const check::Operation& operation = stats.history().operations().at(index);
    if (operation.outcome == core::Outcome::unknown) return "no answer";
    std::string result = operation.result.value_or("");
    for (const std::string& sibling : operation.siblings) result += " " + sibling;
    return result.empty() ? "none" : result;
  }
  std::string get(const std::string& key) { return ask("users", "get " + key); }

  // Each of the store's nodes fails in some way, one after another.
  void hurt_store() {
    const std::vector<std::string> nodes = nodes_of("db");
    play({"crash " + nodes.front(), "restart " + nodes.front(),
          "partition " + nodes.back() + (nodes.size() == 1 ? " | users" : " | rest"), "heal",
          "loss all 5%", "loss all off"},
         1200ms);
  }
  void restart_store() {
    play({"crash db", "restart db"});
    run_for(5s);
  }
};

class EveryStore : public testing::TestWithParam<std::string> {
 protected:
  const core::Descriptor& descriptor() const {
    return catalog::require_kind(GetParam())->descriptor;
  }
  bool can(Function function) const { return descriptor().operations.contains(function); }
  bool is_linearizable() const {
    return descriptor().properties.contains(core::Property::linearizable);
  }
  std::string store(const std::string& more = "") const {
    return group("db", GetParam(), descriptor().nodes, more);
  }
  // All the store's operations, on the keys k0 to k7.
  std::string busy_users(const std::string& more = "") const {
    std::string settings =
        "rate = 0, sessions = 4, think = '20ms', keys.count = 8, mix.reads = 0.2";
    for (const auto& [function, share] : {std::pair{Function::del, "deletes"},
                                          {Function::append, "appends"},
                                          {Function::cas, "cas"},
                                          {Function::txn, "transactions"}})
      // A transaction must stay within one range.
      if (can(function) && (function != Function::txn || !descriptor().has_routing_table))
        settings += std::string(", mix.") + share + " = 0.15";
    return users("users", "db", settings + more);
  }
};
INSTANTIATE_TEST_SUITE_P(, EveryStore, testing::ValuesIn(store_kinds()), [](const auto& test) {
  std::string name = test.param;
  std::ranges::replace(name, '-', '_');
  return name;
});

TEST(EveryStoreKind, HasALocalStore) {
  EXPECT_GE(store_kinds().size(), 13u);
  for (const std::string& kind : store_kinds())
    EXPECT_TRUE(catalog::require_kind(kind)->has_local_store) << kind;
}

// --- Engines.

TEST_P(EveryStore, KeepsItsPromisesOnEachEngineThroughFaults) {
  for (const std::string engine : {"btree", "lsm"}) {
    SCOPED_TRACE(engine);
    StoreRun run(busy_users() +
                 store("settings.storage = { engine = '" + engine + "', log_size = 256 }"));
    run.hurt_store();
    EXPECT_TRUE(run.is_healthy(1s));
    EXPECT_GT(run.metric("db", "storage_checkpoints_total"), 0);
    EXPECT_TRUE(!is_linearizable() || run.is_linearizable());
  }
}

TEST_P(EveryStore, WaitsForTheDiskWhileItCompacts) {
  const auto slowest = [&](const std::string& engine) {
    StoreRun run(users("users", "db", "rate = 100, mix.reads = 0, keys.count = 1000") +
                 store("machine.page_read = '10ms'\nsettings.storage = { engine = '" + engine +
                       "', log_size = 512 }"));
    run.stats.begin_step();
    run.run_for(4s);
    EXPECT_EQ(run.metric("db", "storage_compactions_total") > 0, engine == "lsm");
    return run.stats.percentile("user_latency_ms", 0.999);
  };
  EXPECT_GT(slowest("lsm"), slowest("map") + 5);
}

TEST_P(EveryStore, KeepsItsDataThroughRestartsAndChangesOfEngine) {
  StoreRun run(users("users", "db") + store());
  run.play({"send users put first 1"});
  for (const std::string engine : {"lsm", "btree", "map"}) {
    run.play({"set db.storage.engine=" + engine, "send users put " + engine + " 2"}, 1s);
    run.restart_store();
    EXPECT_EQ(run.get("first"), "1") << engine;
    EXPECT_EQ(run.get(engine), "2");
  }
}

// --- Scans.

TEST_P(EveryStore, ScansInOrderUnlessItPlacesKeysByTheirHash) {
  for (const std::string shards : {"", "shards = 2"}) {
    if (!shards.empty() && catalog::require_kind(GetParam())->library == nullptr) continue;
    const std::string system =
        users("users", "db") +
        app("on.prefix = 'db.scan {key}'\non.range = 'db.scan {key} {value}'") +
        store("preload = 1000\n" + shards);
    if (GetParam() == "dynamo" || GetParam() == "chord") {
      EXPECT_NE(refusal(system).find("by their hash"), std::string::npos) << refusal(system);
      continue;
    }
    StoreRun run(system);
    run.play({"send users put x3 1", "send users put x1 1", "send users put y 1",
              "send users put x2 1", "send users put k998x 1", "send users put l1 1",
              "send users put l2 1"});
    run.ask("callers", "call prefix x");  // A caller may have to fetch a routing table first.
    EXPECT_EQ(run.ask("callers", "call prefix x"), "x1 x2 x3") << shards;
    EXPECT_EQ(run.ask("callers", "call range k998 l2"), "k998 k998x k999 l1") << shards;
    EXPECT_EQ(run.ask("callers", "call prefix z"), "none");
    if (!can(Function::del)) continue;
    run.play({"send users delete l1", "send users delete k999"});
    EXPECT_EQ(run.ask("callers", "call range k998 l3"), "k998 k998x l2") << shards;
  }
}

TEST(Scan, AsksEachOfSeveralDatabases) {
  StoreRun run(app("on.all = 'db.scan k'") + group("db", "database", 2, "preload = 4"));
  EXPECT_EQ(run.ask("callers", "call all"), "k0 k1 k2 k3");
}

// --- Initial data.

TEST_P(EveryStore, StartsWithAnyNumberOfKeysThatHaveTheGivenValue) {
  StoreRun run(users("users", "db") + store("preload = 1_000_000_000\npreload_value = '7'\n"
                                            "machine.disk = '100TB'"));
  EXPECT_EQ(run.get("k999999999"), "7");
  EXPECT_EQ(run.get("k007"), "7") << "as users spell it";
  EXPECT_EQ(run.get("k1000000000"), "none");
  const std::tuple<Function, const char*, const char*> updates[] = {
      {Function::put, "put k0 new", "new"},     {Function::del, "delete k1", "none"},
      {Function::add, "add k2 3", "10"},        {Function::cas, "cas k3 7 8", "8"},
      {Function::create, "create k4 new", "7"}, {Function::txn, "txn get k5 put k5 9", "9"}};
  for (const auto& [function, request, expected] : updates) {
    if (!can(function)) continue;
    run.get(strings::split<std::string>(request, ' ')[function == Function::txn ? 2 : 1]);
    run.ask("users", request);
  }
  run.run_for(1s);
  run.restart_store();
  for (std::size_t i = 0; i < std::size(updates); ++i) {
    const auto& [function, request, expected] = updates[i];
    EXPECT_EQ(run.get("k" + std::to_string(i)), can(function) ? expected : "7") << request;
  }
}

TEST_P(EveryStore, KeepsItsPromisesOnInitialDataThroughFaults) {
  StoreRun run(busy_users() + store("preload = 6"));
  run.hurt_store();
  EXPECT_TRUE(run.is_healthy(1s));
  EXPECT_TRUE(!is_linearizable() || run.is_linearizable());
}

// --- The change feed.

std::string mirror(const std::string& topic = "db.changes", const std::string& write = "put") {
  return app("on.'" + topic + "' = 'memory." + write + " {key} {value}'\n" +
             "on.peek = 'memory.get {key}'");
}

void expect_that_mirror_catches_up(StoreRun& run) {
  run.apply("set users.active=off");
  run.run_for(8s);
  for (int i = 0; i < 8; ++i) {
    const std::string key = "k" + std::to_string(i);
    const std::string stored = run.get(key);
    EXPECT_EQ(words_of(run.ask("callers", "call peek " + key)), words_of(stored)) << key;
  }
  EXPECT_GT(run.metric("app", "service_messages_total"), 100);
}

TEST_P(EveryStore, PublishesEachChangeOnceAndInOrder) {
  StoreRun run(users("users", "db") + store() + mirror("db.changes", "append"));
  for (const std::string value : {"a", "b", "c"})
    run.play({"send users put x " + value, "send users get x"});
  run.play({"send users put y 1"}, 1s);
  EXPECT_EQ(run.ask("callers", "call peek x"), "abc");
  EXPECT_EQ(run.ask("callers", "call peek y"), "1");
}

TEST_P(EveryStore, FeedsAMirrorThatEndsEqualDespiteFaultsOfTheStoreAndTheRelay) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    SCOPED_TRACE(seed);
    const bool is_sharded = seed == 3 && catalog::require_kind(GetParam())->library != nullptr;
    StoreRun run(busy_users() + store(is_sharded ? "shards = 2" : "") + mirror(), seed);
    run.play({"crash db-relay-1"});
    run.hurt_store();
    run.play({"restart db-relay-1", "crash db-changes", "restart db-changes"}, 1s);
    expect_that_mirror_catches_up(run);
  }
}

TEST_P(EveryStore, PublishesItsChangesToEachKindOfBroker) {
  for (const world::Kind* broker : catalog::kinds_and_forms()) {
    if (!broker->descriptor.provides.contains(core::Interface::topic)) continue;
    SCOPED_TRACE(broker->name);
    StoreRun run(users("users", "db") + store("to = ['events']") +
                 group("events", broker->name, broker->descriptor.nodes) + mirror("events.db"));
    run.play({"send users put x 1"}, 1s);
    EXPECT_EQ(run.ask("callers", "call peek x"), "1");
  }
}

TEST(ChangeFeed, IsNotHeldUpByAValueThatIsTooLargeForAMessage) {
  StoreRun run(users("users", "db") + group("db", "replica", 1) + mirror());
  run.play({"send users put video x<200000000B>"}, 5s);
  EXPECT_EQ(run.ask("callers", "call peek video").substr(0, 13), "too-large:200");
  EXPECT_EQ(run.metric("db-relay", "relay_unpublished"), 0);
}

TEST(ChangeFeed, TakesARelayThatIsGivenByItsName) {
  StoreRun run(users("users", "db") + group("db", "raft", 1) + mirror() +
               group("db-relay", "change-relay", 3));
  run.play({"crash db-relay-1 db-relay-2", "send users put x 1"}, 3s);
  EXPECT_EQ(run.ask("callers", "call peek x"), "1");
}

// --- Backups.

const std::string kBackup = group("backup", "backup", 1, "to = ['db']");

TEST_P(EveryStore, IsRestoredByItsBackupWhoeverHasWrittenToIt) {
  StoreRun run(users("users", "db") + app("on.set = 'db.put {key} {value}'") + kBackup +
               store("preload = 10\npreload_value = 'old'"));
  run.play({"send users put deleted 1", "send backup snapshot", "send callers call set changed 2",
            "send backup mark good", "send users get changed", "send users put changed 3",
            "send users get k1", "send users put k1 new"});
  if (can(Function::del))
    run.play({"send users get deleted", "send users delete deleted", "send users put added 4"});
  run.play({"send backup restore good"}, 1s);
  EXPECT_EQ(run.get("deleted"), "1");
  EXPECT_EQ(run.get("changed"), "2");
  EXPECT_EQ(run.get("k1"), "old");
  EXPECT_EQ(run.get("added"), "none");
}

TEST_P(EveryStore, ServesWhileItsBackupIsDownWhichThenMissesNothing) {
  StoreRun run(busy_users() + kBackup + store());
  run.apply("crash backup");
  EXPECT_TRUE(run.serves(2s));
  run.play({"set users.active=off", "restart backup", "send backup mark good"}, 2s);
  std::vector<Words> before;
  for (int i = 0; i < 8; ++i) before.push_back(words_of(run.get("k" + std::to_string(i))));
  run.play({"set users.active=on", "set users.active=off", "send backup restore good"}, 2s);
  for (int i = 0; i < 8; ++i)
    EXPECT_EQ(words_of(run.get("k" + std::to_string(i))), before[i]) << "k" << i;
  EXPECT_TRUE(!is_linearizable() || run.is_linearizable());
}

// --- Encryption at rest.

TEST_P(EveryStore, LeavesASecretOnAStolenDiskOnlyIfItIsNotEncrypted) {
  const std::string card_holders = busy_users(", secret_values = true");
  SystemRun plain(card_holders + store());
  plain.run_for(3s);
  plain.apply("steal db disk");
  EXPECT_NE(plain.stats.violation().find("card number"), std::string::npos);

  StoreRun run(card_holders + kBackup +
               store("settings.storage = { encrypt = true, engine = 'lsm' }"));
  run.apply("send " + run.nodes_of("db").front() + " rotate");
  run.apply("send db-keys rotate");
  EXPECT_TRUE(run.serves());
  EXPECT_EQ(run.metric("db-keys", "encryption_master_keys"), 1);
  run.hurt_store();
  run.play({"steal db disk", "steal backup disk"});
  EXPECT_TRUE(run.is_healthy(1s));
  EXPECT_TRUE(!is_linearizable() || run.is_linearizable());
}

// --- The outbox.

TEST_P(EveryStore, CommitsAnOutboxMessageWithAnyUpdateUnlessItHasNoTransactions) {
  const std::pair<Function, std::string> updates[] = {
      {Function::put, "put {key} 1"},       {Function::add, "add {key} 1"},
      {Function::append, "append {key} a"}, {Function::create, "create {key} 1"},
      {Function::del, "delete {key}"},      {Function::txn, "txn get {key} put {key} 2"}};
  for (const auto& [function, update] : updates) {
    if (!can(function)) continue;
    SCOPED_TRACE(update);
    const std::string system =
        app("on.change = 'db." + update + "; events.publish changed {key} via outbox'") +
        store("preload = 1\npreload_value = '1'") + group("events", "broker", 3) +
        group("mail", "service", 1, "on.'events.changed' = 'work 1ms'");
    if (GetParam() == "dynamo" || GetParam() == "chord") {
      EXPECT_NE(refusal(system).find("no transactions"), std::string::npos) << refusal(system);
      continue;
    }
    StoreRun run(system);
    // One of each pair changes nothing, if the update has a condition.
    run.play({"crash events", "send callers call change k0", "send callers call change new",
              "crash app"},
             1s);
    run.restart_store();
    run.play({"restart events"}, 6s);
    const bool has_condition = function == Function::create || function == Function::del;
    EXPECT_EQ(run.metric("mail", "service_messages_total"), has_condition ? 1 : 2);
  }
}

TEST(OutboxMessage, CannotUseTheResultOfItsUpdate) {
  const auto publishing = [](const std::string& rest) {
    return app("on.change = 'db.add n 1; events.publish changed " + rest + "'") +
           group("db", "raft", 1) + group("events", "queue", 1) +
           group("mail", "service", 1, "on.'events.changed' = 'work 1ms'");
  };
  EXPECT_EQ(refusal(publishing("{key} {value} via outbox")), "");
  EXPECT_NE(refusal(publishing("{key} {result} via outbox")).find("result"), std::string::npos);
}

}  // namespace
}  // namespace systems::local_store
