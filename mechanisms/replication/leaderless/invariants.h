// The guarantees of a leaderless cluster (replica.h, 1 to 3 and 5 to 7), checked after every step of
// any node. Facts accumulates what clients were told and what each node stores, whether up or down.
// A node in the middle of a durable write cannot be inspected, but may already have sent messages;
// when that leaves doubt, no violation is reported.
#pragma once
#include <map>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "mechanisms/replication/leaderless/replica.h"

namespace leaderless {

struct ClusterHistory {
  // Some node has used last-write-wins. Guarantee 2 no longer holds from then on, even if the
  // setting is changed back: any write may replace what was written in the meantime.
  bool by_clock = false;
  // For one key, per ring, N and W: the acknowledged writes and everything they had seen.
  using AcknowledgedWrites =
      std::map<std::tuple<std::uint64_t, std::uint32_t, std::uint32_t>, clocks::VectorClock>;
  // By key. Only for writes with strict or local quorums.
  std::map<std::string, AcknowledgedWrites> acknowledged;
  // What had been acknowledged when a read began, by the read's coordinator and number.
  std::map<std::pair<core::NodeId, std::uint64_t>, AcknowledgedWrites> reads;
  // A node's versions of a key when it dropped the key or removed its tombstone.
  std::map<std::pair<core::NodeId, std::string>, clocks::VectorClock> given_up;
  // By key: deleted versions whose tombstone at least one node has removed. Later writes need not
  // have seen them.
  std::map<std::string, clocks::VectorClock> deleted;
};

class Invariants {
 public:
  // `all` is in cluster order, with null for a node that is down or in the middle of a durable
  // write. Returns a description of the invariant that the step of `all[stepped]` violated, or an
  // empty string.
  std::string after(std::span<const Replica* const> replicas, std::size_t stepped);

  const ClusterHistory& cluster_history() const { return facts_; }
  // How many keys and hints it has compared with their earlier state.
  std::uint64_t comparison_count() const { return comparisons_; }

 private:
  // A node's state at its last check.
  struct LastState {
    bool up = false;
    Keys keys;
    Hints hints;
    std::uint64_t changes = 0, expired = 0;
    std::uint64_t next_full_comparison = 0;  // At this count of changes.
    std::uint64_t operations = 0;            // The last operation that it started,
    std::uint64_t answered = 0;              // and the last that it answered.
    bool missed = false;  // Other nodes took steps while it could not be inspected.
  };
  // A key that was added to, changed on or removed from a node. Null: absent before, or absent now.
  struct KeyChange {
    const Keys::key_type* place;
    const Versions* before;
    const Versions* now;
  };
  // The keys and hints that may differ from a node's last state.
  struct Candidates {
    std::set<RingKey> keys;
    std::set<Hints::key_type> hints;
  };
  static Candidates find_candidates(const Replica& node, LastState& before);
  static std::vector<KeyChange> diff_keys(const Keys& before, const Keys& now,
                                          const std::set<RingKey>& candidates);
  static void apply_changes(Keys& keys, const std::vector<KeyChange>& changes);
  std::string check_keys(const Replica& node, const std::vector<KeyChange>& changes) const;
  static std::string check_recovered_keys(const Replica& node,
                                          const std::vector<KeyChange>& changes);
  std::string check_answer(const Replica& node, const LastState& before);
  std::string check_hints(std::span<const Replica* const> replicas, std::size_t stepped,
                          const Candidates& candidates) const;
  std::string check_dropped_keys(std::span<const Replica* const> replicas, const Replica& node,
                                 const std::vector<KeyChange>& changes);
  void note_deletion(const std::string& key, const clocks::VectorClock& deleted);
  clocks::VectorClock deleted_context(const std::string& key) const;
  bool has_seen_versions(const Replica& node, const std::string& key,
                         const Versions& versions) const;
  void note_reads(const Replica& node, const LastState& before);

  ClusterHistory facts_;
  std::vector<LastState> summaries_;
  std::uint64_t comparisons_ = 0;
};

}  // namespace leaderless
