// Raft's messages, in the order of the paper's figure 2.
#pragma once
#include "mechanisms/consensus/raft/types.h"

namespace raft {

// Section 5.2. `pre` marks a pre-vote, which asks whether an election could be won and changes no
// state (thesis, section 9.6).
struct RequestVote {
  Term term{};
  Index last_index{};
  Term last_term{};
  bool pre{};
  // The leader requested this election, so voters need not protect it (thesis, section 3.10).
  bool transfer{};
  FIELDS(RequestVote, term, last_index, last_term, pre, transfer)
};
struct VoteReply {
  Term term{};
  bool granted{};
  bool pre{};
  static constexpr bool kReply = true;
  FIELDS(VoteReply, term, granted, pre)
};

// Section 5.3. With no entries, this is a heartbeat. The reply echoes `round`, which tells the
// leader how recently its leadership was confirmed (section 8).
struct AppendEntries {
  Term term{};
  Index prev_index{};
  Term prev_term{};
  Index commit{};
  std::uint64_t round{};
  std::vector<Entry> entries;
  FIELDS(AppendEntries, term, prev_index, prev_term, commit, round, entries)
};
struct AppendReply {
  Term term{};
  bool success{};
  // On success, the log matches the leader's up to here. Otherwise, the rejected prev_index.
  Index match{};
  // On failure, retry from `hint` (end of section 5.3), or after the leader's last entry of
  // `hint_term`, if any. A `hint_term` of 0 means that the log is too short.
  Index hint{};
  Term hint_term{};
  std::uint64_t round{};
  static constexpr bool kReply = true;
  FIELDS(AppendReply, term, success, match, hint, hint_term, round)
};

// Section 7. A snapshot is sent in chunks; the follower replies with the offset it needs next.
struct InstallSnapshot {
  Term term{};
  Index index{};         // The last entry that the snapshot replaces,
  Term index_term{};     // and its term.
  Configuration config;  // The latest as of `index`.
  std::uint64_t offset{};
  bool done{};  // This is the last chunk.
  std::uint64_t round{};
  core::Bytes data;
  FIELDS(InstallSnapshot, term, index, index_term, config, offset, done, round, data)
};
struct SnapshotReply {
  Term term{};
  Index index{};
  std::uint64_t wanted{};  // Offset of the next byte.
  bool installed{};
  std::uint64_t round{};
  static constexpr bool kReply = true;
  FIELDS(SnapshotReply, term, index, wanted, installed, round)
};

// Thesis, section 3.10: start an election now.
struct TimeoutNow {
  Term term{};
  FIELDS(TimeoutNow, term)
};

}  // namespace raft
