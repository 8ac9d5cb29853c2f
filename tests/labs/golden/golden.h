// Golden scripts: text files of commands, each with its expected output.
//
//   # A comment. The file's first line is its title.
//   command
//   another command
//   ----
//   what they printed
//
// An empty line ends the output. FAULTLINE_REWRITE=1 writes the actual outputs into the files.
// Review the diff before you commit it: a golden file that records a bug is worse than none.
#pragma once
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace golden {

// Runs one command and returns the lines it prints, none of them empty.
using Command = std::function<std::vector<std::string>(const std::string&)>;

std::vector<std::string> lines_of(const std::string& text);
std::string read_file(const std::filesystem::path& path);

// The script with its current outputs.
std::vector<std::string> replay(const std::vector<std::string>& script, const Command& run);
// The lines that differ, with two lines of context.
std::string difference(const std::vector<std::string>& expected,
                       const std::vector<std::string>& actual);

// The scripts of a folder, by name.
std::vector<std::string> scripts_in(const std::filesystem::path& folder);
void check(const std::filesystem::path& path, const Command& run);

}  // namespace golden
