// Tests that build the project another way: with sanitizers, with a second compiler, and on systems
// where nothing is installed.
#include <gtest/gtest.h>

#include "tests/support/paths.h"
#include "tests/support/program.h"
#include "tests/support/trials.h"

namespace {

constexpr int kCannotRunHere = 77;

void expect_success(const std::string& script, program::Words arguments) {
  arguments.insert(arguments.begin(), source_path(script));
  program::How how;
  how.time = std::chrono::hours(2);
  if (long_run()) how.environment = {"FAULTLINE_TIER=long"};
  const program::Ran ran = program::run(arguments, how);
  if (ran.code == kCannotRunHere) GTEST_SKIP() << ran.err;
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
}

TEST(HostileInput, WithSanitizers) {
  expect_success("tests/hostile/sanitized.sh", {source_path(), build_path(), "readers"});
}

TEST(GatewaysUnderLoad, WithSanitizers) {
  expect_success("tests/hostile/sanitized.sh", {source_path(), build_path(), "sessions"});
}

TEST(Determinism, SameBytesUnderTwoCompilers) {
  expect_success("tests/determinism/compare.sh", {source_path(), build_path()});
}

TEST(FreshMachine, BothCommandsWorkOnDebian12) {
  expect_success("tests/fresh_machine", {"bookworm"});
}

TEST(FreshMachine, BothCommandsWorkOnDebian13) {
  expect_success("tests/fresh_machine", {"trixie"});
}

}  // namespace
