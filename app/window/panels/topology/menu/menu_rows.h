// Rows of the stage's menus.
#pragma once
#include <string>
#include <string_view>

#include "app/window/shell/view.h"

namespace window {

std::string command_help(std::string_view command);

// A row with its label on the left and its command on the right. Returns true when chosen.
bool command_row(const std::string& label, const std::string& command, bool enabled = true);
// Runs its command and closes the menu.
bool issue_command_row(const std::string& label, const std::string& command, ActionQueue& actions,
                       bool enabled = true);

// What the attacker can do on these links, and take from these nodes.
void draw_attack_row(const std::string& links, world::LinkAttack current, ActionQueue& actions);
void draw_theft_rows(const std::string& nodes, const world::Kind* kind, ActionQueue& actions);

}  // namespace window
