// Client operations as a checker sees them: an invocation, and possibly a later completion.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"

namespace core {

// The start of a client operation.
struct Invocation {
  std::uint64_t id{};       // Unique in the run.
  std::uint64_t process{};  // The logical client. It has at most one open operation and is not reused after `unknown`.
  std::string function;     // "get", "put", "append", "cas", "delete", "read", "write", ...
  std::string key;
  std::string value;     // The value written; empty for reads.
  std::string expected;  // The value that a cas compares with; otherwise empty.
  FIELDS(Invocation, id, process, function, key, value, expected)
};

enum class Outcome : std::uint8_t {
  ok,       // It took effect, and `value` is the response.
  failed,   // It definitely did not take effect.
  unknown,  // No response: it may have taken effect, may do so later, or never.
};
constexpr auto names(Outcome) { return std::array<std::string_view, 3>{"ok", "failed", "unknown"}; }

struct Completion {
  std::uint64_t id{};
  Outcome outcome{};
  std::optional<std::string> value{};   // A read's result; empty if the key was absent or it was not a read.
  std::vector<std::string> siblings{};  // Other values that a read returned, from concurrent writes.
  std::string version{};                // The value's position in the system's own order: "3.17" is
                                        // epoch 3, position 17; empty if not reported. Higher numbers are later.
  FIELDS(Completion, id, outcome, value, siblings, version)
};

// Identifies a message's operation and the call between two nodes that it begins or ends. Messages that provide `core::Call
// call() const` can be traced through all nodes.
struct Call {
  std::uint64_t operation = 0;  // Not needed in a response.
  std::uint64_t number = 0;     // Chosen by the caller and echoed in the response.
  bool answer = false;
};

}  // namespace core
