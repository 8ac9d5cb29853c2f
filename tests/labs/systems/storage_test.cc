// Storage engines and backup servers in whole systems. local_store_test.cc has every kind of store.
#include "tests/labs/systems/system_run.h"

namespace systems::storage_tests {
namespace {

std::string idle_users(const std::string& callee) {
  return group("users", "users", 1, "to = [\"" + callee + "\"]\nsettings = { active = false }");
}
std::string backed_up(const std::string& store) {
  return idle_users("db") + group("backup", "backup", 1, R"(to = ["db"])") + group("db", store, 1);
}

void play(SystemRun& run, std::initializer_list<std::string> commands) {
  for (const std::string& command : commands) {
    run.run_for(1s);
    run.apply(command);
  }
}

std::string value_of(SystemRun& run, const std::string& key) {
  play(run, {"send users get " + key});
  run.run_for(1s);
  return run.stats.history().operations().back().result.value_or("none");
}

TEST(StoreWithAnEngine, KeepsItsDataThroughCrashesAndChangesOfEngine) {
  for (const std::string store : {"replica", "dynamo"}) {
    SystemRun run(idle_users("db") + group("db", store, 3));
    play(run, {"send users put first 1"});
    for (const std::string engine : {"lsm", "btree", "map"}) {
      play(run, {"set db.storage.engine=" + engine, "send users put last " + engine, "crash db",
                 "restart db"});
      run.run_for(3s);
      EXPECT_EQ(value_of(run, "first"), "1") << store << " on " << engine;
      EXPECT_EQ(value_of(run, "last"), engine) << store;
    }
    EXPECT_EQ(run.stats.violation(), "");
  }
}

TEST_IN_BOTH_WORLDS(StoreWithAnEngine, AnswersOnlyAfterItsDiskRead) {
  for (const std::string store : {"replica", "dynamo"}) {
    SystemRun run(idle_users("db") + group("db", store, 3, "machine.page_read = '30ms'"));
    play(run, {"send users put a 1", "set db.storage.engine=lsm"});
    run.stats.begin_step();
    EXPECT_EQ(value_of(run, "a"), "1");
    EXPECT_GT(run.stats.percentile("user_latency_ms", 0.5), 30) << store;
  }
}

TEST(Backup, UndoesATransactionOnRowsThatAreOlderThanItsArchive) {
  SystemRun run(backed_up("database"));
  play(run, {"send users txn add a1 -30 add a2 30", "send backup mark after",
             "send backup restore 500ms"});
  EXPECT_EQ(value_of(run, "a1"), "100");
  play(run, {"send backup restore after a2"});
  EXPECT_EQ(value_of(run, "a1"), "100");
  EXPECT_EQ(value_of(run, "a2"), "130");
}

TEST(Backup, RefillsAnEmptyStoreThoughItCrashesMeanwhile) {
  SystemRun run(backed_up("database"));
  play(run, {"send users put x 1", "crash db", "send backup restore -1s", "crash backup",
             "restart db wipe", "restart backup"});
  EXPECT_EQ(value_of(run, "x"), "1");
}

TEST(Backup, RestoresAMomentAtWhichItWasDown) {
  SystemRun run(backed_up("raft"));
  play(run, {"send users put x 1", "crash backup", "send users put x 2", "send users put x 3",
             "restart backup", "send backup restore 3500ms"});
  EXPECT_EQ(value_of(run, "x"), "2");
}

TEST(Backup, ThatIsBehindRestoresTheChangesThatArriveLater) {
  SystemRun run(backed_up("raft"));
  play(run, {"send users put a 1", "partition backup | db", "send users put a 2",
             "send backup mark good", "send users put a 3", "send users put b 3",
             "send backup restore good", "heal"});
  run.run_for(3s);
  EXPECT_EQ(value_of(run, "a"), "2");
  EXPECT_EQ(value_of(run, "b"), "none");
}

TEST(Backup, RestoresToItsMarkWhateverTheClockOfTheStoreSays) {
  for (const std::string skew : {"-5s", "5s"}) {
    SystemRun run(backed_up("raft"));
    play(run, {"skew db " + skew, "send users put a good", "send backup mark good",
               "send users put a bad", "send backup restore good"});
    EXPECT_EQ(value_of(run, "a"), "good") << skew;
    EXPECT_EQ(run.metric("backup", "backup_restores_total"), 1);
  }
}

TEST(Backup, RestoresLargeValuesOneAtATime) {
  SystemRun run(backed_up("database"));
  for (int i = 0; i < 16; ++i)
    play(run, {"send users put v" + std::to_string(i) + " x<50000000B>"});
  play(run, {"send backup mark good", "send backup restore good"});
  run.run_for(15s);
  EXPECT_EQ(run.metric("backup", "backup_restores_total"), 1);
}

TEST(Backup, RefillsRangesThatTheirCallersThenFindAgain) {
  SystemRun run(idle_users("db") + group("backup", "backup", 1, "to = ['db']") +
                group("db", "ranges", 3));
  play(run, {"mark ready", "send users put a 1", "send backup mark good", "crash db",
             "restart db wipe", "send backup restore good"});
  run.run_for(15s);
  value_of(run, "a");  // It may still go by the old table.
  EXPECT_EQ(value_of(run, "a"), "1");
}

TEST(Backup, IsCompleteAgainAfterItHasLostItsDisk) {
  SystemRun run(backed_up("raft"));
  play(run, {"send users put x 1", "send users put y 1", "send users get y", "crash backup",
             "restart backup wipe", "send backup mark good", "send users put x 2",
             "send users delete y", "send backup restore good"});
  EXPECT_EQ(value_of(run, "x"), "1");
  EXPECT_EQ(value_of(run, "y"), "1");
}

TEST(Backup, SeesTheWritesOfAStoreThatHasLostItsDisksAndCountsFromOneAgain) {
  SystemRun run(backed_up("raft"));
  play(run, {"send users put x 1", "send users put x 2", "crash db", "restart db wipe",
             "crash users", "restart users", "send users put x 3", "send backup mark good",
             "send users put x 4", "send backup restore good"});
  EXPECT_EQ(value_of(run, "x"), "3");
}

TEST(Backup, SaysWhichKeysStayInAStoreThatCannotDelete) {
  SystemRun run(backed_up("table"));
  play(run, {"send users put x 1", "send backup restore 500ms"});
  run.run_for(1s);
  EXPECT_TRUE(run.stats.log_contains("keeps 1 newer key"));
  EXPECT_EQ(run.metric("backup", "backup_restores_total"), 1);
}

TEST(Backup, RefusesToStandBeforeItsStore) {
  const std::string why =
      refusal(backed_up("raft") + group("jobs", "users", 1, R"(to = ["backup"])"));
  EXPECT_NE(why.find("to that store instead"), why.npos) << why;
}

TEST(Backup, SaysWhatToDoIfItCannotRestore) {
  SystemRun run(backed_up("raft"));
  const auto refuses_with = [&](const std::string& command, const std::string& advice) {
    try {
      run.apply("send backup " + command);
    } catch (const world::BadCommand&) {}
    return run.stats.log_contains(advice);
  };
  play(run, {"send users put x 1", "send backup corrupt 1"});
  EXPECT_TRUE(refuses_with("restore 1s", "damaged. Take a new one"));
  play(run, {"send backup snapshot"});
  EXPECT_TRUE(refuses_with("restore 1s", "damaged. Restore to 3s or later"));
  EXPECT_TRUE(refuses_with("restore yesterday", "Give the name of a mark"));
  EXPECT_TRUE(refuses_with("corrupt 9", "Choose one from 1 to 2"));
  EXPECT_EQ(value_of(run, "x"), "1");
}

}  // namespace
}  // namespace systems::storage_tests
