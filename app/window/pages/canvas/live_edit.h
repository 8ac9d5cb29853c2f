// The run being edited: its current system, and which changes can be applied while it runs.
#pragma once
#include <string>
#include <vector>

#include "app/window/shell/view.h"

namespace window {

// The current run's system, with its nodes' current settings.
world::System current_system(const RunView& view);
// The commands that change the settings of `now` to those of `wanted`.
std::vector<std::string> setting_change_commands(const world::System& now,
                                                 const world::System& wanted);
// `wanted` with the settings that commands changed during the run, from `first` to `now`, back at
// their first values. Replaying the commands changes them again at the right times.
world::System with_initial_settings(world::System wanted, const world::System& first,
                                    const world::System& now);
// True if anything other than settings differs.
bool needs_restart(const world::System& now, const world::System& wanted);

// What a run was started from: its lab's text and its settings.
std::string origin_of(const RunView& run);
// Copies settings for the groups that exist in both.
void copy_settings(const world::System& from, world::System& to);

}  // namespace window
