// Random faults injected while a world runs, since some wait for an event in it. The resulting
// script alone reproduces the effect. This is a value type: a copy continues from the same point,
// possibly with different faults.
#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "labs/analysis/fuzz/fuzz.h"
#include "labs/analysis/trials/fault_schedule.h"
#include "labs/engine/world/simulated.h"

namespace check {

class FaultInjector : record::Listener {
 public:
  FaultInjector(const Scenario& draw, std::uint64_t seed, core::Rng& rng);
  FaultInjector(const FaultInjector& other) = default;
  FaultInjector& operator=(const FaultInjector&) = delete;

  // Draws the faults from now until `until`,
  void schedule_faults(core::Rng& rng, core::Duration until);
  // and advances to the next relevant time. Returns false if that is not before `end`.
  bool step(core::Rng& rng, core::Duration end);
  // Runs the world even when no fault is waiting for an event.
  void force_simulation() { watches_ = true; }

  const world::SimulatedWorld& world() const { return world_; }
  core::Duration now() const { return now_; }
  const std::vector<std::pair<core::Duration, world::Command>>& script() const { return script_; }

 private:
  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& e, core::BytesView body) override;
  void inject_triggered_fault(core::Rng& rng);

  // A copied world has no listeners, so a copy must register again.
  struct ListenerRegistration {
    ListenerRegistration() = default;
    ListenerRegistration(const ListenerRegistration&) {}
    bool begun = false;
  };

  const Scenario& draw_;
  world::SimulatedWorld world_;
  ListenerRegistration hears_;
  bool watches_ = false;
  core::Duration now_{};
  Storm storm_;                    // With the faults that this seed uses.
  std::vector<Fault> when_taken_;  // Likewise.
  Timetable due_;
  std::vector<std::pair<core::Duration, world::Command>> script_;
  std::vector<record::NameId> roles_;
  std::map<record::NameId, double> epochs_;  // The highest epoch of each role.
  bool taken_ = false;
};

void apply_if_possible(world::World& world, const world::Command& command);

// Explores many situations, remembers each new one, and continues from those it has rarely visited
// (Ecoffet et al., First return, then explore, Nature 2021), so that bugs needing several rare
// events are reached step by step. Returns the attack that violated an invariant, or else the one
// that led to the newest situation.
FaultInjector explore_states(const Scenario& draw, std::uint64_t seed, core::Rng& rng);

}  // namespace check
