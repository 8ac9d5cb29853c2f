// What a Multi-Paxos server shows of itself.
#pragma once
#include <string>
#include <vector>

#include "mechanisms/consensus/paxos/messages.h"
#include "mechanisms/core/picture.h"

namespace paxos {

struct Insides {
  Ballot ballot{};
  core::NodeId leader{};
  Index snapshot{};  // The last slot in the snapshot.
  Index last{};
  Index commit{};              // All slots up to here are known to be chosen.
  std::vector<Ballot> newest;  // The accepted ballots of the last slots, at most eight; 0: a gap.
  std::uint64_t keys{};        // Number of keys in the owner's store.
  std::vector<std::string> entries;  // The owner's descriptions of the last slots.
  std::vector<core::NodeId> members;
  FIELDS(Insides, ballot, leader, snapshot, last, commit, newest, keys, entries, members)
  friend core::Picture picture(const Insides& shown) {
    return {.log = core::LogTail{shown.last, shown.commit, shown.newest, shown.entries}};
  }
};

}  // namespace paxos
