// Raft's basic types: terms, log entries, configurations and their quorums.
#pragma once
#include <algorithm>
#include <cstdint>
#include <variant>
#include <vector>

#include "mechanisms/consensus/agreement.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"

namespace raft {

using Term = std::uint64_t;  // 0: before the first election.
// Unreachable in practice; higher terms are rejected.
inline constexpr Term kLastTerm = Term(1) << 62;
using consensus::Index;  // A log index, from 1; 0: before the first entry.

// The voting members. While `next` is not empty, both configurations apply (section 6, joint
// consensus): every election and every commit needs a majority of each.
struct Configuration {
  std::vector<core::NodeId> voters;  // Ascending.
  std::vector<core::NodeId> next;    // Ascending; empty: no change is in progress.
  FIELDS(Configuration, voters, next)

  bool is_joint() const { return !next.empty(); }
  bool is_voter(core::NodeId id) const {
    return std::binary_search(voters.begin(), voters.end(), id) ||
           std::binary_search(next.begin(), next.end(), id);
  }
  std::vector<core::NodeId> all_voters() const {
    std::vector<core::NodeId> ids = voters;
    ids.insert(ids.end(), next.begin(), next.end());
    std::sort(ids.begin(), ids.end());
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
    return ids;
  }
  // For one that came in a message. Throws Malformed.
  void check() const {
    const auto ids = all_voters();
    if (!ids.empty() && ids.front() == core::kNobody)
      core::throw_malformed("a configuration with node 0");
  }
  // Whether the servers for which `agrees(id)` holds form a quorum.
  template <class Agrees>
  bool has_quorum(const Agrees& agrees) const {
    return has_majority(voters, agrees) && (next.empty() || has_majority(next, agrees));
  }

 private:
  template <class Agrees>
  static bool has_majority(const std::vector<core::NodeId>& of, const Agrees& agrees) {
    const auto count = static_cast<std::size_t>(std::count_if(of.begin(), of.end(), agrees));
    return count * 2 > of.size();
  }
};

// Appended by a leader at the start of its term. It commits the entries of earlier terms (section
// 5.4.2), and establishes the commit index before the leader serves reads (section 8).
struct Noop {
  FIELDS(Noop)
};

struct Entry {
  Term term{};
  std::variant<Noop, core::Packed, Configuration> payload;  // Packed: a command from the owner.
  FIELDS(Entry, term, payload)
};

inline std::size_t size_of(const Entry& entry) {
  const auto* command = std::get_if<core::Packed>(&entry.payload);
  return 16 + (command ? command->bytes().size() : 0);
}

}  // namespace raft
