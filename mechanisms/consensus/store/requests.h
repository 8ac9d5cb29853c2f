// Messages between the clients and servers of the replicated key-value store, independent of the
// consensus protocol.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/local_store/outbox.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/step.h"
#include "mechanisms/interfaces/store/kv_operation.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace consensus {

using core::Function;

// A session id is the client's id, with a per-client counter in the low bits.
using clients::kSessionBits;

// A client's request to the key-value store. `session` and `serial` identify retries (Raft paper,
// section 8).
struct Command {
  std::uint64_t session{};
  std::uint64_t serial{};  // Counts the session's operations from 1.
  Function function{};
  std::string key;
  std::string value;
  // For a cas. For a scan, it may hold the points that the range must cover: scanned_points().
  std::string expected;
  // Set by the server that accepts the command: the session limit from here on, so that all servers
  // evict the same sessions. 0: unchanged.
  std::uint32_t max_sessions{};
  storage::Outbox outbox{};
  FIELDS(Command, session, serial, function, key, value, expected, max_sessions, outbox)
};

enum class Status : std::uint8_t {
  ok,        // Success; `value` is the result.
  mismatch,  // No effect: a cas found a different value, or a create found an existing one.
  absent,    // No effect: a cas or delete found no such key.
  expired,   // The session was evicted, so it is unknown whether an earlier attempt was applied.
  // The server is not the leader, or has just stepped down; try `leader`. This does not mean that a
  // write failed: if the server had accepted it, it is in the log and may still commit. A retry is
  // safe only with the same serial number.
  not_leader,
  elsewhere,  // Not applied: the key now belongs to another range.
};
constexpr auto names(Status) {
  return std::array<std::string_view, 6>{"ok",      "mismatch",   "absent",
                                         "expired", "not_leader", "elsewhere"};
}

struct Result {
  Status status{};
  std::optional<std::string> value;
  FIELDS(Result, status, value)
};

struct ClientRequest {
  Command command;
  FIELDS(ClientRequest, command)
  core::CallIds call() const {
    const std::uint64_t operation = clients::make_operation_id(command.session, command.serial);
    return {.operation = operation,
            .number = operation,
            .name = std::string(core::name_of(command.function)),
            .key = command.key};
  }
};
struct ClientReply {
  std::uint64_t session{};
  std::uint64_t serial{};
  Result result;
  core::NodeId leader = core::kNobody;  // The server to try instead, if known.
  static constexpr bool kReply = true;
  FIELDS(ClientReply, session, serial, result, leader)
  // A redirect to a known leader is no failure.
  core::TrafficClass traffic() const {
    const bool failed = result.status == Status::expired ||
                        (result.status == Status::not_leader && leader == core::kNobody);
    return failed ? core::TrafficClass::failed : core::TrafficClass::ordinary;
  }
  core::CallIds call() const { return {0, clients::make_operation_id(session, serial), true}; }
};

}  // namespace consensus
