// Encryption at rest in whole systems.
#include "labs/engine/catalog/kinds.h"
#include "tests/labs/systems/system_run.h"

namespace systems::encryption_tests {
namespace {

std::string card_holders(const std::string& callee, const std::string& more = "") {
  return group(
      "users", "users", 1,
      "to = ['" + callee +
          "']\nsettings = { rate = 30, keys.count = 20, mix.reads = 0.5, secret_values = true" +
          more + " }");
}
const std::string kEncryptor = group("vault", "encryptor", 1, "to = ['db']");
const std::string kKeyService = "vault-key-service";

TEST(EncryptionAtRest, WithoutItAStolenDiskHasCardNumbers) {
  SystemRun run(card_holders("db") + group("db", "raft", 1));
  run.run_for(2s);
  run.apply("steal db disk");
  EXPECT_NE(run.stats.violation().find("card number"), std::string::npos);
}

TEST(EncryptionAtRest, AnyStoreServesThroughRotationsAndItsDisksHaveNoSecret) {
  for (const world::Kind* kind : catalog::kinds()) {
    if (kind->calls_interfaces() || !kind->descriptor.operations.contains(core::Function::get))
      continue;
    SCOPED_TRACE(kind->name);
    SystemRun run(card_holders("vault") + kEncryptor +
                  group("db", kind->name, kind->descriptor.nodes));
    run.run_for(3s);
    run.apply("send vault rotate");
    run.apply("send " + kKeyService + " rotate");
    EXPECT_TRUE(run.serves());
    EXPECT_EQ(run.metric(kKeyService, "encryption_master_keys"), 1);
    for (const char* command :
         {"steal db disk", "steal vault disk", "crash vault", "restart vault"})
      run.apply(command);
    run.run_for(100ms);
    EXPECT_TRUE(run.serves(1s));
    EXPECT_TRUE(!kind->descriptor.properties.contains(core::Property::linearizable) ||
                run.is_linearizable());
  }
}

TEST(EncryptionAtRest, OnlyARestartNeedsTheKeyServiceWhichKeepsOldKeysUntilThen) {
  SystemRun run(card_holders("vault") + kEncryptor + group("db", "raft", 1));
  run.run_for(2s);
  run.apply("partition vault | " + kKeyService);
  run.apply("send " + kKeyService + " rotate");
  EXPECT_TRUE(run.serves());
  run.apply("crash all");
  run.apply("restart all");
  EXPECT_EQ(run.measure(2s).all.answered(), 0u);
  run.apply("heal");
  EXPECT_TRUE(run.is_healthy());
  EXPECT_TRUE(run.is_linearizable());
}

TEST(EncryptionAtRest, RefusesWhatNeedsThePlainValue) {
  EXPECT_NE(
      refusal(card_holders("vault", ", mix.counters = 0.5") + kEncryptor + group("db", "raft", 1)),
      "");
}

}  // namespace
}  // namespace systems::encryption_tests
