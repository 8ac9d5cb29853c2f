// Histories from stores of known strength, for the checkers' tests and benchmark: small replicated
// stores, each exactly as strong as its name says. Each client uses its own replica, except in the
// eventual store.
#pragma once
#include <optional>

#include "labs/analysis/check/history_generator.h"
#include "labs/analysis/check/promise.h"

namespace check {

enum class StoreConsistency : std::uint8_t {
  // Writes go through one log; each replica reads the prefix it has (Attiya and Welch 1994).
  sequential,
  causal,    // Writes arrive after their dependencies; the highest Lamport time wins.
  siblings,  // The same, but concurrent writes are both kept.
  fifo,      // Only each writer's order is preserved; the highest Lamport time wins.
  eventual,  // Writes arrive in any order, each operation goes to any replica, and clocks differ.
};
constexpr auto names(StoreConsistency) {
  return std::array<std::string_view, 5>{"sequential", "causal", "siblings", "fifo", "eventual"};
}

// The promises that every history of the store keeps.
std::vector<Promise> promises_kept_by(StoreConsistency store);

// Clients put and get distinct values. At the end, everything is delivered, writes stop, and each
// client reads each key.
History generate_history(StoreConsistency store, const WorkloadShape& shape, core::Rng& rng);

// The same history with one result changed to break the promise; nullopt if the history offers no
// place for that.
std::optional<History> inject_violation(const History& history, Promise promise, core::Rng& rng);

}  // namespace check
