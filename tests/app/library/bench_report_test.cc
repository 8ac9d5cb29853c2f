// What tests/bench/run prints.
#include <gtest/gtest.h>

#include <cmath>
#include <csignal>
#include <sstream>

#include "tests/bench/report.h"
#include "tests/support/program.h"

namespace bench {
namespace {

TEST(BenchReport, PrintsEachFigureAtOnceAgainstItsGoalAndAnEarlierRun) {
  const program::Folder folder;
  std::ostringstream out;
  Report first(out, {.save = folder / "saved"});
  for (const double value : {10.0, 40.0, std::nan("")}) first.add({"p99", value});
  Report second(out, {.earlier = folder / "saved"});
  const auto line_for = [&](const Figure& figure) {
    out.str("");
    second.add(figure);
    return out.str();
  };
  EXPECT_TRUE(program::has(line_for({"p99", 20}), "+100 %"));
  EXPECT_TRUE(program::has(line_for({"p99", 20}), "-50 %"));
  EXPECT_FALSE(program::has(line_for({"ratio", 0.7, "", ">= 0.7"}), "MISS"));
  EXPECT_TRUE(program::has(line_for({"ratio", 0.6, "", ">= 0.7"}), "MISS"));
  EXPECT_TRUE(program::has(line_for({"cost", 201, "", "<= 200"}), "MISS"));
  second.print_summary();
  EXPECT_TRUE(program::has(out.str(), "1 of 3"));
  EXPECT_THROW(Report(out, {.earlier = folder.file("other", "[1]")}), std::runtime_error);
}

TEST(BenchReport, AGroupThatFailsDoesNotEndTheOthers) {
  std::ostringstream out;
  Report report(out, {});
  report.run({{"typo",
               [](Report& to) {
                 to.add({"failures", 0, "", "0"});
               }},
              {"crash", [](Report&) { std::raise(SIGKILL); }},
              {"sound", [](Report& to) {
                 to.add({"ratio", 1, "", ">= 1"});
               }}});
  report.print_summary();
  EXPECT_TRUE(report.has_failures());
  EXPECT_TRUE(program::has(out.str(), "Goals met: 1 of 1\nFailed: typo and crash")) << out.str();
}

}  // namespace
}  // namespace bench
