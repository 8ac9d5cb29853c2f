// `faultline` without a subcommand, or with a lab or a run: the window.
#pragma once
#include <string>

namespace window {

struct StartOptions {
  std::string open;   // A lab's name, a lab file or a run file; empty: the gallery.
  std::string theme;  // A name or a file; empty: use the preference.
  std::string state;  // See state_file.h; only set in tests.
};
// Returns the exit code.
int run_window(const StartOptions& start);

}  // namespace window
