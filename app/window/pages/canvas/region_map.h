// The frames below the canvas's boxes, which show where each group's nodes are. A box cannot lie in
// a frame itself, because one group may span several regions.
#pragma once
#include <set>

#include "app/window/pages/canvas/draft.h"
#include "app/window/panels/topology/regions/frames.h"

namespace window {

struct RegionMap {
  // The nodes that one group has in one zone.
  struct Chip {
    std::size_t group = 0, count = 0;
    core::Location zone{};
    Box box{};
  };

  std::set<core::Region> regions;  // Also those that have been added, and are still empty.
  PlaceFrames frames;
  std::vector<Chip> chips;

  void lay_out(const Draft& draft);
};

// `spreads`: it also stays where it is.
void place_group(Draft& draft, std::size_t group, core::Location to, bool spreads);
// Moves one node of each shard, or one whole cell.
void move_one_node(Draft& draft, std::size_t group, core::Location from, core::Location to);
void remove_region(Draft& draft, core::Region region);

}  // namespace window
