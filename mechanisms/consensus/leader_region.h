// A leader that is outside its preferred region hands over to a server inside it, as soon as one
// responds. Elections ignore the preference, so the loss of that region stops nothing.
#pragma once
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"

namespace consensus {

inline constexpr core::Setting kLeaderRegion{
    "leader_region", "", "", "",
    "The region in which the leader should be, while a server there responds."};

// Whether a transfer from this server to that one would enter the region, or leave it.
inline bool enters_region(const core::Step& step, core::NodeId to, core::Region region) {
  return step.here.region != region && step.locations.of(to).region == region;
}
inline bool leaves_region(const core::Step& step, core::NodeId to, core::Region region) {
  return step.here.region == region && step.locations.of(to).region != region;
}

}  // namespace consensus
