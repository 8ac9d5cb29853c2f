// What a mesh gives services that have not changed, and what it costs.
#include "labs/analysis/review/review.h"
#include "labs/engine/catalog/templates.h"
#include "tests/labs/systems/system_run.h"

namespace systems::sidecar_tests {
namespace {

std::string services(const std::string& callee = "back") {
  const std::string steady = "\nsettings = { time = \"1ms\" }";
  return group("users", "users", 1,
               "to = [\"front\"]\nsettings = { rate = 50, secret_values = true }") +
         group("front", "service", 1, "to = [\"" + callee + "\"]" + steady) +
         group("back", "service", 4, steady);
}

std::string sidecars(const std::string& settings = R"(time = "500us")") {
  return group("left", "sidecar", 1, "to = [\"front\"]\nsettings = { " + settings + " }") +
         group("right", "sidecar", 1, "to = [\"back\"]\nsettings = { time = \"500us\" }");
}

TEST(Sidecar, CostsItsWorkOnEachPassAndNoTimeOnTheWire) {
  SystemRun plain("machine = 'ideal'\n" + services()),
      mesh("machine = 'ideal'\n" + services() + sidecars());
  EXPECT_TRUE(plain.is_healthy());
  EXPECT_TRUE(mesh.is_healthy());
  EXPECT_EQ(mesh.nodes_of("right").size(), 4u);
  EXPECT_NEAR(mesh.stats.percentile("user_latency_ms", 0.5) -
                  plain.stats.percentile("user_latency_ms", 0.5),
              3 * 0.5, 0.01);
}

TEST_IN_BOTH_WORLDS(Sidecar, RetriesAndEncryptsByDefault) {
  SystemRun mesh(services() + sidecars());
  mesh.apply("set B1 errors=1");
  mesh.apply("attack right listen");
  EXPECT_TRUE(mesh.is_healthy());
  EXPECT_GT(mesh.metric("left", "upstream_retries_total"), 0);
  EXPECT_GT(mesh.metric("left", "attacker_captures_total"), 100);
}

TEST(Sidecar, FindsTheHealthyNodesByItselfOrFromARegistry) {
  for (const std::string& system :
       {services(),
        services("directory") + group("directory", "registry", 1, R"(to = ["back"])")}) {
    SystemRun mesh(system + sidecars());
    EXPECT_TRUE(mesh.is_healthy(1s));
    mesh.apply("crash B1 R2");
    mesh.run_for(15s);
    EXPECT_TRUE(mesh.serves());
  }
}

TEST(Sidecar, FitsBesideEveryServiceOfEveryTemplate) {
  for (const auto& example : catalog::templates()) {
    std::string text(example.system);
    for (const world::Group& box : parse(text).groups)
      if (box.kind->name == "service")
        text += "\n" + group(box.name + "-sidecar", "sidecar", 1, "to = [\"" + box.name + "\"]");
    SystemRun plain{std::string(example.system)}, mesh(text);
    plain.run_for(2s);
    mesh.run_for(2s);
    EXPECT_LE(mesh.measure(1s).all.failed_share(), plain.measure(1s).all.failed_share() + 0.02)
        << text;
    EXPECT_EQ(mesh.stats.violation(), "");
  }
}

TEST(Sidecar, CanBeTheBottleneck) {
  const world::System system = parse(services() + sidecars(R"(workers = 1, time = "5ms")"));
  const review::LoadTest test = review::run_load_test({.name = "",
                                                       .title = "",
                                                       .text = "",
                                                       .system = system,
                                                       .requirements = {.load = 50, .peak = 50},
                                                       .assumptions = {}});
  EXPECT_EQ(system.find(test.saturates)->kind->name, "sidecar");
  EXPECT_NEAR(test.knee, 100, 15);
}

TEST(Sidecar, LosesNoRequestInARollingRelease) {
  SystemRun mesh(services() + sidecars());
  mesh.run_for(2s);
  mesh.apply("set back.versions.2.time=20ms");
  mesh.apply("set back.version=2");
  EXPECT_TRUE(mesh.serves(30s));
  mesh.stats.begin_step();
  mesh.run_for(1s);
  EXPECT_GT(mesh.stats.percentile("user_latency_ms", 0.01), 20);
}

TEST(Sidecar, AWorldHasOneForEachNodeOfItsServiceWhateverTheirCountSays) {
  world::System system = parse(services() + sidecars());
  const std::size_t nodes = world::SimulatedWorld(system, 1).nodes().size();
  --std::ranges::find(system.groups, "left", &world::Group::name)->count;
  world::SimulatedWorld shrunk(system, 1);
  shrunk.run_for(100ms);
  EXPECT_EQ(shrunk.nodes().size(), nodes);
}

TEST(Sidecar, KeepsTheSettingsOfItsConnectionsInAFile) {
  const world::System system = parse(services() + sidecars("to.back.retry.attempts = 5"));
  EXPECT_EQ(parse(guide::format_system_toml(system)).find("left")->settings,
            (world::SettingValues{{"to.back.retry.attempts", "5"}}));
}

TEST(Sidecar, SaysWhereItsLineMustLead) {
  for (const std::string to : {"[]", R"(["users"])", R"(["front", "back"])"})
    EXPECT_NE(
        refusal(services() + group("side", "sidecar", 1, "to = " + to)).find("exactly one line"),
        std::string::npos)
        << to;
}

}  // namespace
}  // namespace systems::sidecar_tests
