// The transaction desk: scripts of transactions, run on a real database at each level.
#include <gtest/gtest.h>

#include "labs/analysis/check/isolation/isolation.h"
#include "labs/analysis/desk/anomalies.h"
#include "mechanisms/core/rng.h"
#include "tests/support/trials.h"

namespace {

using namespace desk;

const IsolationLevel& level(std::string_view name) {
  return *std::find_if(kLevels.begin(), kLevels.end(),
                       [&](const IsolationLevel& item) { return item.name == name; });
}

// `T1 get x -> 10 | T2 put x 11 (waited for T1 until 5) | ..`
std::string told(const Script& script, const ScriptResult& result) {
  std::string all;
  for (std::size_t i = 0; i < script.steps.size(); ++i) {
    const StepResult& step = result.steps[i];
    all +=
        (i > 0 ? " | " : "") + transaction_name(script.steps[i].who) + " " + script.steps[i].words;
    if (const std::string found = format_read_values(script.steps[i], step); !found.empty())
      all += " -> " + found;
    if (!step.waited_for.empty())
      all += " (waited for " + step.waited_for + " until " + std::to_string(step.ended + 1) + ")";
    if (step.state == StepResult::State::aborted) all += " (aborted)";
    if (step.state == StepResult::State::waiting) all += " (waiting)";
    if (step.state == StepResult::State::not_run) all += " (not run)";
  }
  return all;
}
std::string run_at(const char* text, std::string_view at) {
  const Script script = parse_script(text);
  return told(script, run_script(script, level(at)));
}

TEST(Desk, ShowsWhatWasReadWhoWaitedAndWhoWasAborted) {
  const char* const text =
      "given x 10\nT1 get x\nT1 put x 11\nT2 get x\nT2 put x 12\nT1 commit\nT2 get x\nT2 commit";
  EXPECT_EQ(run_at(text, "read-committed"),
            "T1 get x -> 10 | T1 put x 11 | T2 get x -> 10 | T2 put x 12 (waited for T1 until 5) | "
            "T1 commit | T2 get x -> 12 | "
            "T2 commit");
  EXPECT_EQ(run_at(text, "snapshot"),
            "T1 get x -> 10 | T1 put x 11 | T2 get x -> 10 | T2 put x 12 (waited for T1 until 5) "
            "(aborted) | T1 commit | "
            "T2 get x (not run) | T2 commit (not run)");
  EXPECT_EQ(run_at(text, "locking"),
            "T1 get x -> 10 | T1 put x 11 | T2 get x -> 11 (waited for T1 until 5) | T2 put x 12 | "
            "T1 commit | T2 get x -> 12 | "
            "T2 commit");
}

TEST(Desk, ATransactionWithoutAnEndKeepsItsLocks) {
  const Script script = parse_script("T1 put x 1\nT2 put x 2");
  const ScriptResult result = run_script(script, level("read-committed"));
  EXPECT_EQ(told(script, result), "T1 put x 1 | T2 put x 2 (waited for T1 until 1) (waiting)");
  ASSERT_EQ(result.moments.back().locks.size(), 2u);
  EXPECT_EQ(result.moments.back().locks[1].held, std::vector<std::string>{"T1 X"});
  EXPECT_EQ(result.moments.back().locks[1].waiting, std::vector<std::string>{"T2 X"});
}

TEST(Desk, EveryAnomalyHappensAtTheLevelsThatPermitItAndAtNoOther) {
  // By level, weakest first. Real databases behave the same at these levels.
  const std::map<std::string_view, std::string> expected = {
      {"G0", "....."},      {"G1a", "x...."}, {"G1b", "x...."}, {"G1c", "x...."},
      {"OTV", "x...."},     {"PMP", "xx..."}, {"P4", "xx..."},  {"G-single", "xx..."},
      {"G2-item", "xxx.."}, {"G2", "xxx.."}};
  ASSERT_EQ(anomalies().size(), expected.size());
  for (const Anomaly& anomaly : anomalies()) {
    std::string row;
    for (const IsolationLevel& level : kLevels)
      row += try_anomaly(anomaly, level).happened ? 'x' : '.';
    EXPECT_EQ(row, expected.at(anomaly.name)) << anomaly.name;
  }
}

// The checker, which knows nothing of these scripts, names the same anomalies.
// What each of kLevels guarantees.
constexpr std::array kPromises{check::Promise::read_uncommitted, check::Promise::read_committed,
                               check::Promise::snapshot_isolation,
                               check::Promise::strict_serializable,
                               check::Promise::strict_serializable};

std::string random_script(std::size_t transactions, core::Rng& rng) {
  std::string text = rng.chance(0.5) ? "given x 10\n" : "";
  for (int i = 0; i < 7; ++i) {
    const std::string key = rng.chance(0.7) ? "x" : "y";
    const std::array steps{"get " + key, "get " + key, "add " + key + " 1",
                           "put " + key + " " + std::to_string(11 + rng.below(2))};
    text += transaction_name(rng.below(transactions)) + " " + steps[rng.below(steps.size())] + "\n";
  }
  for (std::size_t who = 0; who < transactions; ++who) text += transaction_name(who) + " commit\n";
  return text;
}

TEST(Desk, ALoneTransactionShowsNoAnomaly) {
  core::Rng rng(1);
  for (int i = 0; i < 40; ++i) {
    const std::string text =
        i == 0 ? "T1 add x 1\nT1 get x\nT1 put x 12\nT1 commit\n" : random_script(1, rng);
    for (const auto& level : kLevels)
      ASSERT_TRUE(isolation::check_isolation(run_script(parse_script(text), level).history)
                      .anomalies.empty())
          << level.name << "\n"
          << text;
  }
}

TEST(Desk, NoRandomScriptShowsAnAnomalyThatItsLevelExcludes) {
  core::Rng rng(2);
  for (std::uint64_t i = 0; i < trials(100, 10'000); ++i) {
    const std::string text = random_script(3, rng);
    for (std::size_t level = 0; level < kLevels.size(); ++level) {
      const ScriptResult result = run_script(parse_script(text), kLevels[level]);
      const auto report = isolation::check_isolation(result.history);
      const auto* const broken = isolation::worst_violation(report, kPromises[level]);
      ASSERT_TRUE(broken == nullptr)
          << kLevels[level].name << ": "
          << isolation::format_anomaly(result.history, report, *broken) << "\n"
          << text;
    }
  }
}

TEST(Desk, TheCheckerOfIsolationLevelsAgrees) {
  for (const Anomaly& anomaly : anomalies()) {
    const Script script = parse_script(anomaly.script);
    for (std::size_t i = 0; i < kLevels.size(); ++i) {
      const ScriptResult result = run_script(script, kLevels[i]);
      const auto report = isolation::check_isolation(result.history);
      const auto* const broken = isolation::worst_violation(report, kPromises[i]);
      EXPECT_TRUE(broken == nullptr)
          << anomaly.name << " at " << kLevels[i].name << ": "
          << (broken ? isolation::format_anomaly(result.history, report, *broken) : "");
      // If two transactions write a key without reading it, the history does not show which came
      // first.
      if (anomaly_occurred(anomaly, script, result) && anomaly.name != "OTV") {
        EXPECT_FALSE(report.anomalies.empty()) << anomaly.name << " at " << kLevels[i].name;
      }
    }
  }
}

TEST(Desk, TheCheckerTellsWriteSkewOverKeysFromWriteSkewOverRanges) {
  for (const auto& [name, expected] : {std::pair{"G2-item", isolation::Phenomenon::write_skew},
                                       {"G2", isolation::Phenomenon::phantom_skew}}) {
    const auto report = isolation::check_isolation(
        run_script(parse_script(find_anomaly(name)->script), kLevels[2]).history);
    ASSERT_EQ(report.anomalies.size(), 1u) << name;
    EXPECT_EQ(report.anomalies[0].phenomenon, expected) << name;
  }
}

TEST(Desk, AnInvalidScriptIsRejectedWithWhatWasExpected) {
  const auto refused = [](const char* text) {
    try {
      parse_script(text);
    } catch (const BadScript& why) {
      return std::string(why.what());
    }
    return std::string("accepted");
  };
  EXPECT_EQ(refused("T1 get x\n\nT2 gt x").substr(0, 31), "line 3: `gt x` is not a step. E");
  EXPECT_EQ(refused("T9 get x"), "line 1: expected T1 to T4 or `given`, not `T9`");
  EXPECT_EQ(refused("T1 change x 1"), "T1 changes x before it has read it: add `get x`");
  EXPECT_EQ(refused("given x"), "line 1: expected `given KEY VALUE ..`");
  EXPECT_EQ(refused("# nothing"), "there are no steps");
  EXPECT_EQ(refused("T1 at 5s"), refused("T1 at 5s"));
  EXPECT_NE(refused("T1 at 5s"), "accepted");
  for (const Anomaly& anomaly : anomalies())
    EXPECT_EQ(format_script(parse_script(anomaly.script)), anomaly.script);
}

}  // namespace
