// The commands of the README and the manual that open the window.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>

#include "tests/support/document.h"
#include "tests/system/screen/screen.h"

namespace window {
namespace {

// Follows the document, because a window may open what an earlier block has made.
void open_windows_of(const docs::Document& document) {
  const docs::ReaderShell shell;
  for (const docs::CodeBlock& block : document.blocks) {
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
  for (const std::string& path : docs::document_paths()) {
    const docs::Document document = docs::read_document(path);
    if (std::ranges::count(document.blocks, "sh window", &docs::CodeBlock::info) > 0)
      open_windows_of(document);
  }
}

}  // namespace
}  // namespace window
