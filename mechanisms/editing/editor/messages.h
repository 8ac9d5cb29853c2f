// What editors send to each other, and what their callers send to them.
#pragma once
#include "mechanisms/core/operation.h"
#include "mechanisms/editing/fugue.h"
#include "mechanisms/editing/last_write.h"
#include "mechanisms/editing/transformation.h"

namespace editing {

// One keystroke, for the two rules that exchange operations.
struct Change {
  Stamp stamp{};
  IdSpan typed{};  // The ids that it uses up, under every rule.
  Fugue::Operation fugue{};
  Transformation::Operation transformation{};
  FIELDS(Change, stamp, typed, fugue, transformation)
};

struct Edits {
  std::vector<Change> changes{};  // In causal order.
  LastWrite last_write{};
  Version version{};  // The sender's.
  FIELDS(Edits, changes, last_write, version)
};

struct EditsReply {
  static constexpr bool kReply = true;
  Version version{};
  FIELDS(EditsReply, version)
};

// Types `text` at a place that `key` chooses.
struct TextRequest {
  std::uint64_t number{}, trace{};
  std::string key{}, text{};
  FIELDS(TextRequest, number, trace, key, text)
  core::CallIds call() const { return {.operation = trace, .number = number}; }
};

struct TextReply {
  static constexpr bool kReply = true;
  std::uint64_t number{};
  std::optional<std::string> text{};  // The whole document; nothing if the edit was refused.
  FIELDS(TextReply, number, text)
  core::CallIds call() const { return {.number = number, .answer = true}; }
};

}  // namespace editing
