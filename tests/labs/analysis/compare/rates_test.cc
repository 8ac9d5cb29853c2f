// Runs of different length: quantities that grow with the length are compared per second.
#include "labs/analysis/compare/run_comparison.h"
#include "labs/analysis/compare/table.h"
#include "tests/labs/analysis/compare/recipes.h"

namespace compare {
namespace {

Cell cell_of(const RunComparison& both, const std::string& name) {
  for (const Row& row : figure_rows(both, 0))
    if (row.name == name) return row.cells[1];
  ADD_FAILURE() << name;
  return {};
}

TEST(ComparedRates, ALongerRunIsNotBetterForHavingDoneMore) {
  const auto both = compare_runs({run_for(recipe_for("raft-elections", 5, 2s), "one"),
                                  run_for(recipe_for("raft-elections", 5, 4s), "two")},
                                 0, "start", kNobody);
  const Cell ok = cell_of(both, "operations ok");
  ASSERT_TRUE(ok.value);
  EXPECT_NEAR(*ok.value, figure(both.runs[1]->figures, "operations ok") / 4, 0.5);
  EXPECT_NE(ok.text.find("/s"), std::string::npos) << ok.text;
  EXPECT_EQ(ok.delta.find("+1"), std::string::npos)
      << "twice as many in twice the time: " << ok.delta;
}

TEST(ComparedRates, RunsOfOneLengthAreComparedByTheirTotals) {
  const auto both = compare_runs({run_for(recipe_for("raft-elections", 5, 2s), "one"),
                                  run_for(recipe_for("raft-elections", 6, 2s), "two")},
                                 0, "start", kNobody);
  EXPECT_EQ(cell_of(both, "operations ok").text.find("/s"), std::string::npos);
}

}  // namespace
}  // namespace compare
