#include "labs/analysis/compare/what_if.h"

#include <algorithm>

#include "labs/engine/world/simulated.h"
#include "mechanisms/core/text.h"

namespace compare {
namespace {

world::Command parse_change_command(const std::string& command) {
  try {
    return world::parse_command(command);
  } catch (const world::BadCommand& bad) {
    throw BadChange(bad.what());
  }
}

ChangedRecipe with_setting(ChangedRecipe changed_recipe, const std::string& assignment) {
  try {
    guide::apply_settings(changed_recipe.recipe.lab.system, {assignment});
  } catch (const guide::BadLab& bad) {
    throw BadChange(bad.what());
  }
  changed_recipe.recipe.header.settings.push_back(assignment);
  // `count` changes them.
  changed_recipe.recipe.header.nodes =
      world::SimulatedWorld(changed_recipe.recipe.lab.system, 0).nodes();
  changed_recipe.words = "with " + assignment;
  changed_recipe.since = core::kStart;
  return changed_recipe;
}

// Removes a command, optionally replacing it with another.
ChangedRecipe without_command(ChangedRecipe changed_recipe, std::size_t which,
                              const std::string& instead) {
  auto& commands = changed_recipe.recipe.commands;
  if (which > commands.size())
    throw BadChange(commands.empty()
                        ? "this run has no commands to leave out"
                        : "the run has commands 1 to " + std::to_string(commands.size()) +
                              ", not " + std::to_string(which));
  const auto left_out = commands.begin() + static_cast<std::ptrdiff_t>(which - 1);
  const std::string was =
      "command " + std::to_string(which) + ", " + world::command_text(left_out->command);
  changed_recipe.since = left_out->at;
  if (instead.empty()) {
    changed_recipe.words = "without " + was;
    commands.erase(left_out);
  } else {
    left_out->command = parse_change_command(instead);
    changed_recipe.words = "with " + world::command_text(left_out->command) + " in place of " + was;
  }
  return changed_recipe;
}

ChangedRecipe with_command(ChangedRecipe changed_recipe, core::Time at,
                           const std::string& command) {
  replay::Recipe& recipe = changed_recipe.recipe;
  if (at < core::kStart || at > recipe.end)
    throw BadChange("the run goes from 0 s to " + core::text(recipe.end.time_since_epoch()) +
                    ": it has nothing at " + core::text(at.time_since_epoch()));
  const auto after = std::find_if(recipe.commands.begin(), recipe.commands.end(),
                                  [&](const auto& given) { return given.at > at; });
  recipe.commands.insert(after, {at, parse_change_command(command)});
  changed_recipe.words = "with " + command + " at " + core::text(at.time_since_epoch());
  changed_recipe.since = at;
  return changed_recipe;
}

}  // namespace

ChangedRecipe apply_what_if(const replay::Recipe& recipe, const WhatIf& what_if) {
  const bool setting = !what_if.setting.empty(), without = what_if.without > 0,
             command = !what_if.command.empty();
  // A command has either its own time, or that of the one it replaces.
  if (setting == (without || command) || what_if.at.has_value() != (command && !without))
    throw BadChange(
        "make exactly one change: set a setting, or leave out, replace or add a command");
  if (setting) return with_setting({recipe, "", {}}, what_if.setting);
  if (without) return without_command({recipe, "", {}}, what_if.without, what_if.command);
  return with_command({recipe, "", {}}, *what_if.at, what_if.command);
}

void require_same_prefix(const Divergence& parting, const ChangedRecipe& changed,
                         const std::string& program) {
  if (parting.row == timeline::kNone || parting.at >= changed.since) return;
  throw replay::NotReproducible("the replay diverges at " +
                                core::text(parting.at.time_since_epoch()) +
                                ", before the change: given the same commands, " + program +
                                " produced a different run than this program does");
}

}  // namespace compare
