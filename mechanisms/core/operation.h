// Client operations as a checker sees them: an invocation, and possibly a later completion.
#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/fields.h"

namespace core {

// What a client operation does.
enum class Function : std::uint8_t {
  // Key-value stores.
  get,
  put,
  append,
  cas,
  del,
  create,  // Writes a value if the key has none. Never part of the automatic load.
  add,     // Adds an integer to a counter and returns the sum. A missing key counts as 0.
  insert,  // Adds a word to a set.
  txn,     // Gets and puts of several keys at once: interfaces/store/transaction.h.
  // Logs and queues.
  send,
  poll,
  // Registers and locks. In Jepsen's histories, they select the checker's model.
  read,
  write,
  acquire,
  release,
  scan,  // Of a range of keys: interfaces/store/scan.h.
  call,  // Of a service's endpoint, by name. In a history, the value is that name.
  // Only some databases have these.
  statements,  // A transaction of interfaces/store/access.h. In a history, it is a `txn`.
  find,        // The keys of the rows that have a value.
};
constexpr auto names(Function) {
  return std::array<std::string_view, 19>{
      "get",  "put",  "append", "cas",     "delete",  "create", "add",  "insert",     "txn", "send",
      "poll", "read", "write",  "acquire", "release", "scan",   "call", "statements", "find"};
}

// The functions of a key-value store come first, so that they can index tables of this size.
inline constexpr std::size_t kStoreFunctionCount = static_cast<std::size_t>(Function::txn) + 1;

constexpr bool is_store_function(Function function) { return function <= Function::txn; }
constexpr bool is_message_function(Function function) {
  return function == Function::send || function == Function::poll;
}
// Whether it returns the value of one key or register.
constexpr bool is_read(Function function) {
  return function == Function::get || function == Function::read;
}
// Whether it is one of a store's operations that change nothing.
constexpr bool is_lookup(Function function) {
  return function == Function::get || function == Function::scan;
}
// Whether it looks for any number of keys. No checker has a model of that.
constexpr bool is_search(Function function) {
  return function == Function::scan || function == Function::find;
}
// Whether it unconditionally replaces the value of one key or register.
constexpr bool is_overwrite(Function function) {
  return function == Function::put || function == Function::write;
}

// The start of a client operation.
struct Invocation {
  std::uint64_t id{};  // Unique in the run.
  // The logical client. It has at most one open operation and is not reused after `unknown`.
  std::uint64_t process{};
  Function function{};
  std::string key;
  std::string value;     // The value written; empty for reads.
  std::string expected;  // The value that a cas compares with; otherwise empty.
  // What those of its keys held before the run began that were not absent then.
  std::map<std::string, std::string> initial{};
  FIELDS(Invocation, id, process, function, key, value, expected, initial)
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
  // A read's result; empty if the key was absent or it was not a read.
  std::optional<std::string> value{};
  // Other values that a read returned, from concurrent writes.
  std::vector<std::string> siblings{};
  // The value's position in the system's own order: "3.17" is epoch 3, position 17; empty if not
  // reported. Higher numbers are later.
  std::string version{};
  // If the request was not served: where and why, such as "`payment` does not answer in time".
  std::string reason{};
  // The application has answered "no", as to a withdrawal without funds. That is not an error.
  bool declined{};
  FIELDS(Completion, id, outcome, value, siblings, version, reason, declined)
};

// Identifies a message's operation and the call between two nodes that it begins or ends. Messages
// that provide `core::CallIds call() const` can be traced through all nodes.
struct CallIds {
  std::uint64_t operation = 0;  // Not needed in a response.
  std::uint64_t number = 0;     // Chosen by the caller and echoed in the response.
  bool answer = false;
  // If the calls for one operation may differ in it, as a cache's get and fill do.
  std::optional<Function> function{};
  // The endpoint or operation that a request asks for, and its key. Either may be empty.
  std::string name{}, key{};
};

}  // namespace core
