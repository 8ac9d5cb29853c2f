// The project's Markdown documents, read so that tests can run their commands and follow their
// links. The words after the language of a fenced block say what a test does with it: see
// "Documents" in assets/docs/contributing.md.
#pragma once
#include <set>
#include <string>
#include <vector>

#include "tests/support/program.h"

namespace docs {

struct Command {
  std::string text;
  int exit_code = 0;  // From a comment such as `# exit 1`.
};

struct CodeBlock {
  std::string info;  // All that follows the fence, such as `sh server` or `toml file=mine.toml`.
  std::string text;

  std::string file_name() const;  // Empty if the block is not a file.
  std::vector<Command> commands() const;
};

struct Document {
  std::vector<CodeBlock> blocks;
  std::vector<std::string> links;
  std::set<std::string> anchors;  // Of its headings, as GitHub makes them.
};

// Relative to the project's root.
std::vector<std::string> document_paths();
Document read_document(const std::string& path);
// A name for a test of this document: `command_line`.
std::string test_name(const std::string& path);

// An empty folder in which a reader tries the commands of one document. Both `faultline` and
// `app/run` work there.
class ReaderShell {
 public:
  ReaderShell();

  // Writes a block that is a file, and runs one that is plain `sh`. Ignores any other.
  void follow(const CodeBlock& block) const;
  void expect_works(const Command& command) const;

  program::How how() const;
  const program::Folder& folder() const { return folder_; }

 private:
  program::Folder folder_;
};

}  // namespace docs
