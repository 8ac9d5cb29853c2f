// Read replicas: the second remedy for a read-heavy shard, after splitting, and the only one that
// helps with a single hot key. The owner handles all writes and acknowledges them without waiting;
// replicas are updated afterwards. The cost is staleness: one message delay normally, and up to
// `max_lag` if the owner is unreachable. MongoDB's secondary reads, Redis Cluster's READONLY and
// CockroachDB's follower reads make the same trade-off.
//
// A replica is built as in Redis (replication: full and partial resynchronization, replication
// backlog): first all rows in chunks, while the owner keeps writing; then the writes since the
// first chunk, from the owner's backlog; then each new write. A replica that misses a write
// requests it, and starts over if the backlog no longer has it.
//
// Guarantees, despite lost, duplicated or delayed messages and crashes of the owner or replica
//   1. A replica that serves reads equals the owner's shard as of one of its writes. For a given
//      node and range, that write's number never decreases.
//   2. It serves only at the epoch that the reader assumes, and only if it was known to be up to
//      date within `max_lag`. Message delay is not included, because clocks are never compared.
//   3. Once writes stop and messages are delivered, every replica converges to the owner's rows.
//
// Why 1 holds: chunks are read at different times, so some include writes that others lack.
// Applying all writes since the first chunk, in order, yields a state that the owner had, and the
// replica does not serve until it has reached the newest chunk's number. Numbers continue when the
// shard moves (kept.h), so a replica can too. A split or merge changes the range and requires a new
// copy.
//
// Replicas are kept in memory and rebuilt after a crash. Not implemented: failover to a replica,
// which needs more than asynchronous updates (see replication), and reads that wait until a replica
// is fresh enough.
#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "mechanisms/core/metric.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"
#include "mechanisms/partitioning/shards/shard_state.h"

namespace sharding {

struct ReadReplicaFlaws {
  bool serve_partial_copy{};
  bool skip_lost_writes{};
  bool replicas_lag_unseen{};
  FIELDS(ReadReplicaFlaws, serve_partial_copy, skip_lost_writes, replicas_lag_unseen)
  static constexpr auto kDeclared = std::array{
      core::Setting{"serve_partial_copy", "", "", "",
                    "A replica serves reads before its initial copy is complete."},
      core::Setting{
          "skip_lost_writes", "", "", "",
          "A replica applies writes as they arrive and never requests the ones it missed."},
      core::Setting{"replicas_lag_unseen", "", "", "",
                    "A replica serves reads no matter how far it lags."}};
};

struct ReadReplicaSettings {
  core::Duration announce = std::chrono::milliseconds(200);
  core::Duration max_lag = std::chrono::seconds(10);
  core::Duration resend = std::chrono::milliseconds(200);
  std::uint64_t chunk_bytes = 64 * 1024;
  std::uint32_t backlog = 10'000;
  ReadReplicaFlaws flaws;
  FIELDS(ReadReplicaSettings, announce, max_lag, resend, chunk_bytes, backlog, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"announce", "1ms", "1h", "",
                    "How often an owner announces its position to its replicas."},
      core::Setting{"max_lag", "1ms", "24h", "",
                    "A replica that may lag by this much redirects reads to the owner."},
      core::Setting{"resend", "1ms", "1h", "", "Unanswered requests are resent after this long."},
      core::Setting{"chunk_bytes", "1", "16MiB", "bytes",
                    "Chunk size when copying a shard; always at least one row."},
      core::Setting{"backlog", "1", "10000000", "writes",
                    "Recent writes an owner keeps for catch-up; a replica that missed more "
                    "recopies the shard."}};
  std::string conflict() const {
    return announce > max_lag
               ? "a replica would count as stale (max_lag) before the next announcement (announce)"
               : "";
  }
};

inline constexpr core::Metric kReplicasOwned{
    "replicas_owned", core::Metric::Kind::gauge, "shards",
    "Complete replicas of other nodes' shards on this node."};
inline constexpr core::Metric kReplicaReads{"replica_reads_total", core::Metric::Kind::counter,
                                            "requests", "Reads this node served from a replica."};
inline constexpr core::Metric kReplicaRefused{
    "replica_reads_refused_total", core::Metric::Kind::counter, "requests",
    "Reads redirected to the owner because the replica was incomplete or stale.",
    core::BetterDirection::lower};
inline constexpr core::Metric kReplicaLag{
    "replica_lag_ms", core::Metric::Kind::gauge, "ms",
    "Time since a replica was last known to be up to date; the maximum over this node's replicas.",
    core::BetterDirection::lower};
inline constexpr core::Metric kReplicaBehind{
    "replica_writes_behind", core::Metric::Kind::gauge, "writes",
    "Writes this node's replicas are known to be missing.", core::BetterDirection::lower};
inline constexpr core::Metric kReplicaSyncs{"replica_full_syncs_total", core::Metric::Kind::counter,
                                            "shards", "Full shard copies this node has started."};
inline constexpr std::array kCopyMetrics{&kReplicasOwned, &kReplicaReads,  &kReplicaRefused,
                                         &kReplicaLag,    &kReplicaBehind, &kReplicaSyncs};

using ReadReplicaMessage = std::variant<FetchCopy, CopyRows, CopyWrites>;

// The outputs of a call.
struct ReadReplicaOutput {
  struct Send {
    core::NodeId to{};
    ReadReplicaMessage message{};
  };
  std::vector<Send> sends{};
  std::uint32_t begun = 0;  // Full copies started.
};

// A replica of another node's shard.
struct ReadReplica {
  Shard shard{};
  Store store{};
  std::uint64_t number{};  // Identifies this copy attempt.
  std::string next{};      // Rows have arrived up to this point.
  bool all_rows{};         // All rows have arrived.
  // It has all writes up to this one. During the copy: the first chunk's number.
  std::uint64_t sequence{};
  // The last chunk's number; before reaching it, the rows are inconsistent.
  std::uint64_t newest{};
  std::uint64_t owner_has{};  // The owner's last announced position.
  std::optional<core::Time> asked{};
  core::Time whole_at{};  // When it was last known to be up to date.
  FIELDS(ReadReplica, shard, store, number, next, all_rows, sequence, newest, owner_has, asked,
         whole_at)

  bool is_complete() const { return all_rows && sequence >= newest; }
};

class ReadReplicas {
 public:
  ReadReplicas(core::NodeId self, const ReadReplicaSettings& settings)
      : self_(self), settings_(settings) {}
  void set(const ReadReplicaSettings& settings) { settings_ = settings; }

  // --- The owner's side.
  // Records the latest write to a shard.
  void on_write(const OwnedShard& owned, const Row& row, ReadReplicaOutput& out) {
    on_writes(owned, {&row, 1}, out);
  }
  // The rows of a transaction.
  void on_writes(const OwnedShard& owned, std::span<const Row> rows, ReadReplicaOutput& out);
  void on_message(core::NodeId from, const FetchCopy& ask, const ShardState& state,
                  ReadReplicaOutput& out);
  // Call when the node's state changes. Starts feeds for shards with replicas, stops feeds for
  // shards it no longer owns, and drops replicas whose range has changed or that are no longer
  // assigned here.
  void reconcile(core::Time now, const ShardState& state, ReadReplicaOutput& out);
  // Announces the owner's position. Call when next_deadline().
  void tick(core::Time now, const ShardState& state, ReadReplicaOutput& out);
  std::optional<core::Time> next_deadline() const {
    return feeds_.empty() ? std::nullopt : std::optional(announce_at_);
  }

  // --- The replica's side. `known` must already include the message's own entry.
  void on_message(core::Time now, core::NodeId from, const CopyRows& part, ReadReplicaOutput& out);
  void on_message(core::Time now, core::NodeId from, const CopyWrites& writes, const Table& table,
                  core::Rng& rng, ReadReplicaOutput& out);
  // The replica that can serve a read of this point; null if there is none.
  const ReadReplica* find_serving_replica(core::Time now, Epoch assumed,
                                          const std::string& point) const;
  // Whether this node should have a replica, in which case a read that it cannot serve was sent
  // here on purpose.
  bool should_have_copy(Epoch assumed, const std::string& point) const {
    return find(assumed, point) != nullptr;
  }

  const std::map<ShardId, ReadReplica>& all() const { return copies_; }
  std::size_t complete_count() const;
  core::Duration lag(core::Time now) const;
  std::uint64_t writes_behind() const;

  FIELDS(ReadReplicas, self_, feeds_, announce_at_, copies_)

 private:
  // An owner's state for feeding its replicas.
  struct ReplicationFeed {
    Shard shard{};
    std::uint64_t sequence{};  // The last write's number.
    std::vector<Row> log{};    // The backlog of recent writes.
    std::size_t gone{};        // How many leading entries have been discarded.
    FIELDS(ReplicationFeed, shard, sequence, log, gone)
    std::uint64_t oldest() const { return sequence - (log.size() - gone) + 1; }
  };

  const ReadReplica* find(Epoch assumed, const std::string& point) const;
  void announce(const ReplicationFeed& feed, ReadReplicaOutput& out) const;
  void begin(core::Time now, ReadReplica& copy, const Shard& shard, core::Rng& rng,
             ReadReplicaOutput& out);
  void request_updates(core::Time now, ReadReplica& copy, ReadReplicaOutput& out) const;
  void apply_writes(ReadReplica& copy, const CopyWrites& writes) const;

  core::NodeId self_;
  ReadReplicaSettings settings_;
  std::map<ShardId, ReplicationFeed> feeds_;
  core::Time announce_at_{};
  std::map<ShardId, ReadReplica> copies_;
};

}  // namespace sharding
