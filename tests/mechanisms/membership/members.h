// A group of members for tests: N1, N2, ..
#pragma once
#include "mechanisms/membership/invariants.h"
#include "tests/mechanisms/small_world.h"

namespace membership {

using namespace std::chrono_literals;

inline Settings with(DetectorType detector) {
  Settings settings;
  settings.detector = detector;
  return settings;
}

class Members : public small_world::Group<Member, Invariants> {
 public:
  Members(std::size_t count, const Settings& settings, std::uint64_t seed = 1)
      : Group(count, settings, seed, {.name_prefix = "N"}) {}

  Belief belief(core::NodeId of, core::NodeId about) { return node(of).peers().at(about).belief; }
  // How many live nodes consider this node dead.
  std::size_t mourners(core::NodeId dead) {
    return static_cast<std::size_t>(std::count_if(ids.begin(), ids.end(), [&](core::NodeId id) {
      return id != dead && up(id) && belief(id, dead) == Belief::dead;
    }));
  }
};

}  // namespace membership
