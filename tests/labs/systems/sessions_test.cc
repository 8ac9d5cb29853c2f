// What a user or a request has seen of a store must reach the store again, by whichever nodes.
#include "tests/labs/systems/system_run.h"

namespace systems::sessions {
namespace {

// One user writes a key and reads it back, again and again, while the copies lag by 50 ms.
bool reads_own_writes(const std::string& path, const std::string& kind,
                      const std::string& settings) {
  SystemRun run(group("users", "users", 1,
                      "to = ['front']\nsettings = { active = false, rate = 0, sessions = 1, "
                      "mix.reads = 0, read_back = true, keys.count = 3 }") +
                path + group("db", kind, 3) +
                "[[connection]]\nfrom = 'app'\nto = 'db'\nsettings = { " + settings + " }\n");
  run.apply("delay db -> db 50ms");
  run.run_for(2s);
  run.apply("set users.active=on");
  EXPECT_GT(run.measure(5s).all.answered(), 20u);
  return run.is_linearizable();
}

TEST(SessionGuarantees, HoldForTheLocalReadsOfACoordinationService) {
  EXPECT_TRUE(
      reads_own_writes(group("front", "proxy", 1, "to = ['app']") + group("app", "service", 6),
                       "coordination", "sync = false"));
}

TEST(SessionGuarantees, HoldThroughAnyNodesBetweenAUserAndAStore) {
  const std::string app = group("app", "service", 3);
  const std::string to_app = "to = ['app']";
  const std::string paths[] = {
      group("front", "proxy", 2, to_app) + app,
      group("front", "service", 2, to_app) + group("app", "proxy", 3),
      group("front", "cell-router", 1, to_app) + app,
      group("front", "proxy", 1, to_app) + app + group("mesh", "sidecar", 3, to_app),
      // Named endpoints, of which those that write are in a service that asks for no guarantee.
      group("front", "service", 2, "on.read = ['app.load']\non.write = ['writer.save']") +
          group("app", "service", 3, "on.load = ['db.get']") +
          group("writer", "service", 2, "on.save = ['db.put']")};
  const std::string stores[][3] = {{"replica", "read_from = 'replicas'", "token"},
                                   {"replica", "read_from = 'replicas'", "sticky"},
                                   {"multi-leader", "roam = true", "all"}};
  for (const std::string& path : paths)
    for (const auto& [kind, reads, session] : stores) {
      SCOPED_TRACE(path + kind + " " + session);
      EXPECT_FALSE(reads_own_writes(path, kind, reads));
      EXPECT_TRUE(reads_own_writes(path, kind, reads + ", session = '" + session + "'"));
    }
}

std::string last_result(SystemRun& run, const std::string& request) {
  run.stats.begin_step();
  run.apply("send users " + request);
  run.run_for(500ms);
  return run.stats.last_value_read();
}

std::string cart_system(const std::string& services, const std::string& store) {
  return group("users", "users", 1, "to = ['app']\nsettings = { active = false }") + services +
         store;
}

TEST(Siblings, AReadModifyWriteLosesNoAcknowledgedItem) {
  const std::string services[] = {
      group("app", "service", 2,
            "on.add = ['db.get', 'db.put {key} {result}+{value}']\non.view = ['db.get']"),
      group("app", "service", 2,
            "on.add = ['db.get merge union +', 'work 5ms', 'db.put {key} "
            "{result}+{value}']\non.view = ['db.get']"),
      group("app", "service", 2,
            "on.add = ['data.load', 'data.save {key} {result}+{value}']\non.view = ['data.load']") +
          group("data", "service", 3, "on.load = ['db.get merge union +']\non.save = ['db.put']")};
  const std::string stores[] = {
      group("db", "dynamo", 5), group("db", "dynamo", 3, "shards = 2"),
      group("db", "multi-leader", 3, "settings = { merge = 'siblings' }"),
      group("db", "multi-leader", 3, "settings = { merge = 'union', ship = 'operations' }")};
  constexpr int kItems = 20;
  for (const std::string& service : services)
    for (const std::string& store : stores)
      for (std::uint64_t seed = 1; seed <= 3; ++seed) {
        SystemRun run(cart_system(service, store), seed);
        run.run_for(1s);
        for (int item = 0; item < kItems; ++item) {
          run.apply("send users call add cart (" + std::to_string(item) + ")");
          run.run_for(1ms * seed);
        }
        run.run_for(1s);
        ASSERT_EQ(run.metric("users", "user_answers_total"), kItems);
        const std::string cart = last_result(run, "call view cart");
        for (int item = 0; item < kItems; ++item)
          ASSERT_NE(cart.find("(" + std::to_string(item) + ")"), cart.npos)
              << item << " is not in " << cart << "\n"
              << service << store;
        EXPECT_EQ(run.stats.violation(), "");
      }
}

TEST(Siblings, AHandlerSaysHowToMergeThem) {
  for (const auto& [rule, expected] : {std::pair{"union", "9 10 -3 4"},
                                       {"union ,", "9,10,-3,4"},
                                       {"newest", "4"},
                                       {"max", "10"},
                                       {"min", "-3"}}) {
    const std::string handlers =
        "on.set = ['db.get', 'work 300ms', 'db.put']\non.view = ['db.get merge " +
        std::string(rule) + "']";
    SystemRun run(cart_system(group("app", "service", 4, handlers), group("db", "dynamo", 3)));
    for (const char* value : {"9", "10", "-3", "4"}) {
      run.run_for(50ms);
      run.apply(std::string("send users call set k ") + value);
    }
    run.run_for(1s);
    EXPECT_EQ(last_result(run, "call view k"), expected);
    last_result(run, "call set k resolved");
    EXPECT_EQ(last_result(run, "call view k"), "resolved");
  }
}

TEST(Siblings, ARequestReplacesItsOwnEarlierWrite) {
  for (const std::string& store :
       {group("db", "dynamo", 3),
        group("db", "multi-leader", 3, "settings = { merge = 'siblings' }")}) {
    SystemRun run(cart_system(
        group("app", "service", 1,
              "on.go = ['db.get', 'db.put {key} pending', 'db.put {key} done', 'db.get']"),
        store));
    run.run_for(1s);
    EXPECT_EQ(last_result(run, "call go k"), "done") << store;
  }
}

TEST(Siblings, AValueFromACacheReplacesNothingAndTheListHasEachItemOnce) {
  const std::string handlers =
      "on.add = ['db.get via hot', 'work 20ms', 'db.put {key} {result}+{value} via hot']\non.view "
      "= ['db.get via hot']";
  SystemRun run(cart_system(group("app", "service", 2, handlers) + group("hot", "cache", 1),
                            group("db", "dynamo", 3)));
  run.run_for(1s);
  for (const char* request : {"call add k a", "call view k"}) last_result(run, request);
  run.apply("send users call add k b");
  run.run_for(15ms);
  for (const char* request : {"call add k c", "call add k d"}) last_result(run, request);
  std::string cart = last_result(run, "call view k");
  std::ranges::sort(cart);
  EXPECT_EQ(cart, "+++abcd");
}

TEST(Siblings, ThatAreComparedWithANumberMergeToTheGreatest) {
  const std::string handlers =
      "on.set = ['db.get', 'work 100ms', 'db.put']\non.view = ['db.get', 'memory.add hits above "
      "15']";
  SystemRun run(cart_system(group("app", "service", 2, handlers), group("db", "dynamo", 3)));
  run.apply("send users call set k 20");
  run.run_for(50ms);
  last_result(run, "call set k 10");
  EXPECT_EQ(last_result(run, "call view k"), "1");
}

}  // namespace
}  // namespace systems::sessions
