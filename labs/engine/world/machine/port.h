// One direction of a network card. Large values take their turns, and other messages slip in between
// their packets, so a video delays the next video but no heartbeat on another connection.
#pragma once
#include <algorithm>

#include "mechanisms/core/time.h"

namespace world {

class Port {
 public:
  // Each returns when the message is through.
  core::Time pass_small(core::Time now, core::Duration length) {
    pass_large(now, length);
    return small_until_ = std::max(small_until_, now) + length;
  }
  core::Time pass_large(core::Time now, core::Duration length) {
    return until_ = std::max(until_, now) + length;
  }

  core::Duration small_backlog(core::Time now) const { return small_until_ - now; }
  core::Duration backlog(core::Time now) const { return std::max(until_, now) - now; }

 private:
  core::Time until_{}, small_until_{};
};

}  // namespace world
