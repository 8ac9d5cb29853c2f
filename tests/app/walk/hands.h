// Gives a command as a person with a mouse does: with a setting's control, or a menu of the stage.
#pragma once
#include "labs/engine/world/command.h"
#include "tests/app/walk/visitor.h"

namespace window {

// Throws if the window has no control for it, or if the control does nothing.
void give_by_hand(Visitor& visitor, const world::Command& command);

}  // namespace window
