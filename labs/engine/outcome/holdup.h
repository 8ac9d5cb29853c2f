// Calls can time out although their callee is well, because their time was spent before they left. The headline,
// the reasons of failed requests and the stage all take that cause from here.
#pragma once
#include "labs/engine/outcome/outcome.h"

namespace outcome {

// The failing connections from this group downward, each the worst of its caller.
std::vector<const Connection*> failing_path(const Outcome& outcome, std::string group);

// The group of users with the most failed requests. Empty if there are no users.
std::string most_failing_users(const Outcome& outcome);

// A reason quotes the group that it blames.
bool blames(const std::string& reason, const std::string& group);

// Its connections belong to the Outcome.
struct Holdup {
  enum class Place : std::uint8_t {
    pool,          // The calls of `slow` wait for their turn at their caller.
    earlier_call,  // They come before the calls that fail.
    queue,         // Requests wait at the overloaded caller of `slow`, which are its longest calls.
  };
  Place place{};
  const Connection *failing = nullptr, *slow = nullptr;
  core::Resource resource{};  // That a queue is for.

  const std::string& group() const {
    return place == Place::earlier_call ? slow->callee : slow->caller;
  }
  bool has_slow_callee() const;  // Whether the callee of `slow` takes long enough to be named.
  std::string reason() const;    // "calls from `api` to `rates` wait for a bulkhead slot"
};

// Nullopt if most of the failed requests have had an answer, or if the last callee on the failing path is to blame.
std::optional<Holdup> find_holdup(const Outcome& outcome, const Requests& requests);

// A node only knows which of its calls has timed out. This replaces each reason that blames the wrong callee.
void correct_reasons(Outcome& outcome);

}  // namespace outcome
