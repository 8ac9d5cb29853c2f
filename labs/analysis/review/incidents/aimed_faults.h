// Random faults seldom strike the very nodes that hold a contended key, and seldom in the right order. So
// a search goes on with schedules that are aimed at the weak spots of a system.
#pragma once
#include "labs/analysis/review/requirements.h"
#include "labs/analysis/trials/fault_schedule.h"

namespace review {

inline constexpr char kResumeUsers[] = "load on";

// For how long the users of a search send their requests.
core::Duration search_length(const world::System& system);

struct Aim {
  enum class Timing : std::uint8_t {
    exact,             // No lull is added, and no TTL is shortened.
    usual,             // As with random faults.
    awaits_reactions,  // Its longest fault lasts until the system has acted on it.
  };

  check::Episodes (*episodes)(const world::World&) = nullptr;  // None if there is no such spot.
  std::size_t runs = 0;
  Timing timing{};
};

std::vector<Aim> aims_at_lost_writes();
std::vector<Aim> aims_at_consistency(const world::System& system, Consistency required);

}  // namespace review
