// The internal state that a Raft server exposes for display.
#pragma once
#include "mechanisms/consensus/raft/types.h"
#include "mechanisms/core/picture.h"

namespace raft {

struct FollowerInsides {
  core::NodeId id{};
  Index match{};
  Index next{};
  std::uint32_t in_flight{};
  FIELDS(FollowerInsides, id, match, next, in_flight)
};
struct Insides {
  Term term{};
  core::NodeId voted_for{};
  core::NodeId leader{};
  Index snapshot{};  // The last entry in the snapshot.
  Index last{};
  Index commit{};
  Index applied{};
  std::vector<Term> newest;  // The terms of the last entries, at most eight.
  std::vector<core::NodeId> voters, next_voters;
  std::vector<FollowerInsides> followers;  // Of a leader.
  std::uint64_t keys{};                    // Number of keys in the owner's store.
  std::vector<std::string> entries;        // The owner's descriptions of the last entries.
  FIELDS(Insides, term, voted_for, leader, snapshot, last, commit, applied, newest, voters,
         next_voters, followers, keys, entries)
  friend core::Picture picture(const Insides& shown) {
    return {.log = core::LogTail{shown.last, shown.commit, shown.newest, shown.entries}};
  }
};

}  // namespace raft
