// One attempt at a challenge: the remaining goals and budget, and whether it is won. It only
// observes the run: its owner gives the commands of an incident when they are due.
#pragma once
#include <map>

#include "labs/guide/runner.h"

namespace guide {

struct IncidentStatus {
  struct Alert {
    std::optional<core::Time> fired;  // For the first time.
    bool firing = false;
  };
  struct TakenAction {
    std::size_t action = 0;
    core::Time began{}, ends{};
  };
  std::optional<core::Time> paged;  // When the first alert fired.
  std::vector<Alert> alerts;        // One for each of the challenge's,
  std::vector<double> harm;         // and likewise.
  std::vector<TakenAction> taken;
};

// Why no action can be started now; empty if one can.
std::string why_no_action(const Challenge& challenge, const IncidentStatus& incident,
                          core::Time now);

struct AttemptStatus {
  enum class State : std::uint8_t { open, won, lost } state{};
  std::string title;                             // The challenge's title.
  std::string why;                               // Of lost.
  std::vector<StepProgress::GoalStatus> goals;   // Of `until`;
  std::vector<StepProgress::GoalStatus> limits;  // of `never`: none of them may hold.
  std::size_t commands = 0;                      // Given.
  core::Time ended{};                            // When it was won or lost.
  std::optional<double> score;        // The current or final score; nullopt: not measured yet.
  std::optional<std::size_t> answer;  // The bug that the user chose.
  std::optional<IncidentStatus> incident;

  bool is_open_incident() const { return incident && state == State::open; }
};

class ChallengeAttempt {
 public:
  using State = AttemptStatus::State;
  // The world must be at its start. `seed` is the run's.
  ChallengeAttempt(const Challenge& challenge, std::uint64_t seed, LabState& facts);

  // Why this command is not allowed, given how many were used; empty if it is allowed.
  std::string why_forbidden(const world::Command& command, const world::World& world,
                            std::size_t commands) const;
  // Evaluates the facts at their current time, after `commands` commands. True if the attempt was
  // just won or lost.
  bool update(const LabState& facts, std::size_t commands);
  // Names the bug. Only the first answer counts.
  void guess_bug(std::size_t bug, const LabState& facts);
  const AttemptStatus& status() const { return status_; }

  // The user gave this command, which may start an incident's action.
  void on_command(const world::Command& command, core::Time now);
  // When the next command of the fault or of an action is due; nullopt if there is none.
  std::optional<core::Time> next_command_time() const;
  world::Command pop_command();

 private:
  // Returns the time of its last command.
  core::Time schedule(const std::vector<world::ScriptLine>& script, core::Time from);
  void update_incident(const LabState& facts);
  void end(State state, std::string why, const LabState& facts);

  Challenge challenge_;
  std::size_t bug_ = 0;  // The one that is switched on.
  StepProgress goal_;
  std::vector<StepProgress> never_;  // One per condition: any of them fails the attempt.
  std::vector<StepProgress> alerts_;
  std::multimap<core::Time, world::Command> scheduled_;
  AttemptStatus status_;
};

// Plays the solution, or `options.script`, until the challenge is won or lost. Names the bug once
// its condition is seen. The world must have been created with the challenge's settings_of(), and
// not yet started.
struct AttemptResult {
  AttemptStatus status;
  std::vector<std::string> refused;
  bool stopped = false;  // By `watch`.
  bool won() const { return status.state == AttemptStatus::State::won && refused.empty(); }
};
AttemptResult run_challenge(const Challenge& challenge, std::uint64_t seed, world::World& world,
                            LabState& facts, RunOptions options);

// `3 commands`, `12.4 s`, or the plain value.
std::string score_text(const ScoringRule& score, double value);

}  // namespace guide
