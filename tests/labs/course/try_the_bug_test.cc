// What the explanations of labs promise for *Try the bug*: the step, started again with that flaw,
// ends in a violation.
#include <gtest/gtest.h>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"

namespace {

// The violation after the step's commands and then `more`, with or without the flaw that the step
// offers.
std::string violation_in_step(guide::Lab lab, std::size_t place, const std::string& bug,
                              const std::string& more, std::uint64_t seed) {
  lab.steps.resize(place + 1);
  guide::LabStep& step = lab.steps[place];
  const auto first = world::parse_script(bug),
             last = world::parse_script(more + "\nwait 3s\nmark done");
  step.commands.insert(step.commands.begin(), first.begin(), first.end());
  step.commands.insert(step.commands.end(), last.begin(), last.end());
  step.until.clear();
  world::SimulatedWorld world(lab.system, seed);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  return guide::run_lab(lab, world, facts, {}).violation;
}

void expect_bug_breaks_step(const std::string& name, std::size_t place, const std::string& bug,
                            const std::string& more = "") {
  const guide::Lab lab = catalog::load_lab(name);
  ASSERT_NE(lab.steps.at(place).explain.find("`" + bug + "`"), std::string::npos);
  int broken = 0;
  for (std::uint64_t seed = 1; seed <= 7; ++seed) {
    broken += !violation_in_step(lab, place, bug, more, seed).empty();
    EXPECT_EQ(violation_in_step(lab, place, "", more, seed), "") << "seed " << seed;
  }
  EXPECT_GE(broken, 4) << "in most runs";
}

TEST(TryTheBug, SmallQuorumsLetOneLiarBreakPbft) {
  expect_bug_breaks_step("the-liar", 0, "set replicas.flaw.small_quorums=on");
}

TEST(TryTheBug, TrustingTheServicesClockGivesTwoLeaders) {
  expect_bug_breaks_step("lease-and-slow-clock", 2,
                         "set workers.to.locks.flaw.trust_service_clock=on");
}

TEST(TryTheBug, AWitnessThatVotesForAnyCandidateLosesWrites) {
  expect_bug_breaks_step("majority-is-gone", 0, "set servers.flaw.vote_for_shorter_log=on",
                         "wait 1s\ncrash S1\nheal\nsend S2 campaign");
}

}  // namespace
