// A leader decides on locks and timestamps before it logs them, so a command is valid only after
// all earlier ones of the same leader, and before any of a later leader. Raft's log has this order
// by itself. In Multi-Paxos, a command can be chosen although the one before it was lost, or be
// recovered two leaders later, after its locks were given to others. So each leader numbers its
// commands, and all copies skip those that are out of order (primary order: Junqueira, Reed and
// Serafini, Zab, 2011).
#pragma once
#include <cstdint>

#include "mechanisms/core/packed.h"

namespace spanner {

struct Sequence {
  std::uint64_t ballot{};
  std::uint64_t number{};  // From 1 in each ballot.
  FIELDS(Sequence, ballot, number)

  Sequence next_in_ballot(std::uint64_t leaders_ballot) const {
    return {leaders_ballot, leaders_ballot == ballot ? number + 1 : 1};
  }
  bool follows(const Sequence& last) const {
    return ballot >= last.ballot && *this == last.next_in_ballot(ballot);
  }
};

// A command in a Multi-Paxos log.
struct SequencedCommand {
  Sequence sequence;
  core::Packed command;
  FIELDS(SequencedCommand, sequence, command)
};

// A snapshot of a Multi-Paxos log.
struct SequencedSnapshot {
  Sequence last;
  core::Bytes state;
  FIELDS(SequencedSnapshot, last, state)
};

}  // namespace spanner
