// `app/run` in the real project. tests/scripts has the scripts in a fake one.
#include <gtest/gtest.h>

#include <filesystem>

#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace {

using program::has, program::How, program::Ran;
namespace fs = std::filesystem;

// With nothing to build, the user should not have to wait.
TEST(RealScripts, TheSecondCallOfAppRunIsFast) {
  std::error_code ignored;
  if (!fs::equivalent(faultline_path(), source_path("build/faultline"), ignored))
    GTEST_SKIP() << "this build is not the one that app/run makes";
  How how;
  how.time = std::chrono::minutes(5);
  ASSERT_EQ(program::run({source_path("app/run"), "labs"}, how).code, 0);
  auto best = std::chrono::steady_clock::duration::max();
  for (int i = 0; i < 3 && best > std::chrono::seconds(2); ++i) {
    const auto begin = std::chrono::steady_clock::now();
    const Ran ran = program::run({source_path("app/run"), "labs"}, how);
    best = std::min(best, std::chrono::steady_clock::now() - begin);
    EXPECT_EQ(ran.code, 0) << ran.err;
    EXPECT_EQ(ran.err, "");
    EXPECT_TRUE(has(ran.out, "raft-elections"));
  }
  EXPECT_LT(best, std::chrono::seconds(2));
}

}  // namespace
