// Calls can time out although their callee is well, because their time was spent before they left, or on other
// transactions, or on a slow disk. The headline, the reasons of failed requests and the stage all take that cause from here.
#pragma once
#include "labs/engine/outcome/outcome.h"

namespace outcome {

// The failing connections from this group downward, each the worst of its caller. One with at least `enough` failed
// calls counts even if those are few among its calls.
std::vector<const Connection*> failing_path(const Outcome& outcome, std::string group,
                                            std::uint64_t enough = UINT64_MAX);

// The group of users with the most failed requests. Empty if there are no users.
std::string most_failing_users(const Outcome& outcome);

// A reason quotes the group that it blames.
bool blames(const std::string& reason, const std::string& group);

// Whether the contention in their callee is where the time of those calls goes.
bool explains(const Contention& rows, const Connection& calls);

// Its connections and its node belong to the Outcome.
struct Holdup {
  enum class Place : std::uint8_t {
    pool,          // The calls of `slow` wait for their turn at their caller.
    earlier_call,  // They come before the calls that fail.
    queue,         // Requests wait at the overloaded caller of `slow`, which are its longest calls.
    rows,          // They arrive, and get in each other's way at their callee.
    disk,          // Or they wait there for one slow write after another.
  };
  Place place{};
  const Connection *failing = nullptr, *slow = nullptr;
  const NodeLoad* full = nullptr;  // The node with that queue or that disk.
  Contention contention{};         // Over those rows.

  const std::string& group() const {
    return place == Place::pool || place == Place::queue ? slow->caller : slow->callee;
  }
  bool has_slow_callee() const;  // Whether the callee of `slow` takes long enough to be named.
  std::string reason() const;    // "calls from `api` to `rates` wait for a bulkhead slot"
};

// Nullopt if most of the failed requests have had an answer, or if the last callee on the failing path is to blame.
std::optional<Holdup> find_holdup(const Outcome& outcome, const Requests& requests);

// A node only knows which of its calls has timed out. This replaces each reason that blames the wrong callee.
void correct_reasons(Outcome& outcome);

}  // namespace outcome
