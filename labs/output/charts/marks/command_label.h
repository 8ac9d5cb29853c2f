// What a command did, as a person would say it: "Cut off products-3", "Cache clock +5 s".
#pragma once
#include <string>

#include "labs/engine/timeline/timeline.h"
#include "labs/engine/world/command.h"

namespace charts {

// `row`: where the command is recorded. A role such as `leader` becomes the node that had it then.
std::string command_label(const world::Command& command, const timeline::Timeline& line,
                          std::size_t row);

}  // namespace charts
