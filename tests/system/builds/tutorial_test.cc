// Follows the manual's tutorial: creates a family outside the repository, builds it, and runs its
// lab, its tests and the fuzzer.
#include <gtest/gtest.h>

#include <filesystem>

#include "tests/support/document.h"

namespace docs {
namespace {

constexpr const char* kTutorial = "assets/docs/adding-a-mechanism.md";

TEST(Tutorial, ItsExcerptsAreInTheFilesOfANewFamily) {
  const ReaderShell shell;
  shell.expect_works({.text = "faultline new-family my-ring"});
  std::string written;
  for (const auto& entry : std::filesystem::directory_iterator(shell.folder() / "my-ring"))
    written += program::text_of(entry.path());
  std::size_t excerpts = 0;
  for (const CodeBlock& block : read_document(kTutorial).blocks) {
    if (block.info != "cpp" && block.info != "markdown") continue;
    EXPECT_TRUE(program::has(written, block.text)) << block.text;
    ++excerpts;
  }
  EXPECT_GT(excerpts, 0u);
}

// One test for all commands, so that the family is built once.
TEST(Tutorial, ItsFamilyBuildsAndPassesItsLabItsTestsAndTheFuzzer) {
  const ReaderShell shell;
  const program::How how = shell.how();
  std::string output;
  for (const CodeBlock& block : read_document(kTutorial).blocks) {
    if (block.info != "sh" && block.info != "sh compiler") continue;
    for (const Command& command : block.commands()) {
      const program::Ran ran = program::run({"bash", "-c", command.text}, how);
      ASSERT_EQ(ran.code, command.exit_code) << command.text << "\n" << ran.out << ran.err;
      output += ran.out;
    }
  }
  for (const char* expected : {"[       OK ] TokenRing.", "no seed failed", "saved; to run it"})
    EXPECT_TRUE(program::has(output, expected)) << expected << "\n" << output;
}

}  // namespace
}  // namespace docs
