// Encryption at rest in whole systems. systems/local_store_test.cc encrypts every kind of store.
#include "tests/labs/systems/system_run.h"

namespace systems::encryption_tests {
namespace {

const std::string kCardHolders = group("users", "users", 1,
                                       "to = ['db']\nsettings = { rate = 30, keys.count = 20, "
                                       "mix.reads = 0.5, secret_values = true }");
const std::string kEncrypted = "settings.storage.encrypt = true";

bool leaks_cards(SystemRun& run, const std::string& victim) {
  run.run_for(2s);
  run.apply("steal " + victim + " disk");
  return run.stats.violation().find("card number") != std::string::npos;
}

TEST(EncryptionAtRest, WithoutItAStolenDiskHasCardNumbers) {
  SystemRun run(kCardHolders + group("db", "raft", 1));
  EXPECT_TRUE(leaks_cards(run, "db"));
}

TEST(EncryptionAtRest, OnlyARestartNeedsTheKeyServiceWhichKeepsOldKeysUntilThen) {
  SystemRun run(kCardHolders + group("db", "raft", 1, kEncrypted));
  run.run_for(2s);
  run.apply("partition db | db-keys");
  run.apply("send db-keys rotate");
  EXPECT_TRUE(run.serves());
  run.apply("crash all");
  run.apply("restart all");
  EXPECT_EQ(run.measure(2s).all.answered(), 0u);
  run.apply("heal");
  EXPECT_TRUE(run.is_healthy());
  EXPECT_TRUE(run.is_linearizable());
}

TEST(EncryptionAtRest, CoversTheBackupsOfAStoreUnlessTheySayOtherwise) {
  const std::string store = kCardHolders + group("db", "raft", 1, kEncrypted);
  SystemRun by_default(store + group("copy", "backup", 1, "to = ['db']"));
  EXPECT_FALSE(leaks_cards(by_default, "copy"));
  EXPECT_GT(by_default.metric("copy", "backup_keys"), 5);
  SystemRun plain(store +
                  group("copy", "backup", 1, "to = ['db']\nsettings.storage.encrypt = false"));
  EXPECT_TRUE(leaks_cards(plain, "copy"));
}

TEST(EncryptionAtRest, SwitchedOnLaterItRewritesTheDiskButNeedsAKeyService) {
  SystemRun run(kCardHolders + group("db", "raft", 1, "to = ['keys']") +
                group("keys", "key-service", 1));
  run.run_for(2s);
  run.apply("set db.storage.encrypt=on");
  EXPECT_FALSE(leaks_cards(run, "db"));
  run.apply("set db.storage.encrypt=off");
  EXPECT_TRUE(leaks_cards(run, "db"));
  SystemRun alone(kCardHolders + group("db", "raft", 1));
  EXPECT_THROW(alone.apply("set db.storage.encrypt=on"), world::BadCommand);
}

}  // namespace
}  // namespace systems::encryption_tests
