#include "app/window/pages/canvas/cells.h"

#include <algorithm>

namespace window {

std::vector<std::size_t> groups_behind(const world::System& system, std::size_t front) {
  std::vector<std::size_t> found{front};
  for (std::size_t next = 0; next < found.size(); ++next)
    for (std::size_t i = 0; i < system.groups.size(); ++i) {
      const bool follows = is_connected(system, found[next], i) ||
                           system.groups[i].owner == system.groups[found[next]].name;
      if (follows && std::ranges::count(found, i) == 0) found.push_back(i);
    }
  found.erase(found.begin());
  return found;
}

bool is_behind_cell_router(const world::System& system, std::size_t which) {
  for (std::size_t i = 0; i < system.groups.size(); ++i)
    if (system.groups[i].kind->descriptor.routes_to_cells &&
        std::ranges::count(groups_behind(system, i), which) > 0)
      return true;
  return false;
}

void set_cells(world::Group& group, std::size_t cells) {
  group.count = group.count / group.cells * cells;
  group.cells = cells;
}

}  // namespace window
