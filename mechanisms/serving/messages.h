// The messages of the request path. Users, proxies, services, caches and shards share one protocol,
// so they can be chained in any order.
#pragma once
#include <array>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/local_store/outbox.h"
#include "mechanisms/core/step.h"
#include "mechanisms/interfaces/session_token.h"
#include "mechanisms/partitioning/table.h"
#include "mechanisms/resilience/shedding_queue.h"

namespace serving {

using core::Step;

using core::Function;  // operations.h applies those of a store.

// Whether it may write.
constexpr bool is_write(Function f) {
  return f != Function::get && f != Function::scan && f != Function::find;
}

struct Request {
  std::uint64_t id{};  // The caller's ID for this attempt, echoed in the reply.
  // The user's operation, the same on every hop and attempt: the idempotency key.
  std::uint64_t operation{};
  Function function{};
  // A scan covers the keys from `key` up to `value`. A txn is in `value`, and `key` is its first.
  std::string key, value;
  std::uint64_t user{};        // The originating user.
  std::uint64_t connection{};  // The user's connection.
  resilience::Criticality criticality = resilience::Criticality::critical;
  // Time left until the deadline; a duration, as in gRPC, so clocks are not compared. 0: none.
  core::Duration patience{};
  std::uint32_t attempt{};      // 0: the first attempt.
  std::uint64_t version{};      // For a put into a cache: the value's version.
  partitioning::Epoch epoch{};  // The shard epoch that the caller knows, if any.
  // For a cache: a put with a lease is a fill; a delete with a lease returns it because no value
  // was found. 0: an ordinary write.
  std::uint64_t lease{};
  partitioning::Range within{};  // For one shard of a multi-shard scan: only these points.
  std::string expected{};        // For a cas.
  std::string endpoint{};        // For a call; for a `send`, the topic.
  // The user's operation, if a handler made this request on its behalf and `operation` is its own.
  std::uint64_t trace{};
  std::map<std::string, std::string> headers{};  // As in HTTP, with names in lower case.
  interfaces::SessionToken session{};            // What its user has seen.
  storage::Outbox outbox{};                      // For a store to commit with this update.
  std::uint32_t shard{};  // Of a service, from 1, if the call is scattered. 0: that of its key.
  FIELDS(Request, id, operation, function, key, value, user, connection, criticality, patience,
         attempt, version, epoch, lease, within, expected, endpoint, trace, headers, session,
         outbox, shard)
  // Empty if it has none.
  std::string_view header(std::string_view name) const {
    for (const auto& [header_name, text] : headers)
      if (header_name == name) return text;
    return {};
  }
  std::uint64_t tenant() const { return user >> 32; }  // The load generator of its user.
  std::uint64_t trace_id() const { return trace != 0 ? trace : operation; }
  core::TrafficClass traffic() const {
    return attempt > 0 ? core::TrafficClass::again : core::TrafficClass::ordinary;
  }
  core::CallIds call() const {
    return {.operation = trace_id(),
            .number = id,
            .function = function,
            .name = function == Function::call ? endpoint : std::string(core::name_of(function)),
            .key = key};
  }
};

enum class Status : std::uint8_t {
  ok,
  absent,       // There is no such key.
  overloaded,   // Rejected on arrival: the queue was full or too slow.
  limited,      // Rejected on arrival by a limit. `retry_after` says when to retry.
  late,         // Not done: the deadline has passed.
  unavailable,  // Not done: no target was available, or a breaker or bulkhead blocked the call.
  failed,       // Not done: an error.
  timed_out,    // A target did not answer; it may have been done.
  moved,        // Not done: the key is owned elsewhere. `newer` says where.
  conflict,     // Not done: another request has used this operation's number.
  // No effect: a cas or a txn found another value, a create found one, or an add found no number.
  mismatch,
  unsupported,      // Not done, and a retry will not help. `value` says why.
  aborted,          // Not done: it conflicted with another transaction. A retry may succeed.
  standby,          // Not done: this node is not in service. Ask another.
  unauthenticated,  // Not done: it has no valid token.
  forbidden,        // Not done: its token does not allow this.
};
constexpr auto names(Status) {
  return std::array<std::string_view, 16>{
      "ok",      "absent",    "overloaded",      "limited",  "late",     "unavailable",
      "failed",  "timed_out", "moved",           "conflict", "mismatch", "unsupported",
      "aborted", "standby",   "unauthenticated", "forbidden"};
}
constexpr bool is_denied(Status s) {
  return s == Status::unauthenticated || s == Status::forbidden;
}
constexpr bool is_answered(Status s) {
  return s == Status::ok || s == Status::absent || s == Status::mismatch;
}

struct Reply {
  std::uint64_t id{};  // The request's ID.
  Status status{};
  std::string value;  // The result of a get or a txn; the new value after an append, add or insert.
  // The value's version, or that of all values that a txn wrote; higher is newer. 0: unknown.
  std::uint64_t version{};
  core::Duration age{};  // How long it has been cached.
  core::Duration retry_after{};
  std::vector<std::pair<std::string, std::string>> items;  // A scan's results.
  std::vector<std::string> missing;  // The shards that did not answer the scan in time.
  std::vector<partitioning::Shard> newer;
  // From a cache: fetch the value and fill it using this lease. 0: not needed.
  std::uint64_t lease{};
  std::vector<std::string> siblings{};  // Further values of a get, from concurrent writes.
  std::string reason{};                 // Where and why it failed, if that was behind the sender.
  interfaces::SessionToken session{};   // What the request has seen.
  static constexpr bool kReply = true;
  FIELDS(Reply, id, status, value, version, age, retry_after, items, missing, newer, lease,
         siblings, reason, session)
  core::TrafficClass traffic() const {
    return is_answered(status) || status == Status::moved || status == Status::standby
               ? core::TrafficClass::ordinary
               : core::TrafficClass::failed;
  }
  core::CallIds call() const { return {0, id, true}; }
};

inline Reply make_reply(Status status, std::string reason = "") {
  Reply reply;
  reply.status = status;
  reply.reason = std::move(reason);
  return reply;
}

// An active health check and its reply, which reports the percentage of busy workers.
struct Probe {
  std::uint64_t id{};
  FIELDS(Probe, id)
};
struct ProbeReply {
  std::uint64_t id{};
  bool healthy{};
  std::uint32_t busy_percent{};
  bool standby{};  // It is not in service, which is no failure.
  static constexpr bool kReply = true;
  FIELDS(ProbeReply, id, healthy, busy_percent, standby)
};

// A key has a newer value, so older cached values are invalid.
struct Invalidate {
  std::string key;
  std::uint64_t version{};
  FIELDS(Invalidate, key, version)
};

// Requests the routing table. The reply is a partitioning::Table.
struct AskTable {
  FIELDS(AskTable)
};

// Service discovery: a caller asks a registry (mechanisms/membership/discovery) for the service's
// instances.
struct Lookup {
  FIELDS(Lookup)
};
struct Instances {
  std::vector<core::NodeId> healthy;
  core::Duration ttl{};  // How long the caller may use this list before it asks again.
  bool is_route{};  // Anycast: the address stays the same, so no cache can hold the change back.
  FIELDS(Instances, healthy, ttl, is_route)
};

}  // namespace serving
