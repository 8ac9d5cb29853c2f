// The inputs of several runs, side by side: lab, world, seed, nodes, effective settings, and the
// commands given in each.
#pragma once
#include <string>
#include <vector>

#include "labs/analysis/compare/run.h"

namespace compare {

// Follows the value of a setting that a run did not change, or stands alone if that is unknown.
inline constexpr const char* kAsInLab = "as the lab says";

struct InputRow {
  std::string name;                 // "seed", "raft.heartbeat"
  std::string help;                 // For a setting: a one-line description.
  std::vector<std::string> values;  // By run; empty: unknown for that run.
};
// Includes only settings that some run changed from its lab's value.
std::vector<InputRow> compare_inputs(const std::vector<std::shared_ptr<const Run>>& runs);

// A command, and the runs in which it was given at that time. Duplicates at the same time count
// separately.
struct CommandRow {
  core::Time at{};
  std::string command;
  std::vector<bool> in;  // By run.
};
// In order of time.
std::vector<CommandRow> compare_commands(const std::vector<std::shared_ptr<const Run>>& runs);

}  // namespace compare
