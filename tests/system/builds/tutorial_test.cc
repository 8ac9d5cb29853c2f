// The mechanism and the test that the manual's tutorial writes must compile and pass.
#include <gtest/gtest.h>

#include "tests/support/document.h"
#include "tests/support/paths.h"

namespace docs {
namespace {

TEST(Tutorial, ItsMechanismCompilesAndPassesItsTest) {
  const ReaderShell shell;
  program::Words compile{"g++", "-std=c++20", "-I.", "-I" + source_path(), "-o", "tutorial_test"};
  for (const CodeBlock& block : read_document("assets/docs/adding-a-mechanism.md").blocks) {
    shell.follow(block);
    if (block.file_name().ends_with(".cc")) compile.push_back(block.file_name());
  }
  compile.insert(compile.end(), {build_path("liblabs.a"), build_path("libmechanisms.a"), "-lsqlite3", "-lgtest", "-lgtest_main"});
  program::How how = shell.how();
  how.time = std::chrono::minutes(3);
  const program::Ran compiled = program::run(compile, how);
  ASSERT_EQ(compiled.code, 0) << compiled.err;
  const program::Ran ran = program::run({"./tutorial_test"}, shell.how());
  EXPECT_EQ(ran.code, 0) << ran.out;
  EXPECT_TRUE(program::has(ran.out, "[       OK ]")) << ran.out;
}

}  // namespace
}  // namespace docs
