// What is never run rots, so each group of the benchmarks runs briefly. No figure is judged here.
#include <gtest/gtest.h>

#include <filesystem>

#include "tests/mechanisms/editing/traces.h"
#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace {

std::vector<std::string> benchmark_groups() {
  return program::lines_of(program::run({build_path("tests/bench"), "--list"}).out);
}

struct BenchmarkGroup : testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(, BenchmarkGroup, testing::ValuesIn(benchmark_groups()),
                         [](const auto& group) { return group.param; });

TEST_P(BenchmarkGroup, RunsToItsEnd) {
  const std::string trace = editing::trace_path(*std::begin(editing::kTraceNames));
  if (GetParam() == "editing" && !std::filesystem::exists(trace)) GTEST_SKIP() << "no " << trace;
  program::How how;
  how.environment = {"FAULTLINE_BRIEF=1"};
  const program::Ran ran = program::run({build_path("tests/bench"), GetParam()}, how);
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_GT(program::lines_of(ran.out).size(), 3u) << "it has no figure: " << ran.out;
}

}  // namespace
