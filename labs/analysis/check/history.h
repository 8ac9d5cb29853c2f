// What clients saw: their operations, and the order in which these began and ended. Built from a
// recording or read from a file, and checked by promise.h.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "mechanisms/core/operation.h"

namespace check {

// A malformed history, such as a process with two open operations, or an end without a beginning.
struct BadHistory : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct Operation {
  static constexpr std::uint64_t kNever = ~std::uint64_t{0};

  std::uint64_t id = 0;  // As in the recording; for a file, n for the nth operation to begin.
  std::uint64_t process = 0;
  core::Function function{};
  std::string key, value, expected;  // As core::Invocation.
  core::Outcome outcome = core::Outcome::unknown;
  std::optional<std::string> result;  // What a read returned; none: absent.
  std::vector<std::string> siblings;  // Other values returned with it.
  // The system's version of the value read or written, as in core::Completion.
  std::string version;
  // false: the value was not reported. An ok read may then have read anything, and a failed cas,
  // create or delete simply did not happen. Otherwise such a failure is an observation: the
  // expected value was not there.
  bool result_known = true;
  std::uint64_t call = 0;      // Position among all beginnings and ends, from 1.
  std::uint64_t line = 0;      // Its line in the source file; 0: not from a file.
  std::uint64_t end = kNever;  // kNever: unknown; it may take effect at any later time, or never.
};

// The value that an operation requires before it writes: none for a create, and no holder for an
// acquire.
inline std::optional<std::string> precondition_value(const Operation& o) {
  return o.function == core::Function::create || o.function == core::Function::acquire
             ? std::nullopt
             : std::optional(o.expected);
}

class History {
 public:
  void begin(const core::Invocation& invocation, std::uint64_t line = 0);
  void end(const core::Completion& completion, bool result_known = true);
  // Some histories report absent values as empty ones.
  bool empty_is_absent = false;
  // Some histories are incomplete and only good for counting; an end without a beginning is
  // ignored.
  bool has_gaps = false;

  // Declares that writes have stopped, and that every write has had time to propagate.
  void mark_quiescent() { quiet_ = position_; }
  std::optional<std::uint64_t> quiescent_since() const { return quiet_; }

  // The history as of the nth beginning or end. Operations that had not ended by then are unknown.
  History prefix_until(std::uint64_t position) const;

  // The checkers assume that every key is absent at first. For a store with initial data, this gives
  // an equivalent history in which that is so. It may have more operations, all at the beginning.
  bool has_initial_values() const { return !initial_.empty(); }
  History from_empty_store() const;

  const std::vector<Operation>& operations() const { return operations_; }
  std::uint64_t event_count() const { return position_; }

 private:
  std::vector<Operation> operations_;
  std::map<std::string, std::string> initial_;   // As in core::Invocation.
  std::map<std::uint64_t, std::size_t> open_;    // Operation id -> index.
  std::map<std::uint64_t, std::uint64_t> busy_;  // Process -> its open operation's id.
  std::uint64_t position_ = 0;
  std::optional<std::uint64_t> quiet_;
};

// A one-line description: `get k1 -> "v3" by process 5`.
std::string format_operation(const Operation& operation);
// Whether the operation is read-only.
bool is_read(const Operation& operation);
// Whether this command is `mark quiet`, possibly followed by more words.
bool is_quiet_mark(std::string_view command);

}  // namespace check
