// What a lab waits for, evaluated only from the recording. In a step that asks for an action,
// counting starts with its first command. After a condition, ` # WORDS` gives its goal.
//
//   TERM OP VALUE [for DURATION]
//       OP: == != < <= > >=    VALUE: a number, a duration, or another TERM
//   NODE is ROLE | NODE is not ROLE | NODE is down     [for DURATION]
//   heard /TEXT/
//       a note or refusal since the step began contains this text
//   read /TEXT/
//       the latest value that a client has read since the step began is exactly this text
//   no violation | violation | violation /TEXT/
//       the first violated invariant, whose message contains this text
//   PROMISE | not PROMISE
//       the client history of the whole run; PROMISE: linearizable, sequential, causal,
//       causal-memory, weak-causal, read-your-writes, monotonic-reads, monotonic-writes,
//       writes-follow-reads, convergent; for transactions strict-serializable, serializable,
//       snapshot-isolation, read-committed, read-uncommitted
//
// A TERM is one of:
//
//   count(leader)
//       nodes that are up and have this role
//   sum(METRIC) max(METRIC) min(METRIC)
//       over the last value at each node
//   METRIC of NODE
//       NODE: S3, or `leader`: the node in that role with the highest epoch
//   gained(METRIC)
//       how much the sum of a counter has grown since the step began
//   p50(METRIC) p99(METRIC)
//       over a timing's last 1,000 samples in the step; false while there are none
//   ops ok | ops failed | ops unknown
//       client operations with that outcome since the step began
//   sent(MESSAGE) dropped(REASON)
//       messages since the step began; sent(any), dropped(any)
//   epoch of NODE, max(epoch)
//   elapsed
//       time since the step began
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "labs/analysis/check/promise.h"
#include "labs/guide/lab_state.h"

namespace guide {

struct Condition {
  enum class Kind { compare, is_role, heard, read, violation, promise };
  enum class Term {
    number,
    count,
    sum,
    max,
    min,
    of_node,
    gained,
    p50,
    p99,
    ops,
    sent,
    dropped,
    epoch_of,
    max_epoch,
    elapsed
  };
  enum class Op { eq, ne, lt, le, gt, ge };
  // One side of a comparison.
  struct Operand {
    Term term{};
    std::string what;         // The metric, role, message, reason or outcome.
    std::string node;         // METRIC of NODE
    double value = 0;         // For a number. Durations are in ms.
    core::Outcome outcome{};  // For ops.
  };

  std::string text;  // As it was written, without the goal.
  std::string goal;  // The author's words for it. Empty: it is a part of the goal before it.
  int line = 0;
  Kind kind{};
  bool negated = false;  // `no violation`, `not causal`, `is not`.
  // For is_role, heard, read and violation: the role or text, and the node.
  std::string what, node;
  check::Promise promise{};
  Operand left, right;  // Of compare.
  Op op{};
  core::Duration hold{};  // `for`
};

// Throws BadLab.
Condition parse_condition_line(std::string_view line, int number);

// A condition's state at one point in time.
struct ConditionState {
  bool holds = false;
  std::string now;  // The current value, for display: `3`, `12.5 ms`, `nobody`.
};
ConditionState evaluate(const Condition& condition, const LabState& facts);
// The current value of one operand; nullopt if no node matches or nothing was measured.
std::optional<double> evaluate_operand(const Condition::Operand& operand, const LabState& facts);

}  // namespace guide
