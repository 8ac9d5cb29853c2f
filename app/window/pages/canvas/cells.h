// Dividing the boxes of a draft into cells.
#pragma once
#include "app/window/pages/canvas/draft.h"

namespace window {

// All that a group's lines lead to, nearest first, with their companions.
std::vector<std::size_t> groups_behind(const world::System& system, std::size_t front);
bool is_behind_cell_router(const world::System& system, std::size_t which);
// Keeps the number of nodes in each cell.
void set_cells(world::Group& group, std::size_t cells);

}  // namespace window
