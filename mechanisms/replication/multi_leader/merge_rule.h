// Between a client's strings and the replicated values: what a read returns after concurrent
// writes, and which operations a write becomes.
#pragma once
#include <array>

#include "mechanisms/core/local_store/outbox.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/replication/crdt/map.h"

namespace multi_leader {

// With the first three, `add` and `insert` read the value and write a new one, as an UPDATE of a
// row does. As in CouchDB, a version that loses is hidden until the next write drops it.
enum class MergeRule : std::uint8_t {
  newest,    // The last write wins.
  siblings,  // A read returns all concurrent writes, until a put replaces them.
  unite,     // A read returns the words of all concurrent writes.
  // `add` changes a counter, and `insert` a set. A put on a set inserts and removes the words that
  // differ. Among other puts, the last wins.
  crdt,
};
constexpr auto names(MergeRule) {
  return std::array<std::string_view, 4>{"newest", "siblings", "union", "crdt"};
}
constexpr bool picks_a_winner(MergeRule rule) {
  return rule == MergeRule::newest || rule == MergeRule::crdt;
}

struct Command {
  core::Function function{};
  std::string key{}, value{};
  // What its client had read. Where siblings are kept, a put or a delete replaces only that.
  std::optional<crdt::VersionVector> context{};
  std::vector<crdt::Dot> own_writes{};  // It also replaces these, which its request has made since.
  storage::Outbox outbox{};
  FIELDS(Command, function, key, value, context, own_writes, outbox)
};

enum class Status : std::uint8_t { ok, absent, mismatch, expired };
constexpr auto names(Status) {
  return std::array<std::string_view, 4>{"ok", "absent", "mismatch", "expired"};
}
struct Result {
  Status status{};
  std::optional<std::string> value{};
  std::vector<std::string> siblings{};
  std::string position{};  // Of the version that was read or written, if versions are ordered.
  std::optional<crdt::Dot> dot{};  // Of a write that had a context.
  FIELDS(Result, status, value, siblings, position, dot)
};

// Nothing if the key is absent; several, the newest first, if it has siblings.
std::vector<std::string> read_value(const crdt::Value& value, MergeRule rule);
// As in core::Completion::version. Empty unless the value is a last-write-wins register.
std::string position_of(const crdt::Value& value, MergeRule rule);

struct PreparedCommand {
  Result result{};
  std::vector<crdt::Operation> operations{};
};
// The half of an update that runs only at its origin (Shapiro et al., 2011).
PreparedCommand prepare(const Command& command, const crdt::Value& value, MergeRule rule,
                        crdt::ReplicaId replica, std::uint64_t stamp);

}  // namespace multi_leader
