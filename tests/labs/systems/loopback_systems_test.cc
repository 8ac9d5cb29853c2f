// Every template, and every kind of topic, over real sockets.
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/templates.h"
#include "tests/labs/systems/system_run.h"

namespace systems::loopback {
namespace {

// A shared machine can stall for longer than a timeout, so one healthy second is enough.
testing::AssertionResult becomes_healthy(world::System system) {
  const OnLoopback sockets;
  SystemRun run(std::move(system));
  run.run_for(2s);
  for (int second = 0; second < 10; ++second)
    if (run.serves(1s)) return testing::AssertionSuccess();
  return run.serves(1s);
}

std::string test_name(const testing::TestParamInfo<std::string>& parameter) {
  std::string name = parameter.param;
  std::ranges::replace(name, '-', '_');
  return name;
}

// Those with users: the others have no requests to count.
std::vector<std::string> template_names() {
  std::vector<std::string> names;
  for (const catalog::Template& item : catalog::templates())
    if (item.system.find("kind = \"users\"") != item.system.npos) names.emplace_back(item.name);
  return names;
}

class LoopbackTemplate : public testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(, LoopbackTemplate, testing::ValuesIn(template_names()), test_name);

TEST_P(LoopbackTemplate, IsHealthy) {
  EXPECT_TRUE(becomes_healthy(catalog::load_lab(GetParam()).system));
}

class LoopbackTopic : public testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(, LoopbackTopic, testing::Values("broker", "queue", "topic-broker"),
                         test_name);

TEST_P(LoopbackTopic, CarriesWritesFromOneServiceToAnother) {
  const std::size_t nodes = catalog::require_kind(GetParam())->descriptor.nodes;
  EXPECT_TRUE(becomes_healthy(
      parse(group("users", "users", 1, R"(to = ["front"])") +
            group("front", "service", 2, R"(on.order = ["events.publish placed"])") +
            group("events", GetParam(), nodes) +
            group("back", "service", 2, R"(on."events.placed" = ["db.put order:{id}"])") +
            group("db", "raft", 3))));
}

}  // namespace
}  // namespace systems::loopback
