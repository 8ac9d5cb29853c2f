// Shrinking a run's commands to exactly those needed to reproduce its violation.
#include "labs/analysis/compare/shrink.h"

#include "labs/guide/lab_state.h"
#include "tests/labs/analysis/compare/recipes.h"

namespace compare {
namespace {

std::vector<std::string> commands_in(const replay::Recipe& recipe) {
  std::vector<std::string> all;
  for (const auto& given : recipe.commands) all.push_back(world::command_text(given.command));
  return all;
}

TEST(Shrink, OfTwentyCommandsTheTwoThatMatterStay) {
  const auto recipe = forgetful();
  ASSERT_EQ(recipe.commands.size(), 20u);
  const auto broken = find_violation(recipe, {}, kNobody);
  ASSERT_TRUE(broken);
  EXPECT_EQ(name_of(*broken), "Leader Completeness (raft)");
  const ShrinkResult shrunk = shrink(recipe, *broken, kNobody);
  EXPECT_EQ(commands_in(shrunk.recipe), (std::vector<std::string>{"crash all", "restart all"}));
  EXPECT_EQ(shrunk.given, 20u);
  EXPECT_GT(shrunk.reruns, 2u);
  // The script still causes the violation before its end, and earlier than the original run.
  const auto again = find_violation(shrunk.recipe, {}, kNobody);
  ASSERT_TRUE(again);
  EXPECT_TRUE(again->same_as(*broken));
  EXPECT_EQ(again->at, shrunk.broken.at);
  EXPECT_LT(shrunk.recipe.commands[0].at, recipe.commands[9].at);
  // Without either command there is no violation, however long it runs.
  for (const std::size_t i : {0u, 1u}) {
    auto less = shrunk.recipe;
    less.end = recipe.end;
    less.commands.erase(less.commands.begin() + static_cast<std::ptrdiff_t>(i));
    EXPECT_FALSE(find_violation(less, {}, kNobody)) << "without command " << i;
  }
}

TEST(Shrink, AClientVisibleViolationIsPreservedToo) {
  // Node invariants are off, so only clients see the violation.
  auto recipe = forgetful();
  recipe.lab.system.judge = false;
  const auto broken = find_violation(recipe, {check::Promise::linearizable}, kNobody);
  ASSERT_TRUE(broken);
  EXPECT_EQ(name_of(*broken), "linearizable");
  const ShrinkResult shrunk = shrink(recipe, *broken, kNobody);
  EXPECT_EQ(commands_in(shrunk.recipe), (std::vector<std::string>{"crash all", "restart all"}));
}

TEST(Shrink, WhereNothingBreaksThereIsNothingToShrink) {
  EXPECT_FALSE(
      find_violation(recipe_for("raft-elections", 5, 2s, {{1s, "crash leader"}}), {}, kNobody));
}

TEST(Shrink, ADifferentViolationDoesNotCount) {
  const auto recipe = forgetful();
  auto other = *find_violation(recipe, {}, kNobody);
  other.invariant = "Election Safety";
  EXPECT_THROW(shrink(recipe, other, kNobody), replay::NotReproducible);
}

TEST(Shrink, ItStopsWhenCancelled) {
  struct Enough {};
  const auto recipe = forgetful();
  const auto broken = find_violation(recipe, {}, kNobody);
  int told = 0;
  EXPECT_THROW(shrink(recipe, *broken,
                      [&](double) {
                        if (++told == 5) throw Enough{};
                      }),
               Enough);
  EXPECT_EQ(told, 5);
}

}  // namespace
}  // namespace compare
