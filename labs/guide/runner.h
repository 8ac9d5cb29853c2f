// Runs a lab: tracks what a step waits for and how long it has held (Progress), and runs a whole
// lab unattended (run_lab).
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "labs/engine/world/world.h"
#include "labs/guide/lab.h"

namespace guide {

// The progress of one step. The window draws it; the runner polls it.
class StepProgress {
 public:
  struct GoalStatus {
    std::string text, now;
    bool holds = false;  // At this moment.
    bool done = false;   // Has held for the required time.
    core::Duration held{}, needed{};
  };

  // The step begins at the facts' present time.
  StepProgress(const LabStep& step, LabState& facts);
  // Evaluates all conditions at the facts' current time; true when all are done. Promises to
  // clients are expensive, so they are checked only once everything else is done, and then four
  // times per second.
  bool update(const LabState& facts);
  const std::vector<GoalStatus>& goal_statuses() const { return lines_; }

 private:
  std::vector<Condition> conditions_;
  std::vector<GoalStatus> lines_;
  std::vector<core::Time> since_;  // When each began to hold.
  core::Time next_costly_{};
};

struct StepResult {
  std::string title;
  bool done = false;
  core::Time ended{};
  std::vector<StepProgress::GoalStatus> lines;
};
struct LabResult {
  std::vector<StepResult> steps;
  std::string violation;             // Empty: no invariant broke.
  std::vector<std::string> refused;  // Commands that failed.
  bool stopped = false;              // By `watch`.
  // Every step was done, no command was refused, and no invariant was violated unexpectedly.
  bool passed() const;
  bool violation_expected = false;
  // Empty when it passed.
  std::string failure_reason() const;
};

struct RunOptions {
  bool do_commands = true;  // false: only watch.
  // Instead of the labs' own commands, when it is not empty.
  std::vector<world::ScriptLine> script;
  // The run ends at this time, whether its steps are done earlier or not at all. Empty: it ends
  // with its last step.
  std::optional<core::Duration> until;
  core::Duration slice = std::chrono::milliseconds(10);
  std::function<bool(const LabState&)> watch;  // Called after each slice; false stops.
  // Asked often within a slice, which may take long. If true, `watch` is called early.
  std::function<bool()> interrupted;
  // Why a command is not allowed; empty if it is.
  std::function<std::string(const world::Command&)> refuse;
  std::optional<std::uint64_t> seed;  // Chooses the cause of an incident. Empty: the lab's own.
};

// The world must not have been started; `facts` must be listening to it. An incident counts as one
// step.
LabResult run_lab(const Lab& lab, world::World& world, LabState& facts, const RunOptions& options);

}  // namespace guide
