// What `sweep` and `fuzz` share: where they run, their progress line, and their errors.
#pragma once
#include <chrono>

#include "app/cli/cli.h"
#include "app/library/cluster/workloads.h"

namespace cli {

// Updates one line in place, if standard error is a terminal.
class ProgressLine {
 public:
  ~ProgressLine() { clear(); }
  void print(const sweep::Progress& progress);
  static void clear();

 private:
  using Clock = std::chrono::steady_clock;
  Clock::time_point last_printed_{}, began_{};
  std::uint64_t first_ = 0;  // How many runs were done at `began_`.
};

// Calls the command with options that stop on Ctrl+C, and turns its errors into exit codes.
int with_machines(const MachineArguments& arguments,
                  const std::function<int(const cluster::Options&)>& command);

}  // namespace cli
