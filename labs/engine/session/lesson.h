// A user's progress through a lab: the current step, what it still waits for, and the step's own
// commands if the user asks for them. Time comes from the facts; nothing here changes the world.
#pragma once
#include <optional>
#include <utility>
#include <vector>

#include "labs/engine/session/asked_act.h"
#include "labs/engine/session/session.h"

namespace session {

// Whether a condition waits for more than one event of a kind, such as `dropped(partition) > 10`.
bool needs_multiple_events(const guide::Condition& condition);

class Lesson {
 public:
  // Which step began when.
  using StepStart = std::pair<core::Time, std::size_t>;

  Lesson(const guide::Lab& lab, guide::LabState& facts);

  // Evaluates this step from now on; one past the last means that all are done.
  void begin(std::size_t step);
  void next_step() { begin(status_.step + 1); }
  // Continues from another lesson's begun and finished steps. The last begun step must still be
  // begun here.
  void restore_progress(std::vector<StepStart> begun,
                        std::vector<std::optional<core::Time>> done_at,
                        std::vector<StepMilestone> moments);

  // The step's own commands are due from now on.
  void schedule_commands();
  // When the next one is due; nullopt if there is none.
  std::optional<core::Time> next_command_time() const;
  world::Command pop_command();

  // Call before a command is given. Goals count from the act that the step asks for, so that
  // events during reading do not count.
  Act before_command(const world::Command& command, const world::World& world);
  // A command was given, by the user or by the lab.
  void on_command(const world::Command& command, Act act);

  // Evaluates all conditions now. A step is done when they hold, none of its own commands is
  // pending, and the user has acted if required, unless `may_be_done` is false. Returns true if it
  // has just become done.
  bool evaluate_step(bool may_be_done = true);
  GuideStatus status() const;
  const std::vector<StepStart>& step_starts() const { return begun_; }

 private:
  bool in_progress() const { return status_.step < lab_.steps.size(); }
  void reset_counters();
  void record_milestones(bool judged);
  void record_milestone_once(StepMilestone::Kind kind, std::size_t condition);

  const guide::Lab& lab_;
  guide::LabState& facts_;
  GuideStatus status_;                           // Its lines come from progress_.
  std::optional<guide::StepProgress> progress_;  // For the current step.
  core::Time counts_from_{};                     // Its beginning, or its first command.
  std::vector<bool> was_met_;                    // Whether each of its conditions held
  core::Time looked_at_{};                       // at this time.
  std::size_t next_command_ = 0;
  core::Time due_{};
  std::vector<StepStart> begun_;
};

}  // namespace session
