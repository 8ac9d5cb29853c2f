// The README and the manual: their commands work and their links lead somewhere. tests/system runs
// the commands that need a display, a real client or a compiler.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>

#include "tests/support/document.h"
#include "tests/support/paths.h"

namespace docs {
namespace {

namespace fs = std::filesystem;

struct Documents : testing::TestWithParam<std::string> {
  const Document document = read_document(GetParam());
};

TEST_P(Documents, CommandsWorkAsWritten) {
  const ReaderShell shell;
  for (const CodeBlock& block : document.blocks) shell.follow(block);
}

// Otherwise a typo after the fence would exempt a block from the tests.
TEST_P(Documents, EveryBlockSaysWhatItIs) {
  const std::set<std::string> known{"sh",          "sh server", "sh window", "sh setup",
                                    "sh compiler", "text",      "cpp",       "toml",
                                    "edn",         "sql",       "markdown",  "mermaid"};
  for (const CodeBlock& block : document.blocks)
    EXPECT_TRUE(known.contains(block.info) || !block.file_name().empty())
        << "```" << block.info << "\n"
        << block.text;
}

TEST_P(Documents, LinksLeadToFilesAndHeadings) {
  for (const std::string& link : document.links) {
    if (link.starts_with("https://")) continue;
    const std::size_t hash = link.find('#');
    const std::string target =
        hash == 0 ? GetParam()
                  : (fs::path(GetParam()).parent_path() / link.substr(0, hash)).string();
    EXPECT_TRUE(fs::exists(source_path(target))) << link;
    if (hash != std::string::npos) {
      EXPECT_TRUE(read_document(target).anchors.contains(link.substr(hash + 1))) << link;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(, Documents, testing::ValuesIn(document_paths()),
                         [](const auto& path) { return test_name(path.param); });

TEST(FrontPage, IsShort) {
  EXPECT_LE(fs::file_size(source_path("README.md")), 8000u) << "details belong in assets/docs";
}

TEST(FrontPage, LinksToEveryPageOfTheManual) {
  const auto links = read_document("README.md").links;
  for (const std::string& path : document_paths())
    EXPECT_TRUE(path == "README.md" || std::ranges::count(links, path) > 0) << path;
}

}  // namespace
}  // namespace docs
