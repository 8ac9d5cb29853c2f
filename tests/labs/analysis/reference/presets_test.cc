// The presets are labs, so tests/labs/course proves their failures. This tests the rest.
#include <gtest/gtest.h>

#include <algorithm>

#include "labs/analysis/review/review.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"

namespace {

using namespace std::chrono_literals;

TEST(Presets, EachIsADesignWhoseRequirementsStayOffItsPage) {
  std::size_t count = 0;
  for (const catalog::LabFile& file : catalog::lab_files()) {
    const guide::Lab lab = guide::read_outline(std::string(file.name), file.text).lab;
    if (lab.family != "systems") continue;
    ++count;
    EXPECT_TRUE(lab.summary.starts_with("Modeled on")) << lab.name;
    EXPECT_GT(review::read_design(lab.name, file.text).requirements.load, 0) << lab.name;
    EXPECT_EQ(lab.prose.find("load ="), std::string::npos) << lab.name;
  }
  EXPECT_EQ(count, 13u);
}

TEST(Presets, EachMeetsItsRequirements) {
  for (const catalog::LabFile& file : catalog::lab_files()) {
    const std::string name(file.name);
    if (catalog::load_outline(name).lab.family != "systems") continue;
    const review::Report report = review::run_review(review::read_design(name, file.text),
                                                     {.is_thorough = false, .tries_fixes = false});
    for (const review::Verdict& verdict : report.verdicts)
      EXPECT_TRUE(verdict.status == review::Status::met) << name << ": " << verdict.sentence;
  }
}

// From the crash of the leader until the next one has committed an entry.
double failover_ms(const world::System& system, std::uint64_t seed) {
  world::SimulatedWorld world(system, seed);
  guide::LabState stats(world.nodes());
  world.add_listener(&stats);
  world.run_for(5s);
  const guide::Condition commit =
      guide::parse_condition_line("consensus_commit_index of leader > 0", 1);
  const auto committed = [&] { return guide::evaluate_operand(commit.left, stats).value_or(0); };
  const double before = committed();
  world.apply("crash leader");
  const core::Time crash = world.now();
  world.run_until(crash + 10s, [&] { return committed() > before; });
  return core::to_ms(world.now() - crash);
}

// Debian's etcd with these settings, in 50 failovers: median 1.29 s, p90 1.70 s, worst 2.70 s.
TEST(Presets, EtcdFailsOverAsFastAsTheRealOne) {
  world::System system = catalog::load_lab("etcd").system;
  guide::apply_settings(system, {"users.rate=5"});
  std::vector<double> times;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) times.push_back(failover_ms(system, seed));
  std::ranges::sort(times);
  EXPECT_NEAR(times[100], 1290, 100);
  EXPECT_NEAR(times[180], 1700, 150);
  EXPECT_LT(times[196], 2700) << "one in fifty";
  EXPECT_GT(times.front(), 900);
  RecordProperty("median_p90_worst",
                 testing::PrintToString(std::array{times[100], times[180], times.back()}));
}

}  // namespace
