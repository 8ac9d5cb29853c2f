// The state that a Raft server has only while it has a certain role.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "mechanisms/consensus/raft/messages.h"
#include "mechanisms/core/time.h"

namespace raft {

struct Follower {
  std::optional<InstallSnapshot> incoming;  // The chunks received so far, in `data`.
  friend bool operator==(const Follower&, const Follower&) = default;
};

struct PreCandidate {  // Asks whether it could win the next term.
  std::set<core::NodeId> votes;
  friend bool operator==(const PreCandidate&, const PreCandidate&) = default;
};

struct Candidate {
  std::set<core::NodeId> votes;
  friend bool operator==(const Candidate&, const Candidate&) = default;
};

// The leader's view of another server.
struct Progress {
  Index match = 0;               // Its log is confirmed to match ours up to here.
  Index next = 1;                // The next entry to send.
  std::vector<Index> in_flight;  // The last entry of each unacknowledged message with entries.
  bool probing = true;           // The match point is unknown: send one message at a time.
  bool heard = false;            // It has replied since the last heartbeat.
  core::Time last_heard{};
  std::uint64_t round = 0;   // The last round that it answered.
  Index snapshot = 0;        // The index of the snapshot being sent to it; 0: none.
  std::uint64_t offset = 0;  // Offset of the next snapshot byte to send.
  friend bool operator==(const Progress&, const Progress&) = default;
};

// A membership change that is waiting for new servers to catch up (thesis, section 4.2.1).
struct MembershipChange {
  Configuration target;
  std::set<core::NodeId> learners;  // Not caught up yet.
  std::uint32_t round = 1;
  Index round_end = 0;  // The last log index when the round began.
  core::Time round_began{};
  friend bool operator==(const MembershipChange&, const MembershipChange&) = default;
};

struct Leader {
  std::map<core::NodeId, Progress> others;
  std::uint64_t round = 0;                   // Counts broadcasts; echoed in replies.
  std::map<std::uint64_t, core::Time> sent;  // When each unconfirmed round was sent.
  std::uint64_t confirmed = 0;               // A majority has answered this round.
  // When the confirmed round was sent: no other leader had been elected by then.
  core::Time confirmed_at{};
  std::vector<std::uint64_t> queued;  // Reads that wait for the next round.
  // Waiting reads, by the round that must be confirmed.
  std::map<std::uint64_t, std::vector<std::uint64_t>> reads;
  std::map<Index, std::uint64_t> logged_reads;  // By the entry that must be committed.
  std::optional<MembershipChange> change;
  core::NodeId transfer_to = core::kNobody;
  bool handed_over = false;  // It has sent TimeoutNow to another server in this term.
  Index timed = 0;           // The proposal whose commit latency is being measured; 0: none.
  core::Time timed_since{};
  friend bool operator==(const Leader&, const Leader&) = default;
};

}  // namespace raft
