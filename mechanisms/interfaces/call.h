// How a node uses a store, a topic or a lock without knowing its protocol.
//
// The callee decides how it is called. Finding the leader, keeping a session, collecting f + 1
// replies or batching for a log is the job of its *client library*, which runs inside the caller,
// as in real systems. A library is written like any node (core/step.h), without durable state,
// and is listed beside its kind: `catalog::add<Server, Library>(..)`. The host makes one
// for each connection and shard. Its roster has the caller as `self`, and the servers as its only
// upstream.
//
// The caller and its library exchange the messages below. The caller sends to the address in
// core::Connection::libraries, and the library to `self`. Both arrive within the same step, and
// never touch the network.
#pragma once
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/local_store/outbox.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/time.h"
#include "mechanisms/interfaces/session_token.h"

namespace interfaces {

//   store   a function of interfaces/store/perform.h
//           `scan` covers the keys from `key` up to `value` (interfaces/store/scan.h).
//           `statements` runs those in `value`, and returns what they read and wrote, for Elle.
//           `find` returns the keys of the rows with `value`; `key`, if any, should be among them.
//   topic   `send` publishes `value` under `key` to `topic`
//   lock    `acquire` waits for the lock `key` on behalf of the holder named `value`, and returns a
//           fencing token that is greater than any earlier one for this lock. `release` with the
//           same key and value gives it back, or stops waiting for it.
struct Call {
  std::uint64_t id{};     // Echoed in the result.
  std::uint64_t trace{};  // The user's operation that it serves.
  std::uint64_t user{};   // Who has made that operation.
  core::Function function{};
  std::string key{}, value{};
  std::string expected{};  // For a cas.
  std::string topic{};
  core::Duration timeout{};  // Nobody waits for it any longer, so the library stops retrying.
  SessionToken session{};
  storage::Outbox outbox{};  // To be committed with an update.
  FIELDS(Call, id, trace, user, function, key, value, expected, topic, timeout, session, outbox)
};

enum class CallStatus : std::uint8_t {
  ok,
  absent,       // There is no such key.
  mismatch,     // No effect: its condition did not hold.
  aborted,      // No effect: it conflicted with another transaction. A retry may succeed.
  unavailable,  // No effect: the callee refused it, or could not be reached.
  unsupported,  // No effect, and a retry will not help.
  unknown,      // It may have taken effect, or may do so later.
};
constexpr auto names(CallStatus) {
  return std::array<std::string_view, 7>{"ok",          "absent",      "mismatch", "aborted",
                                         "unavailable", "unsupported", "unknown"};
}

// At most one for each call.
struct CallResult {
  std::uint64_t id{};
  CallStatus status{};
  std::string value{};                  // Of a get, an add or a txn; or a lock's token.
  std::vector<std::string> siblings{};  // The values of concurrent writes.
  std::uint64_t version{};              // Of the key: higher is newer. 0: the store does not say.
  // For a failure, a clause that follows the callee's name: "has too few replicas".
  std::string reason{};
  std::string position{};  // In the order of the whole store, as in core::Completion::version.
  SessionToken session{};
  std::vector<std::pair<std::string, std::string>> rows{};  // Of a scan.
  FIELDS(CallResult, id, status, value, siblings, version, reason, position, session, rows)
};

// The library has found that a holder's lease may have ended.
struct LockLost {
  std::string key, holder;
  FIELDS(LockLost, key, holder)
};

// Each message of the topic goes to one member of each group, at least once.
struct Subscribe {
  std::string topic, group;
  FIELDS(Subscribe, topic, group)
};
// Leaves the group. Messages that are already on their way are still delivered.
struct Unsubscribe {
  FIELDS(Unsubscribe)
};
struct Delivery {
  std::uint64_t id{};     // Echoed in the acknowledgement.
  std::uint64_t trace{};  // That of the call that published it.
  std::string topic, key, value;
  bool to_all_members{};  // Unlike the usual message, it goes to each member of the group.
  FIELDS(Delivery, id, trace, topic, key, value, to_all_members)
};
// Exactly one for each delivery, unless the node crashes.
struct Acknowledge {
  std::uint64_t id{};
  bool processed{};  // Otherwise the message is delivered again, after a pause.
  FIELDS(Acknowledge, id, processed)
};

}  // namespace interfaces
