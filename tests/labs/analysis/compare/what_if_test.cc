// Re-running a run with one thing changed.
#include "labs/analysis/compare/what_if.h"

#include "labs/engine/record/open_run.h"
#include "tests/labs/analysis/compare/recipes.h"
#include "tests/labs/engine/record/made_run.h"

namespace compare {
namespace {

const Commands kGiven{{1s, "partition leader | rest"}, {2s, "heal"}};

replay::Recipe base() { return recipe_for("raft-elections", 5, 3s, kGiven); }

WhatIf a_setting(const std::string& assignment) { return {assignment, 0, "", {}}; }
WhatIf without(std::size_t which) { return {"", which, "", {}}; }
WhatIf instead_of(std::size_t which, const std::string& command) {
  return {"", which, command, {}};
}
WhatIf one_more(core::Duration when, const std::string& command) {
  return {"", 0, command, at(when)};
}

Divergence parting(const replay::Recipe& other) {
  return find_divergence(*recorded(base()), *recorded(other), kNobody);
}
Divergence parting(const WhatIf& what) { return parting(apply_what_if(base(), what).recipe); }

TEST(WhatIf, NothingChangedIsTheSameRun) {
  EXPECT_EQ(parting(base()).row, timeline::kNone);
  // Also when it is read from a file, and written to one.
  const record::Folder folder;
  const auto made = replay::record_recipe(base(), folder / "a.run", kNobody);
  EXPECT_TRUE(made.refused.empty());
  const auto recipe = replay::recipe_of(*made.recording);
  EXPECT_EQ(recipe.commands.size(), 2u);
  EXPECT_EQ(recorded(recipe)->digest(), record::open_run(folder / "a.run")->digest());
}

TEST(WhatIf, AnAddedCommandDivergesWhereItIsGiven) {
  const auto other = apply_what_if(base(), one_more(1500ms, "crash S1"));
  ASSERT_EQ(other.recipe.commands.size(), 3u);
  EXPECT_EQ(other.recipe.commands[1].at, at(1500ms));
  EXPECT_EQ(other.words, "with crash S1 at 1.5s");
  EXPECT_EQ(other.since, at(1500ms));
  const auto where = parting(other.recipe);
  EXPECT_EQ(where.at, at(1500ms));
  EXPECT_NE(where.other.find("crash S1"), std::string::npos) << where.other;
}

TEST(WhatIf, ACommandAtTheTimeOfAnotherComesAfterIt) {
  EXPECT_EQ(world::command_text(
                apply_what_if(base(), one_more(1s, "mark after")).recipe.commands[1].command),
            "mark after");
}

TEST(WhatIf, ARemovedCommandDivergesWhereItWasGiven) {
  const auto where = parting(without(2));
  EXPECT_EQ(where.at, at(2s));
  EXPECT_NE(where.baseline.find("heal"), std::string::npos) << where.baseline;
  EXPECT_NE(parting(without(1)).baseline.find("partition"), std::string::npos);
  EXPECT_EQ(apply_what_if(base(), without(2)).words, "without command 2, heal");
}

TEST(WhatIf, AReplacementCommandKeepsTheOriginalTime) {
  const auto other = apply_what_if(base(), instead_of(1, "crash leader"));
  EXPECT_EQ(other.words, "with crash leader in place of command 1, partition leader | rest");
  ASSERT_EQ(other.recipe.commands.size(), 2u);
  EXPECT_EQ(other.recipe.commands[0].at, at(1s));
  const auto where = parting(other.recipe);
  EXPECT_EQ(where.at, at(1s));
  EXPECT_NE(where.baseline.find("partition"), std::string::npos) << where.baseline;
  EXPECT_NE(where.other.find("crash"), std::string::npos) << where.other;
}

TEST(WhatIf, AChangedSettingAppliesFromTheStart) {
  const auto other = apply_what_if(base(), a_setting("raft.heartbeat=20ms"));
  EXPECT_EQ(other.recipe.header.settings.back(), "raft.heartbeat=20ms");
  EXPECT_EQ(other.since, core::kStart);
  EXPECT_LT(parting(other.recipe).at, at(1s));
  const auto was = run_for(base()), is = run_for(other.recipe);
  EXPECT_GT(figure(is->figures, "messages sent"), figure(was->figures, "messages sent"))
      << "leaders say more often that they live";
}

TEST(WhatIf, ARejectedCommandChangesNothingAndIsReported) {
  const auto refused = replay::record_recipe(
      apply_what_if(base(), one_more(0s, "crash leader")).recipe, "", kNobody);
  EXPECT_EQ(refused.refused.size(), 1u) << "nobody leads at the start";
  EXPECT_EQ(find_divergence(*recorded(base()), *refused.recording, kNobody).row, timeline::kNone);
}

std::string why(const replay::Recipe& recipe, const WhatIf& what) {
  try {
    apply_what_if(recipe, what);
  } catch (const BadChange& bad) {
    return bad.what();
  }
  return "it can be changed so";
}

TEST(WhatIf, AnInvalidChangeIsRejectedWithAReason) {
  EXPECT_NE(why(base(), one_more(99s, "heal")).find("nothing at 99s"), std::string::npos);
  EXPECT_NE(why(base(), one_more(1s, "crahs S1")).find("did you mean `crash`?"), std::string::npos);
  EXPECT_NE(why(base(), instead_of(1, "crahs S1")).find("did you mean `crash`?"),
            std::string::npos);
  EXPECT_NE(why(base(), without(3)).find("commands 1 to 2"), std::string::npos);
  EXPECT_NE(why(recipe_for("raft-elections", 5, 1s), without(1)).find("no command"),
            std::string::npos);
  EXPECT_NE(why(base(), a_setting("raft.hartbeat=1ms")).find("heartbeat"), std::string::npos);
}

TEST(WhatIf, ExactlyOneThingMustChange) {
  const std::string setting = "raft.heartbeat=20ms";
  for (const auto& what : std::vector<WhatIf>{{},
                                              {"", 0, "", at(1s)},
                                              {"", 0, "heal", {}},
                                              {setting, 1, "", {}},
                                              {setting, 0, "heal", at(1s)},
                                              {setting, 0, "", at(1s)},
                                              {"", 1, "", at(1s)},
                                              {"", 1, "heal", at(1s)}})
    EXPECT_NE(why(base(), what).find("make exactly one change"), std::string::npos)
        << what.setting << what.without << what.command;
}

// A run from another build may behave differently in this one. Then the change is not what caused
// the difference.
TEST(WhatIf, DivergingBeforeTheChangeGivesNoAnswer) {
  const auto other = apply_what_if(base(), without(2));
  EXPECT_NO_THROW(require_same_prefix(parting(other.recipe), other, "faultline 0.0.1"));
  EXPECT_NO_THROW(require_same_prefix(parting(base()), other, "faultline 0.0.1"))
      << "they never part";
  const auto early = parting(without(1));
  try {
    require_same_prefix(early, other, "faultline 0.0.1");
    FAIL() << "they part at 1 s, and the change is at 2 s";
  } catch (const replay::NotReproducible& no) {
    EXPECT_NE(std::string(no.what()).find("the replay diverges at 1s, before the change: given the "
                                          "same commands, faultline 0.0.1"),
              std::string::npos)
        << no.what();
  }
}

}  // namespace
}  // namespace compare
