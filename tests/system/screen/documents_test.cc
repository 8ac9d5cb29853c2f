// The commands of the README and the manual that open the window.
#include <gtest/gtest.h>

#include <filesystem>

#include "tests/support/document.h"
#include "tests/system/screen/screen.h"

namespace window {
namespace {

program::Words arguments_of(const docs::Command& command) {
  program::Words arguments = program::words_of(command.text.substr(0, command.text.find(" #")));
  arguments.erase(arguments.begin());
  return arguments;
}

// Whether it names something that a window of its document opens.
bool may_prepare_window(const docs::Document& document, const docs::CodeBlock& block) {
  for (const docs::CodeBlock& window : document.blocks) {
    if (window.info != "sh window") continue;
    for (const docs::Command& command : window.commands())
      if (const program::Words arguments = arguments_of(command);
          !arguments.empty() && program::has(block.text, arguments.back()))
        return true;
  }
  return false;
}

// Documents.CommandsWorkAsWritten runs all other commands.
void open_windows_of(const docs::Document& document) {
  const docs::ReaderShell shell;
  std::vector<docs::CodeBlock> blocks = document.blocks;
  while (!blocks.empty() && blocks.back().info != "sh window") blocks.pop_back();
  for (const docs::CodeBlock& block : blocks) {
    if (block.info != "sh" || may_prepare_window(document, block)) shell.follow(block);
    if (block.info != "sh window") continue;
    for (const docs::Command& command : block.commands()) {
      SCOPED_TRACE(command.text);
      Screen screen(arguments_of(command), shell.folder().path());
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
