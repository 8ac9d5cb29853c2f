// The desk's database matches PostgreSQL: the same steps have the same outcome at each of its three
// levels.
#include "tests/system/postgres/postgres.h"

#include <gtest/gtest.h>

#include <chrono>

#include "labs/analysis/desk/anomalies.h"

namespace {

using namespace desk;

struct SameLevel {
  const IsolationLevel& ours;
  const char* theirs;
};
const SameLevel kSame[] = {
    {kLevels[1], "read committed"}, {kLevels[2], "repeatable read"}, {kLevels[3], "serializable"}};

// Which transactions committed and what they read. Below serializable, also which ones waited and
// which step was rejected; at serializable, PostgreSQL sometimes detects a dangerous structure one
// step earlier.
std::string outcome_of(const Script& script, const ScriptResult& result, bool in_full) {
  std::string all;
  for (std::size_t i = 0; i < script.steps.size(); ++i) {
    const StepResult& step = result.steps[i];
    const auto ending = result.transactions[script.steps[i].who].state;
    const bool committed = ending == TransactionResult::State::committed;
    if (!committed && !in_full) continue;
    all += transaction_name(script.steps[i].who) + " " + script.steps[i].words;
    if (const std::string found = format_read_values(script.steps[i], step); !found.empty())
      all += " -> " + found;
    if (in_full && !step.waited_for.empty()) all += " after " + step.waited_for;
    if (in_full) all += std::string(" ") + "dwan"[static_cast<std::size_t>(step.state)];
    all += " | ";
  }
  return all;
}

TEST(DeskAndPostgres, TheSameStepsHaveTheSameOutcomeAtAllThreeLevels) {
  if (postgres::programs().empty()) GTEST_SKIP() << "needs Debian's package postgresql";
  const postgres::Server server;
  std::vector<std::pair<std::string, std::string>> scripts;
  for (const Anomaly& anomaly : anomalies()) scripts.emplace_back(anomaly.name, anomaly.script);
  // The second writer: what it adds to, and what it overwrites.
  scripts.emplace_back("add",
                       "given x 10\nT1 add x 1\nT2 get x\nT2 add x 5\nT1 commit\nT2 get x\nT2 "
                       "commit\nT3 get x\nT3 commit\n");
  scripts.emplace_back("rollback",
                       "given x 10\nT1 put x 1\nT2 put x 2\nT1 rollback\nT2 get x\nT2 commit\nT3 "
                       "get x\nT3 commit\n");
  scripts.emplace_back("three",
                       "given x 1 y 2 z 3\nT1 get x\nT2 get y\nT3 get z\nT1 put y 5\nT2 put z "
                       "6\nT3 put x 7\nT1 commit\nT2 "
                       "commit\nT3 commit\n");
  for (const auto& [name, text] : scripts)
    for (const SameLevel& level : kSame) {
      const Script script = parse_script(text);
      const ScriptResult ours = run_script(script, level.ours),
                         theirs = postgres::run(server, script, level.theirs);
      const bool in_full = &level.ours != &kLevels[3];
      EXPECT_EQ(outcome_of(script, ours, in_full), outcome_of(script, theirs, in_full))
          << name << " at " << level.theirs;
      if (const Anomaly* const anomaly = find_anomaly(name)) {
        EXPECT_EQ(anomaly_occurred(*anomaly, script, ours),
                  anomaly_occurred(*anomaly, script, theirs))
            << name << " at " << level.theirs;
      }
    }
}

}  // namespace
