// A small picture generated from a lab: its largest group as a ring, the other groups next to it,
// and the faults that its steps inject. The result is plain shapes for the caller to scale.
#pragma once
#include <vector>

#include "labs/engine/world/system.h"
#include "labs/guide/lab.h"

namespace window {

// Coordinates range from -1 to 1.
struct EmblemShape {
  enum class Kind : std::uint8_t {
    link,
    broken_link,
    node,
    chosen_node,
    lost_node,
    small_node,
    cut,
    clock,
    disk
  } kind{};
  float x = 0, y = 0;
  float to_x = 0, to_y = 0;  // For links and cuts: the other end.
  float size = 0;            // Of nodes.
};

struct LabFaults {  // What a lab's steps do.
  bool cuts = false, crashes = false, clocks = false, disks = false;
};
LabFaults faults_in_lab(const guide::Lab& lab);
std::vector<EmblemShape> make_emblem(const world::System& system, const LabFaults& deeds);

}  // namespace window
