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
  EXPECT_GT(run.measure(5s).total().served, 20u);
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
      group("front", "cell-router", 1, to_app) + app, group("front", "backup", 1, to_app) + app,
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

}  // namespace
}  // namespace systems::sessions
