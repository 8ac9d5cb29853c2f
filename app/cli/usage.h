// The command line as data, read from the same declarations as `--help`. Tab completion and the man
// page are made from it, so they never list an option that does not exist.
#pragma once
#include <string>
#include <vector>

namespace cli {

struct OptionUsage {
  std::string name;   // `--seed`, or a positional argument's name, such as `lab`.
  std::string value;  // The placeholder in `--help`, such as `FILE`. Empty: a flag, or an argument.
  std::string help;
  std::vector<std::string> choices;  // Empty: any value.
  bool positional = false;
  bool required = false;
  bool repeated = false;  // A positional argument that takes several values.
};

struct CommandUsage {
  std::string name, help, footer;
  std::vector<OptionUsage> options;
};

// First the program itself, then its subcommands.
using Usage = std::vector<CommandUsage>;

// `faultline __complete WORD..` prints the completions of the last word, one per line, followed by
// a tab and its help. A line that begins with `*` asks the shell to add files: `*` any, `*run|md`
// those with these extensions, `*/` folders. The shell's side is in assets/desktop/.
int print_completions(const Usage& usage, const std::vector<std::string>& arguments);

// `faultline __manual` prints the man page. `cmake --install` calls it.
int print_man_page(const Usage& usage);

}  // namespace cli
