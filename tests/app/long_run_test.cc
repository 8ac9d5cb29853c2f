// What a long run costs, and how it ends.
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>

#include "app/cli/interrupt_guard.h"
#include "tests/support/paths.h"
#include "tests/support/program.h"
#include "tests/support/sanitized.h"

namespace long_run_tests {
namespace {

// The limit is on the heap and the stacks. Its operations alone would take more.
TEST(LongRun, FitsInLittleMemoryRecordedOrNot) {
  if (kSanitized) GTEST_SKIP() << "sanitizers reserve much memory";
  const program::Folder folder;
  const std::string run = "; exec \"$0\" run autoscaled-service --set users.rate=30 --for ";
  for (const std::string& line :
       {"ulimit -d 16000" + run + "1h",
        "ulimit -s 8192; ulimit -d 64000" + run + "15m --record \"$1\""}) {
    const program::Ran ran = program::run({"sh", "-c", line, faultline_path(), folder / "a.run"});
    EXPECT_EQ(ran.code, 0) << line << ran.err;
  }
}

TEST(LongRun, ARequestTakesLessThanAKilobyteOfItsFile) {
  const program::Folder folder;
  const program::Ran ran = program::faultline(
      {"run", "web-shop", "--set", "users.rate=200", "--for", "20s", "--record", folder / "a.run"});
  ASSERT_EQ(ran.code, 0) << ran.err;
  EXPECT_LT(std::filesystem::file_size(folder / "a.run") / (200 * 20), 1000u);
}

void compute_through_ctrl_c() {
  const cli::InterruptGuard guard;
  std::raise(SIGINT);
  while (cli::interrupted) continue;
}

TEST(LongRunDeathTest, CtrlCEndsWorkThatDoesNotStopByItself) {
  EXPECT_EXIT(compute_through_ctrl_c(), testing::ExitedWithCode(130), "stopped");
}

}  // namespace
}  // namespace long_run_tests
