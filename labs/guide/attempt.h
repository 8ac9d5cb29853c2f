// One attempt at a challenge: the remaining goals and budget, and whether it is won. It only observes the run.
#pragma once
#include "labs/guide/runner.h"

namespace guide {

struct AttemptStatus {
  enum class State : std::uint8_t { open, won, lost } state{};
  std::string title;                   // The challenge's title.
  std::string why;                     // Of lost.
  std::vector<Progress::Line> goals;   // Of `until`;
  std::vector<Progress::Line> limits;  // of `never`: none of them may hold.
  std::size_t commands = 0;            // Given.
  core::Time ended{};                  // When it was won or lost.
  std::optional<double> score;         // The current or final score; nullopt: not measured yet.
  std::optional<std::size_t> answer;   // The bug that the user chose.
};

class Attempt {
 public:
  using State = AttemptStatus::State;
  // The world must be at its start. `seed` is the run's.
  Attempt(const Challenge& challenge, std::uint64_t seed, Facts& facts);

  // Why this command is not allowed, given how many were used; empty if it is allowed.
  std::string refusal(const world::Command& command, const world::World& world, std::size_t commands) const;
  // Evaluates the facts at their current time, after `commands` commands. True if the attempt was just won or lost.
  bool judge(const Facts& facts, std::size_t commands);
  // Names the bug. Only the first answer counts.
  void answer(std::size_t bug, const Facts& facts);
  const AttemptStatus& status() const { return status_; }

 private:
  void end(State state, std::string why, const Facts& facts);

  Challenge challenge_;
  std::size_t bug_ = 0;  // The one that is switched on.
  Progress goal_;
  std::vector<Progress> never_;  // One per condition: any of them fails the attempt.
  AttemptStatus status_;
};

// Plays the solution, or `options.script`, until the challenge is won or lost. Names the bug once its condition is seen. The
// world must have been created with the challenge's settings_of(), and not yet started.
struct AttemptResult {
  AttemptStatus status;
  std::vector<std::string> refused;
  bool stopped = false;  // By `watch`.
  bool won() const { return status.state == AttemptStatus::State::won && refused.empty(); }
};
AttemptResult run_challenge(const Challenge& challenge, std::uint64_t seed, world::World& world, Facts& facts,
                            RunOptions options);

// `3 commands`, `12.4 s`, or the plain value.
std::string score_text(const Score& score, double value);

}  // namespace guide
