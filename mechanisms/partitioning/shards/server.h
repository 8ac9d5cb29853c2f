// A node of a sharded store (kind `shard`): a request queue with workers (serving/request_queue.h)
// in front of the shards it owns (shard_store.h). It serves gets, puts, appends, deletes and scans,
// and redirects requests for other shards or with an outdated routing table. The placement driver
// (placement_driver.h) orders splits, merges and moves, and the node serves nothing until the
// driver has sent it the table. TiKV divides the work between its stores and placement driver the
// same way.
//
// Guarantees, in addition to those in shard_store.h
//   1. Acknowledged writes are durable and survive splits, merges, moves and crashes.
//   2. Operations on a key are linearizable across owners, except for replica reads
//      (read_replicas.h), which may be stale.
//   3. idempotent: a resent write is applied once, even if its shard has moved (cell.h), if at most
//      `max_write_ids` other writes to that key came in between.
//   4. A key's versions always increase, across owners, splits, merges and moves.
//   5. A transaction whose keys are in one shard is atomic. Any other is refused.
//
// Not implemented: recovering the shards of a node that never returns. That is replication's job.
#pragma once
#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/local_store/orders.h"
#include "mechanisms/partitioning/heavy_hitters.h"
#include "mechanisms/partitioning/load_sample.h"
#include "mechanisms/partitioning/ownership_picture.h"
#include "mechanisms/partitioning/shards/cell.h"
#include "mechanisms/partitioning/shards/read_replicas.h"
#include "mechanisms/partitioning/shards/shard_store.h"
#include "mechanisms/resilience/idempotency.h"
#include "mechanisms/serving/request_queue.h"

namespace sharding {

using partitioning::HeavyHitters, partitioning::LoadSample;

class ServerInvariants;

inline constexpr core::Metric kShardsOwned{"shards_owned", core::Metric::Kind::gauge, "shards",
                                           "Shards that this node owns."};
inline constexpr core::Metric kShardRows{"shard_rows", core::Metric::Kind::gauge, "keys",
                                         "Keys that this node owns."};
inline constexpr core::Metric kShardBytes{"shard_bytes", core::Metric::Kind::gauge, "bytes",
                                          "Total size of this node's shards."};
inline constexpr core::Metric kShardMemory{"shard_memory_percent", core::Metric::Kind::gauge,
                                           "percent",
                                           "How much of its memory this node's shards take."};
inline constexpr core::Metric kShardBusy{
    "shard_busy_total", core::Metric::Kind::counter, "requests",
    "Requests that arrived during their shard's handoff and must be retried.",
    core::BetterDirection::lower};
inline constexpr core::Metric kHottest{
    "hottest_key_percent",
    core::Metric::Kind::gauge,
    "percent",
    "Lower bound on the share of this node's requests that went to its hottest key.",
    core::BetterDirection::neither,
    {},
    "one key takes % of the load"};

struct ServerSettings {
  serving::RequestQueue::Settings requests;
  bool idempotent = true;
  std::uint32_t max_write_ids = 16;
  core::Duration busy_retry = std::chrono::milliseconds(5);
  core::Duration load_window = std::chrono::seconds(10);
  std::uint64_t memory = std::uint64_t{1} << 30;
  MoveSettings move;
  ReadReplicaSettings copy;
  FIELDS(ServerSettings, requests, idempotent, max_write_ids, busy_retry, load_window, memory, move,
         copy)
  static constexpr auto kDeclared = std::array{
      core::Setting{"idempotent", "", "", "",
                    "A retried write is applied only once: its ID is stored with the key."},
      core::Setting{"max_write_ids", "1", "10000", "numbers", "Write IDs stored per key."},
      core::Setting{"busy_retry", "0", "1h", "",
                    "Retry delay given to callers during a shard handoff."},
      core::Setting{"memory", "1KiB", "1024GiB", "bytes",
                    "Once its shards are this large, it refuses every write but a delete."},
      core::Setting{"load_window", "10ms", "24h", "", "Time window for measuring a shard's load."}};
};

class Server {
 public:
  struct Insides {
    std::uint32_t shards{}, copies{}, moving{}, waiting{};
    std::uint64_t rows{};
    std::string hottest_key{};
    core::WorkerStats work{};
    partitioning::KeyOwnership owners{};  // The owners of all keys, as far as this node knows.
    std::vector<core::ShardCopy> placement{};
    FIELDS(Insides, shards, copies, moving, waiting, rows, hottest_key, work, owners, placement)
    friend core::Picture picture(const Insides& shown) {
      return {.workers = shown.work,
              .keys = core::KeysSummary{shown.rows, {}, shown.hottest_key},
              .placement = {"shard", shown.placement}};
    }
    friend core::Ring ring(const Insides& shown) {
      return partitioning::make_ring_picture(shown.owners);
    }
  };
  struct Durable {
    sharding::Durable store;
    using Writes = core::Types<ShardState, SaveRow, SaveMoveStart, MoveChunk, SaveHandoffSent,
                               SaveHandoffAccepted, Accepted, SplitShard, MergeShards, SaveRoute,
                               DropIncomingShard, SetReadReplicas, SaveRows>;
    template <class Write>
    void apply(const Write& write) {
      store.apply(write);
    }
    void write_snapshot(core::Step& step) const { step.persist(store.kept); }
  };
  // The last acknowledged write, for the invariants.
  struct LastWrite {
    std::uint64_t count = 0;
    std::string point;
    std::uint64_t version = 0;
    bool leaves_nothing = false;  // A delete that leaves no cell.
    friend bool operator==(const LastWrite&, const LastWrite&) = default;
  };
  // The last read served from a replica.
  struct LastReplicaRead {
    std::uint64_t count = 0;
    ShardId shard{};
    bool whole = true;
    core::Duration lag{};
    friend bool operator==(const LastReplicaRead&, const LastReplicaRead&) = default;
  };
  enum class TimerKind : std::uint8_t {
    move,  // A move needs to send something or be abandoned.
    copy,  // Announces the position to replicas.
  };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 2>{"move", "copy"}; }
  using Messages = core::Types<serving::Request, serving::Probe, serving::AskTable, Table,
                               MoveShard, SplitShard, MergeShards, SetReadReplicas, MoveChunk,
                               ChunkAck, HandOver, Accepted, FetchCopy, CopyRows, CopyWrites>;
  using StartupMessages = core::Types<Table>;  // From the placement driver.
  using Timers = core::Types<TimerKind, serving::QueueTimer>;
  using Settings = ServerSettings;
  using Step = core::Step;
  using Invariants = ServerInvariants;
  static constexpr auto kMetrics = core::concat_metrics(
      serving::kQueueMetrics,
      std::array{&kShardsOwned, &kShardRows, &kShardBytes, &kShardMemory, &kShardBusy, &kMoves,
                 &kMovesFailed, &kMoveBytes, &kWritePause, &kSplits, &kMerges, &kRedirects,
                 &kHottest, &resilience::kIdempotentReplays},
      kCopyMetrics);

  Server(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_settings(Step& step, const Settings& settings);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, core::Timer<serving::QueueTimer> timer);

  void on_message(Step& step, core::NodeId from, const serving::Request& m) {
    queue_.on_request(step, from, m);
  }
  void on_message(Step& step, core::NodeId from, const serving::Probe& m);
  void on_message(Step& step, core::NodeId from, const serving::AskTable& m);
  // From the placement driver.
  void on_message(Step& step, core::NodeId from, const Table& m);
  void on_message(Step& step, core::NodeId from, const MoveShard& m);
  void on_message(Step& step, core::NodeId from, const SplitShard& m);
  void on_message(Step& step, core::NodeId from, const MergeShards& m);
  void on_message(Step& step, core::NodeId from, const SetReadReplicas& m);
  // From other shard servers.
  void on_message(Step& step, core::NodeId from, const MoveChunk& m);
  void on_message(Step& step, core::NodeId from, const ChunkAck& m);
  void on_message(Step& step, core::NodeId from, const HandOver& m);
  void on_message(Step& step, core::NodeId from, const Accepted& m);
  void on_message(Step& step, core::NodeId from, const FetchCopy& m);
  void on_message(Step& step, core::NodeId from, const CopyRows& m);
  void on_message(Step& step, core::NodeId from, const CopyWrites& m);

  Insides insides() const;
  core::RoleInfo role_info() const { return {"shard", 0}; }
  void list_rows(storage::Listing& rows) const;

  core::NodeId id() const { return id_; }
  const core::NodeNames& names() const { return names_; }
  const ShardState& shard_state() const { return shards_.shard_state(); }
  const LastWrite& last_write() const { return answered_; }
  const std::map<ShardId, ReadReplica>& copies() const { return copies_.all(); }
  const LastReplicaRead& last_replica_read() const { return from_copy_; }
  const Settings& settings() const { return settings_; }

 private:
  struct ShardLoad {
    Epoch epoch{};
    LoadSample sample;
  };

  bool is_bootstrapped() const { return !shards_.shard_state().known.shards.empty(); }
  template <class M>
  void on_move_message(Step& step, core::NodeId from, const M& m);
  void process_request(Step& step, serving::Ticket ticket);
  serving::Reply perform(Step& step, const serving::Request& request, StoreOutput& out);
  serving::Reply write(Step& step, const serving::Request& request, const std::string& point,
                       Cell cell, StoreOutput& out);
  serving::Reply apply_write_request(Step& step, const serving::Request& request,
                                     std::map<std::string, Cell> cells, StoreOutput& out);
  serving::Reply scan(Step& step, const serving::Request& request, StoreOutput& out);
  const ReadReplica* read_replica_for(Step& step, const serving::Request& request,
                                      const std::string& point);
  Cell initial_cell(const std::string& key) const;
  serving::Reply make_refusal(Step& step, const AccessResult& answer) const;
  void count_load(Step& step, const serving::Request& request, const std::string& point);
  void finish_order(Step& step, std::string_view action, ShardId shard, const std::string& why,
                    StoreOutput& out);
  void apply_output(Step& step, StoreOutput& out);
  void apply_output(Step& step, const ReadReplicaOutput& out);
  void arm_timer(Step& step, TimerKind timer_kind, std::optional<core::Time> due,
                 std::optional<core::Time>& armed);
  void send_reports(Step& step);
  void report_metrics(Step& step);
  void find_hottest_key(Step& step);
  std::vector<core::ShardCopy> shard_copies() const;

  core::NodeId id_;
  core::NodeNames names_;
  storage::InitialData initial_data_;
  Settings settings_;
  serving::RequestQueue queue_;
  ShardStore shards_;
  ReadReplicas copies_;
  core::NodeId placement_ = core::kNobody;  // The last sender of the table; kNobody until then.
  std::map<ShardId, ShardLoad> loads_;
  std::optional<core::Time> armed_;         // When the shard store's timer fires.
  std::optional<core::Time> copies_armed_;  // When the replicas' timer fires.
  HeavyHitters wanted_;  // Hot keys in recent load windows; each counts half as much as the next.
  core::Time wanted_since_{};
  std::string hottest_;
  bool is_full_ = false;  // As of the last measurement.
  partitioning::KeyOwnership owners_;
  LastWrite answered_;
  LastReplicaRead from_copy_;
};

}  // namespace sharding
