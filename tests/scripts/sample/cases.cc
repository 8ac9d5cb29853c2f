// Cases that end in every possible way, for the tests of tests/run and its runner.
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

namespace {

int cases_in_this_process = 0;

TEST(Good, First) { ++cases_in_this_process; }

TEST(Good, PrintsHalfALine) { std::printf("chatter"); }

TEST(Bad, Fails) { FAIL() << "the reason for the failure"; }

TEST(Skipped, LacksAProgram) { GTEST_SKIP() << "needs a unicorn"; }

TEST(Shared, Counts) { cases_in_this_process = 10; }

TEST(Shared, SeesTheCount) { EXPECT_EQ(cases_in_this_process, 10); }

TEST(Crash, Aborts) { std::abort(); }

TEST(Crash, ExitsQuietly) { ::_exit(0); }

TEST(Crash, IsFollowedByThis) {}

TEST(Hang, Sleeps) { ::pause(); }

TEST(Hang, IsFollowedByThis) {}

TEST(Late, FailsAtExit) {
  std::atexit([] { ::_exit(3); });
}

struct BrokenSuite : testing::Test {
  static void SetUpTestSuite() { FAIL() << "the suite cannot be set up"; }
};
TEST_F(BrokenSuite, NeverRuns) {}

}  // namespace
