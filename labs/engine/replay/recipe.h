// A run's inputs (its lab, seed, settings, commands and length), read from its file so that it can
// be run again: unchanged, to verify it (replay.h), or with a change (labs/analysis/compare).
#pragma once
#include <stdexcept>
#include <string>
#include <vector>

#include "labs/engine/record/recording.h"
#include "labs/engine/session/session.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/lab.h"

namespace replay {

// The run cannot be reproduced at all; the message says why.
struct NotReproducible : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct Recipe {
  record::RunHeader header;
  guide::Lab lab;                               // Its system has the header's settings.
  std::vector<session::TimedCommand> commands;  // The commands that the user gave, in order.
  core::Time end{};                             // Of the run.
};
// Throws NotReproducible; BadRun when the recording's file is damaged.
Recipe recipe_of(const record::Recording& recording);

// A recipe's run in progress. This is a value type: a copy has the same history and continues
// independently.
class RecipeRunner {
 public:
  // The recipe must outlive it. Throws NotReproducible if the lab creates different nodes from
  // those in the header.
  explicit RecipeRunner(const Recipe& recipe);

  world::SimulatedWorld& world() { return world_; }
  const world::SimulatedWorld& world() const { return world_; }
  // Runs until `end`. Each command is given at its original time, after everything else due at that
  // time; a refused command has no effect. `enough` is called after each event; if it returns true,
  // the run stops for good and this returns false. Throws world::BadCommand if simulated time is
  // stuck.
  template <class Enough>
  bool advance_to(core::Time end, const Enough& enough) {
    for (; next_ < recipe_->commands.size() && recipe_->commands[next_].at <= end; ++next_) {
      if (!world_.run_until(recipe_->commands[next_].at, enough)) return false;
      apply_command(recipe_->commands[next_].command);
    }
    return world_.run_until(end, enough);
  }
  // Why commands were refused so far.
  const std::vector<std::string>& refusal_reasons() const { return refused_; }
  // The first of those reasons for a command that no node has seen; empty if there is none.
  const std::string& first_ungiven_command() const { return first_ungiven_; }

 private:
  void apply_command(const world::Command& command);

  const Recipe* recipe_;
  world::SimulatedWorld world_;
  std::size_t next_ = 0;  // The command that is given next.
  std::vector<std::string> refused_;
  std::string first_ungiven_;
};

}  // namespace replay
