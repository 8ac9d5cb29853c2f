// The test runner must count every way in which a case can end, and print little else.
#include <gtest/gtest.h>

#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace {

using program::has;

program::Ran run_cases(const std::string& names,
                       const std::string& test_program = build_path("tests/sample_cases"),
                       const std::string& limit = "15") {
  return program::run(
      {build_path("tests/test_runner"), "--match", names, "--limit", limit, test_program});
}

std::string last_line(const program::Ran& ran) { return program::lines_of(ran.out).back(); }

TEST(TestRunner, ShowsFailuresInFullAndNothingOfPassingCases) {
  const auto ran = run_cases("Good|Bad");
  EXPECT_EQ(ran.code, 1);
  EXPECT_TRUE(has(ran.out, "FAILED Bad.Fails\n")) << ran.out;
  EXPECT_TRUE(has(ran.out, "the reason for the failure")) << ran.out;
  EXPECT_FALSE(has(ran.out, "chatter") || has(ran.out, "Good")) << ran.out;
  EXPECT_EQ(last_line(ran), "2 passed, 1 failed");
}

TEST(TestRunner, SaysWhatWasSkippedAndWhy) {
  const auto ran = run_cases("Skipped");
  EXPECT_EQ(ran.code, 0);
  EXPECT_TRUE(has(ran.out, "1 skipped: needs a unicorn\n  Skipped.LacksAProgram\n")) << ran.out;
  EXPECT_EQ(last_line(ran), "0 passed, 0 failed");
}

TEST(TestRunner, OneProcessRunsManyCases) {
  EXPECT_EQ(last_line(run_cases("Shared")), "2 passed, 0 failed");
}

TEST(TestRunner, ACrashFailsItsCaseAndTheOthersStillRun) {
  const auto ran = run_cases("Crash");
  EXPECT_TRUE(has(ran.out, "FAILED Crash.Aborts\nThe test program crashed: Aborted.")) << ran.out;
  EXPECT_TRUE(has(ran.out, "FAILED Crash.ExitsQuietly\n")) << ran.out;
  EXPECT_EQ(last_line(ran), "1 passed, 2 failed");
}

TEST(TestRunner, AHangIsStoppedAndTheOthersStillRun) {
  const auto ran = run_cases("Hang", build_path("tests/sample_cases"), "1");
  EXPECT_TRUE(has(ran.out, "FAILED Hang.Sleeps\nThe test was stopped after 1 s.")) << ran.out;
  EXPECT_EQ(last_line(ran), "1 passed, 1 failed");
}

TEST(TestRunner, AFailureOutsideOfAnyCaseCounts) {
  EXPECT_EQ(last_line(run_cases("Late")), "1 passed, 1 failed");
  const auto ran = run_cases("BrokenSuite");
  EXPECT_EQ(ran.code, 1);
  EXPECT_TRUE(has(ran.out, "the suite cannot be set up")) << ran.out;
}

TEST(TestRunner, AProgramThatCannotRunIsAFailure) {
  const auto ran = run_cases("", "/nonexistent/program");
  EXPECT_EQ(ran.code, 1);
  EXPECT_TRUE(has(ran.err, "/nonexistent/program")) << ran.err;
}

}  // namespace
