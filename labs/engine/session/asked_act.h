// Whether a command is the act that a step asks for.
#pragma once
#include "labs/engine/world/world.h"
#include "labs/guide/lab.h"

namespace session {

enum class Act : std::uint8_t {
  asked,  // Like one of the step's own: the same fault or setting, at a node that the step means.
  harmless,  // A mark, or one of the step's controls.
  detour
};

// Amounts are the person's choice: the goals judge them. A step means exactly the nodes that its
// commands name, or any of a role or an `any` group. Call it before the command is
// applied, since that may change the roles.
Act classify_act(const guide::LabStep& step, const world::Command& command,
                 const world::World& world);

}  // namespace session
