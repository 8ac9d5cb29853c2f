// What handlers can get wrong above a store that keeps all its promises:
//
//   doubled effect   one request adds twice, because a call was retried or a message came again
//   lost update      two requests read the same value, and each writes as if the other had not
//   dual write       a row is written, and the message that should follow it is not published
//
// A design may accept any of them, so they raise an alert, and violate nothing.
#pragma once
#include "labs/engine/world/effects/effect_check.h"

namespace world {

// A check waits this long for what would clear a suspicion, such as a compensation.
inline constexpr core::Duration kGracePeriod = std::chrono::seconds(3);

std::unique_ptr<EffectCheck> make_hazard_check(core::Weakness hazard);

}  // namespace world
