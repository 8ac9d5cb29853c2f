// Raft's safety properties (raft.h), checked after every step of any server. Properties that span
// servers and time (one leader per term, no committed entry is lost) need history, which ClusterHistory
// accumulates. Each check is a function of the facts and of one server's summary before and after
// its step.
#pragma once
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/consensus/raft/raft.h"

namespace raft {

// A fingerprint of a log up to an entry: equal fingerprints mean equal prefixes.
using Fingerprint = std::uint64_t;

// The fingerprints of one server's log, entry by entry.
struct LogFingerprints {
  Index base = 0;  // prints[0] is the fingerprint at the base.
  std::vector<Fingerprint> prints;
  std::vector<Term> terms;  // Likewise.
  // false: the base entry was never observed in any log, so its fingerprint is unknown and nothing
  // can be compared. This happens when a single-server cluster appends, commits and compacts in one
  // step.
  bool anchored = true;

  Index last() const { return base + prints.size() - 1; }
  bool covers(Index i) const { return !prints.empty() && i >= base && i <= last(); }
  Fingerprint fingerprint_at(Index i) const { return prints[i - base]; }
};

// The rest of a server's state at its last check.
struct LastState {
  bool known = false;  // false: it was down, or has never been checked.
  bool led = false;
  Term term = 0;
  Index last = 0;
  Index base = 0;
  Index commit = 0;
  std::uint64_t log_version = 0;
};

struct ClusterHistory {
  struct CommittedEntry {
    Fingerprint print = 0;
    Term seen_in = 0;  // The term of the server on which it was first seen committed.
  };
  std::map<Term, core::NodeId> leaders;
  std::map<std::pair<Index, Term>, Fingerprint> prints;  // For every entry that any log ever held.
  std::vector<CommittedEntry> committed;                 // By index; [0] is the empty log.
  Index acknowledged = 0;              // The last entry acknowledged to any client,
  Term acknowledged_in = 0;            // by a leader of this term,
  Fingerprint acknowledged_print = 0;  // and its fingerprint; 0: it was compacted in the same step.
};

class Invariants {
 public:
  // `all` is in cluster order, with null for a server that is down or in the middle of a durable
  // write. Returns a description of the invariant that the step of `all[stepped]` violated, or an
  // empty string. The cost is proportional to what changed.
  std::string after(std::span<const Server* const> servers, std::size_t stepped);

  const ClusterHistory& cluster_history() const { return facts_; }

 private:
  ClusterHistory facts_;
  std::vector<LastState> summaries_;
  std::vector<LogFingerprints> prints_;
};

}  // namespace raft
