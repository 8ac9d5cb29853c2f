// State that exists only while a replica has a role: a primary's view of its replicas and clients,
// a replica's incoming data.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "mechanisms/replication/single_leader/messages.h"

namespace single_leader {

// A client waiting for a reply.
struct WaitingClient {
  core::NodeId node = core::kNobody;
  std::uint64_t session = 0, serial = 0;
  core::Time began{};
  friend bool operator==(const WaitingClient&, const WaitingClient&) = default;
};
struct FollowerState {
  std::optional<Snapshot> incoming;  // The chunks received so far, in `data`.
  bool handed_over = false;  // It was the primary, and its successor has not announced itself yet:
  std::vector<WaitingClient> turned_away;  // these clients are redirected as soon as it does.
  friend bool operator==(const FollowerState&, const FollowerState&) = default;
};
// The primary's view of a replica.
struct Progress {
  Index match = 0;               // Its log is confirmed to durably match ours up to here.
  Index next = 1;                // The next entry to send.
  std::vector<Index> in_flight;  // The last entry of each unacknowledged message with entries.
  bool probing = true;           // The match point is unknown: send nothing until it replies.
  core::Time anew{};  // When sending last restarted from `match` because messages were lost.
  // When the latest message that it answered was sent: not fenced until then.
  core::Time vouched{};
  bool vouches = false;  // `vouched` is valid.
  Index applied = 0;
  bool copying = false;      // The image is being sent to it,
  std::uint64_t offset = 0;  // from this offset;
  core::Time chunk_sent{};   // when that chunk was sent.
  friend bool operator==(const Progress&, const Progress&) = default;
};
struct HandOver {  // Step down as soon as the successor has the whole log.
  core::NodeId successor = core::kNobody, monitor = core::kNobody;
  Epoch epoch = 0;  // The next.
  friend bool operator==(const HandOver&, const HandOver&) = default;
};
struct OutgoingSnapshot {  // The snapshot sent to replicas that need one.
  Index index = 0;         // 0: none.
  std::uint64_t log_bytes = 0;
  core::Bytes data;
  friend bool operator==(const OutgoingSnapshot&, const OutgoingSnapshot&) = default;
};
struct PrimaryState {
  std::map<core::NodeId, Progress> others;
  std::map<Index, WaitingClient> waiting;  // Waiting writers, by entry,
  std::map<std::uint64_t, Index> open;     // and their entries, by session.
  // The first entry of its epoch. Nothing is acknowledged until this is replicated: an earlier
  // epoch's entry can still be overwritten, even if it is on enough disks.
  Index begins = 0;
  // Gets wait until this is committed, since it may have been acknowledged earlier.
  Index read_floor = 0;
  bool fallen_back = false;  // Replicas did not acknowledge in time.
  Index settled = 0;         // The end of the log at the last heartbeat.
  bool lease_ended = false;  // The lease's expiry has been logged.
  core::Time vouched{};      // When it sent the last reply known to have reached the monitor;
  bool vouches = false;      // if any.
  OutgoingSnapshot image;
  bool verify = false;  // Checksums are due,
  // and these ranges need rewriting: both once the whole log is applied.
  std::set<std::uint32_t> repairs;
  std::optional<HandOver> hand_over;
  std::vector<std::pair<core::NodeId, Request>> held;  // Writes waiting for either of those.
  friend bool operator==(const PrimaryState&, const PrimaryState&) = default;
};
struct ParkedGet {
  WaitingClient client;
  Command command;
  Position token;
  Index floor = 0;  // On a primary: the entry that must be committed first.
  std::uint64_t number = 0;
  friend bool operator==(const ParkedGet&, const ParkedGet&) = default;
};
struct LogTimeMark {  // The primary's clock when its log ended at `last`.
  core::Time at;
  Index last = 0;
  friend bool operator==(const LogTimeMark&, const LogTimeMark&) = default;
};

}  // namespace single_leader
