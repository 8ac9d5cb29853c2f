// Callers that have no time for a second attempt must still find their way around a dead node.
#include "labs/engine/catalog/kinds.h"
#include "tests/labs/systems/system_run.h"

namespace systems::deadlines {
namespace {

std::vector<std::string> replicated_kinds() {
  std::vector<std::string> names;
  for (const world::Kind* kind : catalog::kinds_and_forms())
    if (kind->descriptor.properties.contains(core::Property::available) &&
        !kind->descriptor.operations.empty())
      names.push_back(kind->name);
  return names;
}

std::string system_with(const std::string& kind, core::Duration deadline,
                        const std::string& connection) {
  const core::Descriptor& descriptor = catalog::require_kind(kind)->descriptor;
  const bool needs_service = descriptor.operations.contains(core::Function::acquire) &&
                             !descriptor.operations.contains(core::Function::get);
  const std::string users =
      "settings = { rate = 20, keys.count = 1000, keys.skew = 0, mix.reads = 0.5, deadline = '" +
      core::text(deadline) + "' }";
  // A transfer must not fail for lack of money.
  const bool has_accounts = catalog::require_kind(kind)->check_setting("balance", "100000").empty();
  return group("users", "users", 1, users + (needs_service ? "\nto = ['app']" : "")) +
         (needs_service ? group("app", "service", 1, "settings = { time = '1ms' }") : "") +
         group("db", kind, std::max<std::size_t>(descriptor.nodes, 3),
               has_accounts ? "settings = { balance = 100000 }" : "") +
         "[[connection]]\nfrom = '" + (needs_service ? "app" : "users") +
         "'\nto = 'db'\nsettings = { " + connection + " }\n";
}

// Tries the shortest deadline that is twice what healthy requests need, and one of a whole attempt.
void expect_recovery(const std::string& kind, const std::string& connection = "") {
  core::Duration needed = 3ms;
  for (;; needed *= 2) {
    ASSERT_LT(needed, 1s) << "it serves nobody, even without a fault";
    if (SystemRun(system_with(kind, needed, connection)).is_healthy()) break;
  }
  for (const core::Duration deadline : {2 * needed, std::max<core::Duration>(4 * needed, 200ms)}) {
    const world::System system = parse(system_with(kind, deadline, connection));
    for (std::size_t victim = 0; victim < system.find("db")->count; ++victim) {
      SystemRun run(system);
      run.run_for(3s);
      run.apply("crash " + run.nodes_of("db")[victim]);
      run.run_for(15s);
      EXPECT_TRUE(run.serves()) << "without " << run.nodes_of("db")[victim] << ", at "
                                << core::text(deadline) << " " << connection;
    }
  }
}

struct ShortDeadline : testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(, ShortDeadline, testing::ValuesIn(replicated_kinds()),
                         [](const auto& kind) {
                           std::string name = kind.param;
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

TEST_P(ShortDeadline, CallersRecoverFromTheLossOfAnyNode) { expect_recovery(GetParam()); }

TEST(ShortDeadlines, CallersThatMayAskAnyNodeAvoidADeadOne) {
  expect_recovery("replica", "read_from = 'replicas'");
  expect_recovery("replica", "read_from = 'any', session = 'sticky'");
  expect_recovery("dynamo", "read_first = false");
  expect_recovery("multi-leader", "roam = true");
}

TEST(ShortDeadlines, ANodeThatIsBackIsUsedAgain) {
  SystemRun run(system_with("replica", 50ms, "read_from = 'replicas'"));
  const std::string replica = run.nodes_of("db").back();
  run.apply("crash " + replica);
  run.run_for(3s);
  run.apply("restart " + replica);
  ASSERT_TRUE(run.is_healthy());
  run.apply("crash " + replica);
  EXPECT_GT(run.measure(2s).all.failed, 0u);
}

}  // namespace
}  // namespace systems::deadlines
