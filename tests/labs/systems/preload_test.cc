// Any store can start with keys.
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/wiring.h"
#include "tests/labs/systems/system_run.h"

namespace systems {
namespace {

std::string preloaded_store(const world::Kind& kind, const std::string& users_settings) {
  return group("users", "users", 1, "to = [\"db\"]\nsettings = { " + users_settings + " }") +
         group("db", kind.name, kind.descriptor.nodes, "preload = 1000000");
}

TEST(Preload, EveryStoreHasItsKeysUntilTheyAreOverwritten) {
  for (const world::Kind* kind : catalog::kinds_and_forms()) {
    if (!kind->has_local_store) continue;
    SCOPED_TRACE(kind->name);
    SystemRun run(preloaded_store(*kind, "active = false"));
    run.run_for(2s);
    const auto result_of = [&](const std::string& operation) {
      run.stats.begin_step();
      run.apply("send users " + operation);
      run.run_for(300ms);
      return run.stats.last_value_read();
    };
    EXPECT_EQ(result_of("get k999999"), "preloaded");
    EXPECT_EQ(result_of("get k1000000"), "");
    result_of("put k999999 new");
    EXPECT_EQ(result_of("get k999999"), "new");
    EXPECT_TRUE(run.is_linearizable());
  }
}

TEST(Preload, OperationsThatItsServersCannotDoAreRefused) {
  const std::string why =
      refusal(preloaded_store(*catalog::find_kind("raft"), "mix.deletes = 0.1"));
  EXPECT_NE(why.find("its mix needs delete"), why.npos) << why;
}

}  // namespace
}  // namespace systems
