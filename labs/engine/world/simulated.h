// The simulated world: deterministic, in virtual time, and copyable. The same system, seed and
// commands produce the same events, byte for byte, on every machine and compiler; a copy continues
// exactly as the original would.
#pragma once
#include "labs/engine/world/world.h"
#include "mechanisms/core/text.h"

namespace world {

class SimulatedWorld final : public World {
 public:
  using World::World;
  SimulatedWorld(const SimulatedWorld& other)
      : World(other), at_this_moment_(other.at_this_moment_) {
    bind_checkers();
  }

  // Runs everything due up to and including `end`. Throws BadCommand if time is stuck: more than a
  // million events at one instant.
  void run_until(core::Time end) override {
    run_until(end, [] { return false; });
  }
  // The same, but calls `enough` after each event. If that returns true, it stops at that event's
  // time, leaves the rest pending, and returns false.
  template <class Enough>
  bool run_until(core::Time end, Enough enough) {
    ensure_started();
    while (!queue().empty() && queue().top().at <= end) {
      dispatch_one();
      if (enough()) return false;
    }
    if (now_ < end) now_ = end;
    return true;
  }

  // Runs the next event, whenever it is due; false if there is none.
  bool run_one() {
    ensure_started();
    if (queue().empty()) return false;
    dispatch_one();
    return true;
  }

 private:
  // A system in which nothing takes time would never advance.
  static constexpr std::uint64_t kAtOneMoment = 1'000'000;

  void dispatch_one() {
    if (queue().top().at > now_) at_this_moment_ = 0;
    else if (++at_this_moment_ > kAtOneMoment)
      throw BadCommand("simulated time is stuck at " + core::text(now_.time_since_epoch()) +
                       ": more than 1,000,000 events happened at this instant. Give the links a "
                       "delay, the disks a " +
                       "sync time, or the clients a think time");
    dispatch_next();
  }

  std::uint64_t at_this_moment_ = 0;
};

}  // namespace world
