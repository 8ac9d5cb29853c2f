// `app/run` in the real project. tests/scripts has the scripts in a fake one.
#include <gtest/gtest.h>

#include <filesystem>

#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace {

using program::has, program::Ran;
namespace fs = std::filesystem;

// With nothing to build, the user should not have to wait.
TEST(RealScripts, TheSecondCallOfAppRunBuildsNothing) {
  std::error_code ignored;
  if (!fs::equivalent(faultline_path(), source_path("build/faultline"), ignored))
    GTEST_SKIP() << "this build is not the one that app/run makes";
  ASSERT_EQ(program::run({source_path("app/run"), "labs"}).code, 0);
  const auto configured = fs::last_write_time(source_path("build/build.ninja"));
  const auto linked = fs::last_write_time(faultline_path());
  const Ran ran = program::run({source_path("app/run"), "labs"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.err, "");
  EXPECT_TRUE(has(ran.out, "raft-elections"));
  EXPECT_TRUE(fs::last_write_time(source_path("build/build.ninja")) == configured);
  EXPECT_TRUE(fs::last_write_time(faultline_path()) == linked);
}

}  // namespace
