// The same run with one change: a command added, removed or replaced, or a different setting from
// the start.
#pragma once
#include <optional>
#include <stdexcept>
#include <string>

#include "labs/analysis/compare/divergence.h"
#include "labs/engine/replay/recipe.h"

namespace compare {

// A change that cannot be made; the message says why.
struct BadChange : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Exactly one of: `setting`; `without`; `command` at a time; or `command` in place of the one that
// is left out.
struct WhatIf {
  std::string setting;      // KIND.SETTING=VALUE
  std::size_t without = 0;  // Which command is left out, from 1, in the order they were given.
  std::string command;      // Given after any of the run's own commands at that time.
  std::optional<core::Time> at;
};

struct ChangedRecipe {
  replay::Recipe recipe;
  std::string words;   // "without command 2, heal"
  core::Time since{};  // The time of the change.
};
// Throws BadChange.
ChangedRecipe apply_what_if(const replay::Recipe& recipe, const WhatIf& what_if);

// Both runs must be identical until the change. Throws NotAgain if they diverge earlier, which
// means that `program`, which made the first run, behaves differently from this program.
void require_same_prefix(const Divergence& parting, const ChangedRecipe& changed,
                         const std::string& program);

}  // namespace compare
