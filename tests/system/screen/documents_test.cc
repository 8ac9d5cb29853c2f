// The commands of the README and the manual that open the window.
#include <gtest/gtest.h>

#include <filesystem>

#include "tests/support/document.h"
#include "tests/system/screen/screen.h"

namespace window {
namespace {

// Follows the document up to its last window, which may open what an earlier block has made.
void open_windows_of(const docs::Document& document) {
  const docs::ReaderShell shell;
  std::vector<docs::CodeBlock> blocks = document.blocks;
  while (!blocks.empty() && blocks.back().info != "sh window") blocks.pop_back();
  for (const docs::CodeBlock& block : blocks) {
    shell.follow(block);
    if (block.info != "sh window") continue;
    for (const docs::Command& command : block.commands()) {
      SCOPED_TRACE(command.text);
      program::Words arguments = program::words_of(command.text.substr(0, command.text.find(" #")));
      arguments.erase(arguments.begin());
      Screen screen(arguments, shell.folder().path());
      EXPECT_TRUE(screen.quit());
    }
  }
}

TEST(DocumentedWindows, OpenAndClose) {
  if (!Screen::available()) GTEST_SKIP() << "no Xvfb or xdotool here";
  for (const std::string& path : docs::document_paths()) open_windows_of(docs::read_document(path));
}

}  // namespace
}  // namespace window
