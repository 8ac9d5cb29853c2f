// The interface that a consensus server offers to its owner, the node it is a part of. The servers
// put the owners' commands in a single order, despite crashes and partitions. Each owner changes
// its state only through these commands, so all replicas of the state stay identical (Schneider,
// Implementing Fault-Tolerant Services Using the State Machine Approach, 1990).
//
//   void on_part(core::Step& step, core::Parts<raft::Server, "">& part, std::uint64_t) {
//     for (const auto& news : part.find(0)->drain_notifications()) ..
//   }
//
// store/server.h builds a key-value store on this interface. raft/ and paxos/ implement it.
#pragma once
#include <concepts>
#include <cstdint>
#include <variant>
#include <vector>

#include "mechanisms/core/packed.h"
#include "mechanisms/core/step.h"

namespace consensus {

// A position in that order, from 1. Not every position holds a command.
using Index = std::uint64_t;

// A log is compacted when it has many entries, or when its commands take this many bytes and more
// than the snapshot that replaces them. Snapshots then cost no more than the log does (Ongaro,
// Consensus: Bridging Theory and Practice, 2014, section 5.1.2).
inline constexpr std::uint64_t kLogBytes = 2u << 20;
constexpr bool log_needs_compaction(std::uint64_t log_bytes, std::uint64_t snapshot_bytes) {
  return log_bytes >= kLogBytes && log_bytes >= snapshot_bytes;
}

// However many entries the log has, a large state is not written again for the sake of a few bytes.
// Otherwise each write would cost more as the data grows, until the disk did nothing but snapshots.
constexpr bool is_snapshot_affordable(std::uint64_t log_bytes, std::uint64_t snapshot_bytes) {
  return snapshot_bytes <= kLogBytes || snapshot_bytes <= 4 * log_bytes;
}

// Notifications to the owner, which must handle them in order.
struct DecidedCommand {  // Apply this command.
  Index index = 0;
  core::Packed command;
  friend bool operator==(const DecidedCommand&, const DecidedCommand&) = default;
};
// Replace the state with this snapshot, which this or another server passed to compact().
struct RestoredSnapshot {
  core::Bytes state;
  friend bool operator==(const RestoredSnapshot&, const RestoredSnapshot&) = default;
};
// Serve this read: the state includes everything acknowledged before the read began.
struct ReadReady {
  std::uint64_t read = 0;
  friend bool operator==(const ReadReady&, const ReadReady&) = default;
};
// Leadership is lost: the outcome of accepted but undecided requests is unknown.
struct LeadershipLost {
  core::NodeId leader = core::kNobody;  // The server to try next.
  friend bool operator==(const LeadershipLost&, const LeadershipLost&) = default;
};
using Notification = std::variant<DecidedCommand, RestoredSnapshot, ReadReady, LeadershipLost>;

// The result of a request from the owner.
struct ProposeResult {
  Index index = 0;  // Its position, if it gets decided. 0: this server rejected it.
  core::NodeId instead = core::kNobody;  // If rejected: the server to try, if known.
  explicit operator bool() const { return index != 0; }
};

template <class A>
concept Agreement = requires(A server, const A const_server, core::Step& step, core::Packed command,
                             std::uint64_t read, core::Bytes state) {
  { server.propose(step, command) } -> std::same_as<ProposeResult>;
  { server.read(step, read) } -> std::same_as<ProposeResult>;  // Any id; returned in Readable.
  { server.drain_notifications() } -> std::same_as<std::vector<Notification>>;
  // The log has grown long: the owner should pass in a snapshot of its state, which replaces
  // everything decided so far.
  { const_server.wants_snapshot(step) } -> std::same_as<bool>;
  server.compact(step, state);
  { const_server.leader() } -> std::same_as<core::NodeId>;  // As far as it knows.
};

}  // namespace consensus
