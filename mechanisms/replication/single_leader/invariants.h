// The guarantees of replica.h, checked after every step of any replica. Properties that span nodes
// and time need history, which Facts accumulates.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/replication/single_leader/replica.h"

namespace single_leader {

// A fingerprint of a log up to an entry: equal fingerprints mean equal prefixes.
using Fingerprint = std::uint64_t;

// One log as it was last seen. Crashes do not change it.
struct LogFingerprints {
  Index base = 0;  // prints[0] is the fingerprint at the base.
  std::vector<Fingerprint> prints{0};
  std::vector<Epoch> epochs{0};
  // false: the base entry was never observed in any log, so nothing can be compared.
  bool anchored = true;
  std::uint64_t version = 0;
  bool seen = false;

  Index last() const { return base + prints.size() - 1; }
  bool covers(Index i) const { return i >= base && i <= last(); }
  Fingerprint fingerprint_at(Index i) const { return prints[i - base]; }
};

// The rest of a node's state at its last check.
struct LastState {
  bool known = false;  // false: it was down, or has never been checked.
  bool led = false;
  Epoch epoch = 0, heard = 0;
  Index answered = 0, applied = 0, last = 0;
  std::pair<Position, Position> last_read;
  friend bool operator==(const LastState&, const LastState&) = default;
};

struct ClusterHistory {
  // An entry that was acknowledged to a client.
  struct AcknowledgedEntry {
    Fingerprint print = 0;
    Epoch epoch = 0;  // The epoch whose primary acknowledged it.
    // The number of durable copies that the mode promised. 0: this entry was not acknowledged.
    std::size_t copies = 0;
  };
  std::map<Epoch, core::NodeId> primaries;
  // How many nodes its promoter consulted; absent: the entry was never seen.
  std::map<Epoch, std::uint32_t> consulted;
  std::map<Epoch, Epoch> ended;  // The latest epoch whose primary was consulted; absent: none.
  std::map<Position, Fingerprint> prints;       // For every entry that any log ever held.
  std::vector<AcknowledgedEntry> acknowledged;  // By index; [0] is unused.
  std::map<Position, std::uint64_t> data;  // Fingerprint of the data after a position was applied.
  std::uint64_t lost = 0;                  // Acknowledged writes that no primary has any more.
};

class Invariants {
 public:
  // `all` is in group order, with null for a node that is down or in the middle of a durable write.
  // Returns a description of the invariant that the step of `all[stepped]` violated, or an empty
  // string. The cost is proportional to what changed.
  std::string after(std::span<const Replica* const> replicas, std::size_t stepped);

  const ClusterHistory& cluster_history() const { return facts_; }

 private:
  std::string check_copy_count(std::span<const Replica* const> replicas, std::size_t stepped,
                               const LastState& before);
  std::string check_acknowledged_kept(const Replica& node, const LastState& before,
                                      const LogFingerprints& now);

  ClusterHistory facts_;
  std::vector<LastState> summaries_;
  std::vector<LogFingerprints> prints_;
};

}  // namespace single_leader
