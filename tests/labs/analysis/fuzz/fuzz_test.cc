// The fuzzer: it holds each run to its promises, shrinks each failure and saves it as a lab file.
// targets_test.cc has its targets.
#include "labs/analysis/fuzz/fuzz.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "labs/engine/catalog/fuzz_targets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"
#include "mechanisms/core/text.h"
#include "tests/labs/analysis/check/promises.h"
#include "tests/labs/analysis/fuzz/known_flaws.h"
#include "tests/support/trials.h"

namespace {

using namespace promises;
using check::FuzzPlan;
using Failure = check::FuzzResult::Failure;

const check::FuzzTarget& raft() { return *catalog::find_fuzz_target("raft"); }
const check::FuzzTarget& single_leader() { return *catalog::find_fuzz_target("single-leader"); }
const check::FuzzTarget& dynamo() { return *catalog::find_fuzz_target("dynamo"); }
guide::Lab lab_of(const std::string& text) {
  return guide::read_lab("found", text,
                         {[](std::string_view name) { return catalog::find_kind(name); },
                          [] { return std::vector<std::string>{}; }});
}
guide::LabResult run_lab_text(const std::string& text) {
  const guide::Lab lab = lab_of(text);
  world::SimulatedWorld world(lab.system, lab.seed);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  return guide::run_lab(lab, world, facts, {});
}

// --- Failures are shrunk and saved.

class EveryRaftFlaw : public testing::TestWithParam<std::string> {};

TEST_P(EveryRaftFlaw, IsShrunkAndReproducedAsALab) {
  const auto seed = fuzzing::revealing_seed(fuzzing::known_flaw("raft", GetParam()));
  ASSERT_TRUE(seed);
  const FuzzPlan plan = check::make_plan(raft(), *seed, {GetParam()});
  const check::FuzzResult run = check::run_plan(plan);
  const FuzzPlan shortest = check::shrink(plan, run);
  const check::FuzzResult again = check::run_plan(shortest);
  EXPECT_EQ(again.failure, run.failure);
  EXPECT_LE(shortest.script.size(), plan.script.size());
  EXPECT_LE(shortest.draw.safety, plan.draw.safety);
  const auto result = run_lab_text(check::plan_as_lab_file(shortest, again));
  EXPECT_FALSE(result.passed());
  if (again.failure == Failure::violation) {
    EXPECT_EQ(result.violation, again.reason);
  }
}
INSTANTIATE_TEST_SUITE_P(, EveryRaftFlaw, testing::ValuesIn(raft().flaws),
                         [](const auto& flaw) { return flaw.param; });

TEST(Fuzz, ThePlanOfASeedIsAlwaysTheSame) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const FuzzPlan a = check::make_plan(raft(), seed, {}), b = check::make_plan(raft(), seed, {});
    EXPECT_EQ(a.script, b.script);
    EXPECT_EQ(check::plan_as_lab_file(a, {}), check::plan_as_lab_file(b, {}));
  }
}

// --- A primary and its replicas: each seed asserts what its mode promises, and nothing more.

TEST(Fuzz, WithoutFlawsEveryModeOfSingleLeaderReplicationKeepsWhatItPromises) {
  const std::uint64_t seeds = trials(100, 5000);
  std::map<std::string, std::uint64_t> operations;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const FuzzPlan plan = check::make_plan(single_leader(), seed, {});
    check::FuzzResult run = check::run_plan(plan);
    if (seed % 20 == 0) run = check::check_determinism(plan, run);
    ASSERT_EQ(run.failure, Failure::none) << "seed " << seed << ": " << run.reason;
    // Whether a single total order exists is sometimes too hard to decide; session guarantees never
    // are.
    if (plan.draw.promises.size() > 1) {
      EXPECT_EQ(run.undecided, "") << "seed " << seed << ": what nobody can judge, nobody watches";
    }
    operations[plan.draw.promises.empty() ? "nothing" : core::text(plan.draw.promises.front())] +=
        run.operations;
  }
  for (const char* promised : {"linearizable", "sequential", "nothing"})
    EXPECT_GT(operations[promised], seeds * 5) << promised;
  for (const char* promised : {"read-your-writes", "monotonic-writes"})
    EXPECT_GT(operations[promised], seeds) << promised;
}

// Some seed of a weaker mode must break each stronger promise. Otherwise the promise is vacuous, or
// is not being checked.
struct Loses {
  const char* name;
  const check::FuzzTarget& (*target)();
  std::vector<check::Promise> promised;  // What the selected seeds promise.
  std::vector<check::Promise> lost;      // What they actually break.
  std::uint64_t first, last;             // The seed range in which that happens.
};
class WeakerMode : public testing::TestWithParam<Loses> {};

TEST_P(WeakerMode, LosesWhatItDoesNotPromise) {
  for (const check::Promise promise : GetParam().lost) {
    bool lost = false;
    for (std::uint64_t seed = GetParam().first; seed <= GetParam().last && !lost; ++seed) {
      FuzzPlan plan = check::make_plan(GetParam().target(), seed, {});
      if (plan.draw.promises != GetParam().promised) continue;
      plan.draw.promises = {promise};
      lost = check::run_plan(plan).failure == Failure::promise;
    }
    EXPECT_TRUE(lost) << core::text(promise);
  }
}

const check::FuzzTarget& local_reads() { return *catalog::find_fuzz_target("local-reads"); }

const Loses kLoses[] = {
    {"LocalReadsOfACoordinationService", local_reads, {kSeq}, {kLin}, 1, 30},
    {"ATokenAtReplicas", single_leader, {kSeq}, {kLin}, 1, 60},
    {"ACarefulFailoverLosesWhatWasOnlyRead", single_leader, {kRyw, kMw}, {kLin, kMr}, 1, 4000},
    {"ACarefulFailoverWritesAgainWhatWasRead", single_leader, {kRyw, kMw}, {kWfr}, 1, 200},
    {"AnyReplicaWithoutATokenIsOld", single_leader, {kMw, kWfr}, {kRyw, kMr}, 1, 300},
    {"ACarelessFailover", single_leader, {}, {kLin, kRyw, kMr}, 1, 300},
    {"QuorumsThatDoNotOverlap", dynamo, {}, {kRyw, kMr}, 1, 100},
    {"QuorumsThatOverlap", dynamo, {kRyw}, {kLin, kMr}, 2000, 2700},
    {"ReadsOfAllReplicas", dynamo, {kRyw, kMr}, {kLin}, 1, 100}};
INSTANTIATE_TEST_SUITE_P(Each, WeakerMode, testing::ValuesIn(kLoses),
                         [](const auto& param) { return std::string(param.param.name); });

// --- What is reported besides violations.

// A read that a leader serves by a lease which has run out is stale, though each process still sees
// its own order.
TEST(Fuzz, ARunIsHeldToThePromisesThatItsDrawNamesAndItsFailureSaysWhich) {
  const std::uint64_t seed =
      fuzzing::revealing_seed(fuzzing::known_flaw("raft", "lease_without_margin")).value();
  FuzzPlan plan = check::make_plan(raft(), seed, {"lease_without_margin"});
  ASSERT_EQ(plan.draw.promises, std::vector<check::Promise>{check::Promise::linearizable})
      << "unless a mechanism promises less";
  const check::FuzzResult run = check::run_plan(plan);
  EXPECT_EQ(run.promise, check::Promise::linearizable);
  EXPECT_EQ(check::failure_text(run), "the history is not linearizable");
  plan.draw.promises = {};
  EXPECT_EQ(check::run_plan(plan).failure, Failure::none) << "nothing was promised";
  plan.draw.promises = {check::Promise::monotonic_writes, check::Promise::linearizable};
  const check::FuzzResult second = check::run_plan(plan);
  EXPECT_EQ(second.promise, check::Promise::linearizable) << "the first that is broken";
  const std::string text = check::plan_as_lab_file(plan, second);
  EXPECT_NE(text.find("no violation\nmonotonic-writes\nlinearizable\n"), std::string::npos) << text;
  EXPECT_FALSE(run_lab_text(text).passed());
}

// Consumers that stop for good leave no gap and break no invariant, and the producers are still
// served.
TEST(Fuzz, MessagesThatAreNeverReadAreFoundByTheDrainAndByTheSavedLab) {
  FuzzPlan plan;
  for (std::uint64_t seed = 1; plan.draw.drain.empty(); ++seed)
    plan = check::make_plan(*catalog::find_fuzz_target("log"), seed, {});
  plan.script.clear();
  plan.draw.safety = std::chrono::seconds(5);
  const auto lab_finishes = [&](const check::FuzzResult& run) {
    return run_lab_text(check::plan_as_lab_file(plan, run)).steps.at(1).done;
  };
  const check::FuzzResult clean = check::run_plan(plan);
  ASSERT_EQ(clean.failure, Failure::none) << clean.reason;
  EXPECT_TRUE(lab_finishes(clean));

  plan.script.emplace_back(std::chrono::seconds(4),
                           world::parse_command("set consumers active=off"));
  const check::FuzzResult stale = check::run_plan(plan);
  ASSERT_EQ(stale.failure, Failure::promise) << stale.undecided;
  EXPECT_EQ(stale.promise, check::Promise::caught_up) << stale.reason;
  EXPECT_FALSE(lab_finishes(stale));
  plan.draw.drain.clear();
  EXPECT_EQ(check::run_plan(plan).failure, Failure::none);
}

// Messages take longer than any timeout, so no node can win an election.
FuzzPlan nobody_can_win() {
  FuzzPlan plan;
  world::Group servers{"servers",
                       catalog::find_kind("raft"),
                       3,
                       {},
                       {{"election_timeout", "20ms..22ms"}, {"pre_vote", "off"}}};
  world::Group clients{"clients",
                       catalog::find_kind("users"),
                       1,
                       {"servers"},
                       {{"rate", "0"},
                        {"sessions", "1"},
                        {"think", "10ms"},
                        {"keys.count", "10"},
                        {"mix.reads", "0.5"},
                        {"deadline", "5s"}}};
  plan.draw.system.groups = {servers, clients};
  plan.draw.system.link.delay = std::chrono::milliseconds(50);
  plan.draw.safety = std::chrono::seconds(1);
  plan.draw.converge = std::chrono::seconds(2);
  plan.script.emplace_back(std::chrono::milliseconds(100), world::parse_command("crash 1"));
  return plan;
}

TEST(Fuzz, TransactionsOfSeveralKeysSeeOneCopyThroughACrashOfTheLeader) {
  for (const char* kind : {"raft", "replica"}) {
    FuzzPlan plan;
    const bool raft = std::string(kind) == "raft";
    plan.draw.system.groups = {{"servers", catalog::find_kind(kind), 3, {}, {}},
                               {"clients",
                                catalog::find_kind("users"),
                                2,
                                {"servers"},
                                {{"rate", "0"},
                                 {"sessions", "1"},
                                 {"mix.reads", "0.5"},
                                 {"mix.transactions", "0.4"},
                                 {"mix.counters", "0.2"},
                                 {"mix.sets", "0.2"},
                                 {"keys.count", "3"},
                                 {"think", "5ms"}}}};
    plan.draw.system.link.delay = std::chrono::milliseconds(1);
    plan.draw.promises = {check::Promise::linearizable};
    plan.draw.safety = std::chrono::seconds(3);
    if (raft)
      plan.script.emplace_back(std::chrono::seconds(1), world::parse_command("crash leader"));
    const check::FuzzResult run = check::run_plan(plan);
    EXPECT_EQ(run.failure, Failure::none) << check::failure_text(run);
    EXPECT_EQ(run.undecided, "");
    EXPECT_GT(run.operations, 300u);
  }
}

TEST(Fuzz, ASystemThatServesNoClientAfterHealingIsReportedAsNotAlive) {
  FuzzPlan plan = nobody_can_win();
  const check::FuzzResult run = check::run_plan(plan);
  EXPECT_EQ(run.failure, Failure::not_alive);
  EXPECT_EQ(run.ended, plan.draw.safety + plan.draw.converge) << "it waits for as long as it says";
  plan.draw.system.link.delay = std::chrono::milliseconds(1);
  EXPECT_EQ(check::run_plan(plan).failure, Failure::none) << "with a faster network it is alive";
}

TEST(Fuzz, ALivenessFailureIsShrunkAndReproducedAsALab) {
  const FuzzPlan shortest = check::shrink(nobody_can_win(), check::run_plan(nobody_can_win()));
  EXPECT_TRUE(shortest.script.empty()) << "no fault is needed";
  const check::FuzzResult run = check::run_plan(shortest);
  EXPECT_EQ(run.failure, Failure::not_alive);
  EXPECT_FALSE(run_lab_text(check::plan_as_lab_file(shortest, run)).passed());
}

// The collector still has its last estimate when everything heals, and is left without one only
// later.
TEST(Fuzz, ALivenessFailureThatBeginsAfterHealingIsReproducedAsALab) {
  FuzzPlan plan = check::make_plan(*catalog::find_fuzz_target("collector"), 707246, {});
  std::erase_if(plan.draw.system.groups.front().settings,
                [](const auto& setting) { return setting.first == "on.every-500ms"; });
  plan.script = {{plan.draw.safety - std::chrono::milliseconds(990),
                  world::parse_command("set users active=off")}};
  const check::FuzzResult run = check::run_plan(plan);
  ASSERT_EQ(run.failure, Failure::not_alive);
  EXPECT_FALSE(run_lab_text(check::plan_as_lab_file(plan, run)).passed());
}

// The search skips commands that have no target, such as `resume all` when no node is paused. So
// must its lab.
TEST(Fuzz, ASavedLabPassesOnceTheBugIsGone) {
  FuzzPlan plan = nobody_can_win();
  plan.script.emplace_back(std::chrono::milliseconds(200), world::parse_command("crash 1"));
  std::string text = check::plan_as_lab_file(plan, check::run_plan(plan));
  EXPECT_FALSE(run_lab_text(text).passed());
  text.replace(text.find("\"50ms\""), 6, "\"1ms\"");
  EXPECT_EQ(run_lab_text(text).failure_reason(), "");
  text.replace(text.find("\"found\""), 7, "\"mine\"");
  EXPECT_FALSE(run_lab_text(text).refused.empty())
      << "in a lab that somebody wrote, that is a mistake";
}

// Without its monitor, a primary with a lease serves no client, whatever else happens.
TEST(Fuzz, ShrinkingALivenessFailureKeepsAViableSystem) {
  FuzzPlan plan;
  world::Group servers{
      "servers", catalog::find_kind("replica"), 2, {}, {{"lease", "80ms"}, {"heartbeat", "8ms"}}};
  world::Group clients{"clients",
                       catalog::find_kind("users"),
                       1,
                       {"servers"},
                       {{"rate", "0"},
                        {"sessions", "1"},
                        {"think", "10ms"},
                        {"keys.count", "10"},
                        {"mix.reads", "0.5"},
                        {"deadline", "5s"}}};
  world::Group watch{"watch",
                     catalog::find_kind("monitor"),
                     1,
                     {"servers"},
                     {{"interval", "20ms"}, {"lease", "80ms"}}};
  plan.draw.system.groups = {servers, clients, watch};
  plan.draw.system.link.delay = std::chrono::milliseconds(2);
  plan.draw.safety = std::chrono::seconds(1);
  plan.draw.converge = std::chrono::seconds(2);
  // Healing does not undo this: clients give up before any response can arrive.
  plan.script.emplace_back(std::chrono::milliseconds(100),
                           world::parse_command("set clients.deadline=1ms"));
  const check::FuzzResult run = check::run_plan(plan);
  ASSERT_EQ(run.failure, Failure::not_alive);
  FuzzPlan shortest = check::shrink(plan, run);
  EXPECT_EQ(check::run_plan(shortest).failure, Failure::not_alive);
  EXPECT_EQ(shortest.script.size(), 1u);
  shortest.script.clear();
  EXPECT_EQ(check::run_plan(shortest).failure, Failure::none)
      << "without the fault it must live, or the fault explains nothing";
}

TEST(Fuzz, APlanRoundTripsThroughALab) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    const FuzzPlan plan = check::make_plan(raft(), seed, {});
    const guide::Lab lab = lab_of(check::plan_as_lab_file(plan, {}));
    EXPECT_EQ(lab.seed, plan.seed);
    // TOML tables have no order.
    world::System system = plan.draw.system;
    for (auto& group : system.groups) std::sort(group.settings.begin(), group.settings.end());
    EXPECT_EQ(guide::format_system_toml(lab.system), guide::format_system_toml(system));
    ASSERT_GT(lab.steps.front().commands.size(), plan.script.size());
    core::Duration at{};
    for (std::size_t i = 0; i < plan.script.size(); ++i) {
      const auto& line = lab.steps.front().commands[i];
      at += line.wait;
      EXPECT_EQ(at, plan.script[i].first) << "seed " << seed;
      EXPECT_EQ(line.command, plan.script[i].second) << world::command_text(line.command);
    }
  }
}

TEST(Fuzz, ANondeterministicRunIsCaught) {
  const FuzzPlan plan = check::make_plan(raft(), 3, {});
  check::FuzzResult run = check::run_plan(plan);
  EXPECT_EQ(check::check_determinism(plan, run).failure, run.failure);
  // Simulate nondeterminism by substituting another seed's events.
  FuzzPlan other = plan;
  ++other.seed;
  EXPECT_EQ(check::check_determinism(other, run).failure, Failure::not_deterministic);
}

}  // namespace
