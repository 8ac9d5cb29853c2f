// The state that a Multi-Paxos server has only while it has a certain role.
#pragma once
#include <deque>
#include <map>
#include <set>

#include "mechanisms/consensus/paxos/messages.h"
#include "mechanisms/core/time.h"

namespace paxos {

struct Follower {
  friend bool operator==(const Follower&, const Follower&) = default;
};

struct PreCandidate {  // Asks whether it could win.
  std::set<core::NodeId> supporters;
  friend bool operator==(const PreCandidate&, const PreCandidate&) = default;
};

struct Candidate {
  Index first = 0;  // The first slot covered by its Prepare.
  std::set<core::NodeId> promises;
  std::map<Index, Proposal> accepted;  // Per slot, the accepted proposal with the highest ballot.
  Index chosen = 0;                    // The highest chosen slot reported so far,
  core::NodeId knows = core::kNobody;  // and the server that reported it.
  friend bool operator==(const Candidate&, const Candidate&) = default;
};

// A reply to a round confirms that its sender had promised no higher ballot when the round began.
struct ReadRound {
  std::uint64_t number = 0;
  core::Time began{};
  std::vector<std::uint64_t> reads;  // Reads waiting for this round.
  friend bool operator==(const ReadRound&, const ReadRound&) = default;
};

// A membership change that waits for its new members to catch up.
struct MembershipChange {
  Configuration target;
  Index until = 0;  // They need the slots up to here.
  // Those that are still behind, and when each last answered.
  std::map<core::NodeId, core::Time> learners;
  friend bool operator==(const MembershipChange&, const MembershipChange&) = default;
};

struct Leader {
  // The last slot inherited from earlier leaders. Reads wait until it is chosen.
  Index inherited = 0;
  Index last = 0;         // The last slot with a proposal.
  Index sent = 0;         // The last slot sent to the other servers.
  Index sent_before = 0;  // The value of `sent` at the last heartbeat.
  // The last slot of each message with commands that are not chosen yet.
  std::vector<Index> in_flight;
  // For each unchosen slot, the servers that accepted it.
  std::map<Index, std::vector<core::NodeId>> open;
  std::uint64_t round = 0;
  std::deque<ReadRound> rounds;                    // Not confirmed yet.
  std::map<core::NodeId, std::uint64_t> answered;  // The last round that each server has answered.
  std::map<core::NodeId, core::Time> heard;        // When each server last answered.
  core::Time confirmed{};                          // When the last confirmed round began.
  std::vector<std::uint64_t> reads;                // Reads waiting for the next round.
  std::optional<MembershipChange> change;
  bool stopping = false;  // It has proposed a membership change.
  friend bool operator==(const Leader&, const Leader&) = default;
};

}  // namespace paxos
