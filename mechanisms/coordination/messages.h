// The client-server and server-server messages of a coordination service.
//
// A client is connected to any one server at a time. That server serves reads from its own copy,
// which may be stale. It forwards changes to the leader and replies once it has applied them
// itself, so a client reads its own writes.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/coordination/state.h"
#include "mechanisms/coordination/watch_table.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/step.h"

namespace coordination {

// Identifies a session and its connection. A client that moves to another server increments the
// number.
struct SessionHeader {
  SessionId session{};
  std::uint64_t connection{};
  std::uint64_t call{};   // 0: concerns the connection itself.
  std::uint64_t heard{};  // Events up to this number have arrived.
  Index seen{};  // The client has seen the state at this index, and must not see an older one.
  FIELDS(SessionHeader, session, connection, call, heard, seen)
};

// Unique within a run, like the operation it belongs to.
constexpr std::uint64_t call_id(const SessionHeader& line) {
  return line.session << 20 | (line.call & 0xfffff);
}

// Opens a session, or resumes it on this server.
struct Hello {
  SessionHeader line{};
  std::uint64_t secret{};
  core::Duration timeout{};  // 0: the session already exists.
  std::vector<Watch> watches{};
  FIELDS(Hello, line, secret, timeout, watches)
};
struct Transact {
  SessionHeader line{};
  std::vector<Change> changes{};
  FIELDS(Transact, line, changes)
  core::CallIds call() const { return {call_id(line), call_id(line), false}; }
};
struct Read {
  SessionHeader line{};
  std::string path{};
  bool sync{};   // Wait until this server has every change acknowledged so far.
  bool list{};   // Also return the children.
  bool watch{};  // Set a watch: on the children with `list`, otherwise on the node.
  Index at{};    // Read as of this index; 0: the current state.
  // As in etcd: read the keys (keys.h) from `path` up to this one, as clients::format_rows() has them.
  std::optional<std::string> until{};
  FIELDS(Read, line, path, sync, list, watch, at, until)
  core::CallIds call() const { return {call_id(line), call_id(line), false}; }
};
// Keeps the session alive. The reply confirms that the leader has seen it.
struct KeepAlive {
  SessionHeader line{};
  std::uint64_t number{};  // The session's number; both fields are echoed.
  core::Time sent{};       // By the client's clock.
  FIELDS(KeepAlive, line, number, sent)
};
struct Bye {
  SessionHeader line{};
  FIELDS(Bye, line)
};

struct WatchEvent {
  std::uint64_t number{};  // The connection number.
  Index index{};
  NodeEvent happened{};
  FIELDS(WatchEvent, number, index, happened)
};
struct ReadResult {
  std::string data{};
  Stat stat{};
  std::vector<std::string> children{};
  FIELDS(ReadResult, data, stat, children)
};
// The session lasts at least this long after the client sent its KeepAlive.
struct Lease {
  std::uint64_t number{};
  core::Time sent{};
  core::Duration length{};
  core::Time ends{};  // By the service's clock, for display; the client's clock may differ.
  FIELDS(Lease, number, sent, length, ends)
};
struct SessionReply {
  SessionHeader line{};  // As in the request.
  Status status{};
  Index index{};  // The index of the state this reply reflects.
  // All unacknowledged events, so that none arrives after the data it announces.
  std::vector<WatchEvent> events{};
  std::vector<ChangeResult> done{};   // For a Transact.
  std::optional<ReadResult> found{};  // For a Read.
  std::optional<Lease> lease{};       // For a KeepAlive.
  static constexpr bool kReply = true;
  FIELDS(SessionReply, line, status, index, events, done, found, lease)
  core::CallIds call() const { return {0, line.call == 0 ? 0 : call_id(line), true}; }
};

// --- To the leader.

struct Propose {
  Command command{};
  FIELDS(Propose, command)
};
// Reports the clients that were heard from, and asks the leader to confirm its leadership and log
// position.
struct Confirm {
  std::uint64_t round{};
  std::vector<SessionId> sessions{};
  FIELDS(Confirm, round, sessions)
};
struct Confirmed {
  std::uint64_t round{};
  Index index{};
  std::vector<SessionId> sessions{};  // Those that have not expired.
  FIELDS(Confirmed, round, index, sessions)
};

}  // namespace coordination
