// The messages of Multi-Paxos. Phase 1 runs once for all slots from a given slot on, phase 2 once
// per slot (section 3 of Paxos Made Simple).
#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "mechanisms/consensus/agreement.h"
#include "mechanisms/core/fields.h"

namespace paxos {

// A proposal number. Proposers use disjoint numbers: the second of three servers uses 2, 5, 8 and
// so on. 0: none yet.
using Ballot = std::uint64_t;
// Unreachable in practice; higher ballots are rejected.
inline constexpr Ballot kLastBallot = Ballot(1) << 62;
using consensus::Index;  // A slot number, from 1.

// Each membership change begins a new generation (membership.cc). Generation g uses the ballots
// above g * kGeneration, so its ballots are higher than those of all earlier ones.
using Generation = std::uint64_t;
inline constexpr Ballot kGeneration = 1'000'000'000;
constexpr Generation generation_of(Ballot ballot) { return ballot / kGeneration; }
// The promise for a server that has discarded its log. It keeps the server out of every generation
// in which it has taken part.
constexpr Ballot promise_after_discarding(Ballot promised) {
  return (promised + kGeneration - 1) / kGeneration * kGeneration;
}

// The acceptors of a generation. Chosen like a command, and in force from the next slot on.
struct Configuration {
  Generation generation{};
  // Ascending. Empty: unknown, on a server that waits to be added.
  std::vector<core::NodeId> members;
  std::uint32_t accept_quorum{};
  FIELDS(Configuration, generation, members, accept_quorum)

  bool has(core::NodeId id) const { return std::binary_search(members.begin(), members.end(), id); }
};

// A value for a slot: proposed, then accepted, and eventually chosen.
struct Proposal {
  Ballot ballot{};                      // 0: nothing.
  std::optional<core::Packed> command;  // Empty: a no-op that fills a gap.
  FIELDS(Proposal, ballot, command)
};

// Asks whether the receiver has lost its leader too. Unlike a Prepare, it cannot depose one (the
// pre-vote of Raft).
struct PreVote {
  Generation generation{};
  FIELDS(PreVote, generation)
};
struct PreVoteGranted {
  Generation generation{};
  Ballot promised{};
  FIELDS(PreVoteGranted, generation, promised)
};

// Phase 1a. For all slots from `first` on, asks the acceptor to reject lower ballots and to report
// what it has accepted.
struct Prepare {
  Ballot ballot{};
  Index first{};
  FIELDS(Prepare, ballot, first)
};
// Phase 1b.
struct Promise {
  Ballot ballot{};
  Index chosen{};  // The sender knows the chosen commands up to this slot; others can fetch them.
  Index first{};   // The first slot in `accepted`, after the chosen ones.
  std::vector<Proposal> accepted;  // Ballot 0 marks a gap.
  FIELDS(Promise, ballot, chosen, first, accepted)
};

// Phase 2a. Without commands it is a heartbeat.
struct Accept {
  Ballot ballot{};
  std::uint64_t round{};  // Echoed in the reply, which confirms that no higher ballot was promised.
  Index chosen{};         // The leader knows the chosen commands up to this slot.
  Index first{};
  std::vector<std::optional<core::Packed>> commands;
  FIELDS(Accept, ballot, round, chosen, first, commands)
};
// Phase 2b.
struct Accepted {
  Ballot ballot{};
  std::uint64_t round{};
  Index first{};
  std::uint64_t count{};
  FIELDS(Accepted, ballot, round, first, count)
};

// Rejects either phase: the acceptor has promised a higher ballot.
struct Preempted {
  Ballot ballot{};
  FIELDS(Preempted, ballot)
};

// The leader with this ballot asks the receiver to campaign now. Always safe: any server may
// campaign at any time.
struct Handover {
  Ballot ballot{};
  FIELDS(Handover, ballot)
};

// The sender has reached this generation. A receiver that has not yet must catch up.
struct Reconfigured {
  Generation generation{};
  FIELDS(Reconfigured, generation)
};

// Asks for the chosen commands from `first` on, to catch up.
struct Fetch {
  Index first{};
  Index snapshot{};  // The snapshot that the sender has partly received.
  std::uint64_t offset{};
  FIELDS(Fetch, first, snapshot, offset)
};
struct Chosen {
  Index first{};
  std::vector<Proposal> proposals;
  FIELDS(Chosen, first, proposals)
};
// A chunk of the snapshot that replaces all slots up to `index`.
struct SnapshotChunk {
  Index index{};
  std::uint64_t offset{};
  bool last{};
  core::Bytes data;
  Index changed{};  // As in SaveSnapshot.
  Configuration configuration{};
  FIELDS(SnapshotChunk, index, offset, last, data, changed, configuration)
};

}  // namespace paxos
