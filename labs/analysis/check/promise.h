// The consistency promises: their names, and a single entry point that checks a history against any
// of them.
#pragma once
#include <array>
#include <string>
#include <string_view>

#include "labs/analysis/check/linearizability.h"

namespace check {

// From strongest to weakest. Linearizable implies sequential, which implies both causal and causal
// memory. Neither of those two implies the other, and each implies weakly causal. Causal implies
// the four session guarantees. Convergence concerns the state after writes stop, and nothing above
// implies it. Durability and publication concern the state after a crash, and are checked only if
// asked for.
//
// Next come the isolation levels, which apply to transactions (isolation/isolation.h); each implies
// those below it. Last are the promises about sent and polled messages (messages/messages.h); none
// implies another.
enum class Promise : std::uint8_t {
  linearizable,
  sequential,
  causal,
  causal_memory,
  weak_causal,
  read_your_writes,
  monotonic_reads,
  monotonic_writes,
  writes_follow_reads,
  convergent,
  durable,
  published,
  strict_serializable,
  serializable,
  snapshot_isolation,
  read_committed,
  read_uncommitted,
  lossless,
  duplicate_free,
  ordered,
  phantom_free,
  caught_up,
};
constexpr auto names(Promise) {
  return std::array<std::string_view, 22>{"linearizable",
                                          "sequential",
                                          "causal",
                                          "causal-memory",
                                          "weak-causal",
                                          "read-your-writes",
                                          "monotonic-reads",
                                          "monotonic-writes",
                                          "writes-follow-reads",
                                          "convergent",
                                          "durable",
                                          "published",
                                          "strict-serializable",
                                          "serializable",
                                          "snapshot-isolation",
                                          "read-committed",
                                          "read-uncommitted",
                                          "lossless",
                                          "duplicate-free",
                                          "ordered",
                                          "phantom-free",
                                          "caught-up"};
}
constexpr bool is_isolation_level(Promise promise) {
  return promise >= Promise::strict_serializable && promise <= Promise::read_uncommitted;
}
constexpr bool is_message_promise(Promise promise) { return promise >= Promise::lossless; }

// What it means, in a sentence.
std::string_view describe_promise(Promise promise);
// `causal`, `sequential,causal`, `all` (for single operations), `isolation` (all levels) or
// `messages`. Throws UnknownPromise, which suggests the closest match.
std::vector<Promise> promises_kept_by(std::string_view names);
// All promises that apply to this history's operations.
std::vector<Promise> applicable_promises(const History& history);
struct UnknownPromise : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Throws BadHistory if the model does not support an operation.
Verdict check_promise(const History& history, Promise promise, Model model,
                      const SearchLimits& limits = {});

// `causal`, `not causal`, `unknown`.
std::string format_answer(Promise promise, Verdict::Answer answer);

}  // namespace check
