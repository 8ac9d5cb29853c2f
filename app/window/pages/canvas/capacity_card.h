// "Will it hold?": each group's load compared with its capacity, before and during a run.
#pragma once
#include <vector>

#include "app/window/pages/canvas/draft.h"
#include "labs/analysis/capacity/capacity.h"

namespace window {

class CapacityCard {
 public:
  // Draws over the bottom of the current region. `measured` has no groups before the system has
  // run.
  void draw(const world::System& system, const catalog::Capacity& estimate,
            const catalog::Capacity& measured);
  void set_open(bool is_open) { open_ = is_open; }  // Closed, it shows only its verdict.
  // How much of the region it covers.
  float required_height(const world::System& system) const;

 private:
  void draw_rows(const world::System& system, const catalog::Capacity& estimate,
                 const catalog::Capacity& measured, float width);

  bool open_ = true;
};

// A short summary of the estimate: "Up to 870/s. Bottleneck: store".
std::string capacity_verdict(const world::System& system, const catalog::Capacity& estimate);

}  // namespace window
