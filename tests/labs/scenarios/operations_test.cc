// The common key-value client drives every kind of store, with every operation that the store has.
#include <set>

#include "tests/labs/scenarios/scenario.h"

namespace {

// In all of these systems, the client is C1.
struct DrivenStore {
  const char* name;
  std::initializer_list<std::string> groups;
  std::set<std::string> lacks{};
};

const std::string kOneShard = "placement placement 1 >servers order=key active=off";
const std::set<std::string> kNeedsOneCopy{"append", "cas", "create", "add", "insert", "txn"};

const DrivenStore kDrivenStores[] = {
    {"raft", {"servers raft 3", "clients users 1 >servers active=off deadline=5s"}},
    {"paxos", {"servers paxos 3", "clients users 1 >servers active=off deadline=5s"}},
    {"pbft", {"servers pbft 4", "clients users 1 >servers active=off deadline=5s"}},
    {"single leader", {"servers replica 3", "clients users 1 >servers active=off deadline=5s"}},
    {"leaderless",
     {"servers dynamo 3",
      "clients users 1 >servers active=off deadline=2s to.servers.attempt_timeout=500ms "
      "to.servers.read_first=false"},
     kNeedsOneCopy},
    {"coordination", {"servers coordination 3", "clients users 1 >servers active=off deadline=5s"}},
    {"coordination on Paxos",
     {"servers coordination 3 agreement=paxos", "clients users 1 >servers active=off deadline=5s"}},
    {"service", {"servers service 1", "clients users 1 >servers active=off"}},
    {"users of a service", {"servers service 1", "clients users 1 >servers active=off own.on=on"}},
    {"proxy", {"servers service 1", "front proxy 1 >servers", "clients users 1 >front active=off"}},
    {"registry",
     {"servers service 1", "front registry 1 >servers", "clients users 1 >front active=off"}},
    {"shards", {"servers shard 2", kOneShard, "clients users 1 >servers active=off"}},
    {"ranges", {"servers ranges 3 ranges=1", "clients users 1 >servers active=off"}},
    {"cache alone", {"front cache 1 ttl=1h lock=off", "clients users 1 >front active=off"}},
    {"read-through",
     {"servers service 1", "front cache 1 >servers mode=read_through ttl=1h",
      "clients users 1 >front active=off"}},
    {"write-through",
     {"servers service 1", "front cache 1 >servers mode=write_through ttl=1h",
      "clients users 1 >front active=off"}},
    {"write-through to Raft",
     {"servers ranges 3 ranges=1", "front cache 1 >servers mode=write_through ttl=1h",
      "clients users 1 >front active=off"}},
    {"write-back",
     {"servers service 1", "front cache 1 >servers mode=write_back ttl=1h",
      "clients users 1 >front active=off"},
     {"txn"}},
    {"cache-aside",
     {"servers service 1", "memory cache 1 ttl=1h", "front service 1 >memory >servers",
      "clients users 1 >front active=off"}},
    {"cache-aside with updates",
     {"servers ranges 3 ranges=1", "memory cache 1 ttl=1h",
      "front service 1 >memory >servers on_write=update", "clients users 1 >front active=off"}},
};

// The result of the operation; `failed` also if the client does not accept it.
std::string result_of(Scenario& system, const std::string& operation) {
  try {
    system.run("send C1 " + operation + "; wait 200ms");
  } catch (const world::BadCommand&) {
    return "failed";
  }
  const check::Operation& last = system.facts.history().operations().back();
  return last.outcome == core::Outcome::ok ? last.result.value_or("")
                                           : std::string(core::name_of(last.outcome));
}

using Dialogue = std::vector<std::pair<std::string, std::string>>;

// By the function that it shows. Reads come first, so that a cache has an old value to get rid of.
const std::pair<std::string, Dialogue> kDialogues[] = {
    {"put", {{"get p", ""}, {"put p 1", ""}, {"get p", "1"}, {"put p 2", ""}, {"get p", "2"}}},
    {"delete", {{"delete p", ""}, {"get p", ""}}},
    {"append", {{"append l a", ""}, {"get l", "a"}, {"append l b", ""}, {"get l", "ab"}}},
    {"create", {{"create k 1", ""}, {"create k 2", "failed"}, {"get k", "1"}}},
    {"cas",
     {{"cas k 1 2", ""},
      {"get k", "2"},
      {"cas k 1 3", "failed"},
      {"get k", "2"},
      {"cas none 1 2", "failed"}}},
    {"add",
     {{"add c 5", "5"}, {"get c", "5"}, {"add c -2", "3"}, {"get c", "3"}, {"add l 1", "failed"}}},
    {"insert",
     {{"insert s y", ""},
      {"get s", "y"},
      {"insert s x", ""},
      {"insert s y", ""},
      {"get s", "x y"}}},
    {"txn",
     {{"txn get k put c 7 put l z", R"([[:read "k" "2"] [:write "c" "7"] [:write "l" "z"]])"},
      {"get c", "7"},
      {"get l", "z"},
      {"txn expect c 6 put l no", "failed"},
      {"txn get l get none", R"([[:read "l" "z"] [:read "none" nil]])"}}},
};

TEST(EveryStore, AnswersEveryOperationThatItHasAndRefusesTheOthers) {
  for (const DrivenStore& store : kDrivenStores) {
    SCOPED_TRACE(store.name);
    Scenario system(store.groups);
    system.run("wait 2s");
    for (const auto& [function, dialogue] : kDialogues) {
      if (store.lacks.contains(function))
        EXPECT_EQ(result_of(system, dialogue.front().first), "failed") << function;
      else
        for (const auto& [operation, result] : dialogue)
          EXPECT_EQ(result_of(system, operation), result) << operation;
    }
    EXPECT_TRUE(system.shows("linearizable; no violation"));
  }
}

TEST(EveryStore, ThatRunsTransactionsHasTheOperationsAsSteps) {
  for (const std::string store : {"database 1", "spanner 3"}) {
    SCOPED_TRACE(store);
    Scenario system({"servers " + store, "clients users 1 >servers active=off deadline=5s"});
    system.run("wait 3s");
    for (const char* steps :
         {"put k 1 add c 5 append s x", "expect k 1 put k 2 add c -2 append s y"})
      EXPECT_NE(result_of(system, std::string("txn ") + steps), "failed");
    EXPECT_EQ(result_of(system, "txn expect k 1 put k 3"), "failed");
    const std::string found = result_of(system, "txn get k get c list s");
    for (const char* part : {R"(:is "2")", R"(:is "3")", R"(["x" "y"])"})
      EXPECT_NE(found.find(part), found.npos) << found;
    EXPECT_TRUE(system.shows("strict-serializable; no violation"));
  }
}

// How many operations of this function succeeded.
std::ptrdiff_t succeeded(const Scenario& system, core::Function function) {
  const auto& all = system.facts.history().operations();
  return std::count_if(all.begin(), all.end(), [&](const auto& o) {
    return o.function == function && o.outcome == core::Outcome::ok;
  });
}

void expect_linearizable_under(Scenario system, const std::string& faults,
                               const std::vector<core::Function>& functions) {
  system.run("wait 1500ms; duplicate all 10%; loss all 5%; jitter all 5ms; wait 1s;" + faults +
             "; wait 1s; loss all off; wait 1s");
  for (const core::Function function : functions)
    EXPECT_GT(succeeded(system, function), 3) << core::name_of(function);
  EXPECT_TRUE(system.shows("linearizable; no violation"));
}

const std::vector<core::Function> kRichFunctions{core::Function::cas, core::Function::add,
                                                 core::Function::insert, core::Function::txn};
const std::string kRetryingUsers =
    "users users 2 >front rate=0 sessions=2 think=10ms keys.count=2 mix.reads=0.3 mix.cas=0.6 "
    "mix.counters=0.2 mix.sets=0.2 "
    "mix.transactions=0.2 deadline=3s to.front.timeout=60ms to.front.retry.attempts=30 "
    "to.front.retry.base=5ms "
    "to.front.retry.cap=50ms ";

TEST(RichOperations, StayLinearizableOnAServiceAndThroughCaches) {
  expect_linearizable_under(Scenario({"front service 1 time=1ms", kRetryingUsers}),
                            "pause front; wait 200ms; resume front", kRichFunctions);
  for (const std::string mode : {"read_through", "write_through", "write_back"}) {
    SCOPED_TRACE(mode);
    const std::string cache =
        "front cache 1 >store ttl=1h to.store.timeout=20ms to.store.retry.attempts=30 "
        "to.store.retry.cap=10ms to.store.retry.base=1ms mode=" +
        mode;
    const std::string users = kRetryingUsers + (mode == "write_back" ? "mix.transactions=0" : "");
    expect_linearizable_under(
        Scenario({"store service 1 time=1ms", cache, users}), "send F1 clear",
        mode == "write_back" ? std::vector<core::Function>{core::Function::cas, core::Function::add,
                                                           core::Function::insert}
                             : kRichFunctions);
  }
}

TEST(RichOperations, StayLinearizableWhileShardsMoveAndSplit) {
  const std::string placement = "placement placement 1 >front order=key active=off";
  const std::string faults =
      "send P1 move 1 F2; wait 500ms; disk F2 torn; wait 200ms; restart F2; wait 500ms; send P1 "
      "split 1 at k1";
  expect_linearizable_under(Scenario({"front shard 2 time=1ms", placement, kRetryingUsers}), faults,
                            kRichFunctions);
}

TEST(RichOperations, StayLinearizableOnRaftRangesAndOnACoordinationService) {
  expect_linearizable_under(Scenario({"front ranges 3 ranges=1 time=1ms", kRetryingUsers}),
                            "crash leader; wait 1s; restart all", kRichFunctions);
  expect_linearizable_under(
      Scenario({"front coordination 3",
                kRetryingUsers +
                    "to.front.timeout=3s to.front.retry.attempts=1 to.front.attempt_timeout=50ms"}),
      "crash leader; wait 1s; restart all", kRichFunctions);
}

TEST(RichOperations, TheCheckerCatchesACounterThatARetryIncrementsTwice) {
  Scenario system({"front service 1 time=1ms idempotent=off",
                   kRetryingUsers + "mix.counters=1 mix.transactions=0"});
  EXPECT_TRUE(system.run("loss all 10%; wait 1s").shows("not linearizable"));
}

TEST(PathTransactions, ThatSpanShardsOrRangesFailAndWriteNothing) {
  const std::string client = "clients users 1 >servers active=off";
  const auto expect_refusal = [](Scenario system) {
    system.run("wait 2s");
    EXPECT_EQ(result_of(system, "txn put a 1 put b 1 put k0 1 put k5 1 put k9 1 put z 1"),
              "failed");
    EXPECT_TRUE(system.shows("gained(user_errors_total) == 1"));
    for (const std::string key : {"a", "b", "k0", "k5", "k9", "z"})
      EXPECT_EQ(result_of(system, "get " + key), "");
    EXPECT_TRUE(system.shows("linearizable"));
  };
  expect_refusal(
      Scenario({"servers shard 2", "placement placement 1 >servers order=hash shards=16", client}));
  expect_refusal(Scenario({"servers ranges 3", client}));
}

TEST(PathTransactions, OnAShardSurviveATornWriteWholeOrNotAtAll) {
  Scenario system(
      {"servers shard 1", kOneShard, "clients users 1 >servers active=off deadline=100ms"});
  EXPECT_EQ(result_of(system.run("wait 1s; disk S1 torn"), "txn put a 1 put b 1"), "unknown");
  system.run("restart S1; wait 1s");
  const std::string a = result_of(system, "get a");
  EXPECT_EQ(result_of(system, "get b"), a);
}

TEST(PathTransactions, ReachAShardsReadReplicas) {
  Scenario system({"servers shard 2", kOneShard + " replicas=1",
                   "clients users 1 >servers active=off to.servers.read_from=any"});
  result_of(system.run("wait 3s"), "txn put a 1 put b 2");
  for (int i = 0; i < 2; ++i) EXPECT_EQ(result_of(system, "get a"), "1");
  for (int i = 0; i < 2; ++i) EXPECT_EQ(result_of(system, "get b"), "2");
  EXPECT_EQ(system.value("sum(replica_reads_total)"), 2);
  EXPECT_TRUE(system.shows("no violation"));
}

TEST(CompareAndSwap, ThatIsRejectedHasFailedButSaysNothingAboutTheValue) {
  Scenario system({"servers service 1", "clients users 1 >servers active=off"});
  system.run("send C1 put k 1; wait 200ms; set servers errors=1");
  EXPECT_EQ(result_of(system, "cas k 1 2"), "failed");
  EXPECT_EQ(result_of(system, "create other 2"), "failed");
  EXPECT_TRUE(system.shows("linearizable"));
}

// Otherwise an application that reads and then swaps would fail until the cached value expires.
TEST(CompareAndSwap, ThatFailsDropsTheStaleValueFromCaches) {
  const std::string store = "store service 1", writer = "writers users 1 >store active=off",
                    client = "clients users 1 >front active=off";
  const auto expect_dropped = [](Scenario system) {
    system.run(
        "send W1 put k 1; wait 200ms; send C1 get k; wait 200ms; send W1 put k 2; wait 200ms");
    EXPECT_EQ(result_of(system, "get k"), "1");
    EXPECT_EQ(result_of(system, "cas k 1 3"), "failed");
    EXPECT_EQ(result_of(system, "get k"), "2");
  };
  expect_dropped(
      Scenario({store, writer, "front cache 1 >store mode=read_through ttl=1h", client}));
  expect_dropped(
      Scenario({store, writer, "memory cache 1 ttl=1h", "front service 1 >memory >store", client}));
  expect_dropped(
      Scenario({store, writer, "front proxy 1 >store", client + " own.on=on own.ttl=1h"}));
}

}  // namespace
