// A node of a sharded store (kind `shard`): a request queue with workers (serving/request_queue.h) in front of the shards it owns
// (shard_store.h). It serves gets, puts, appends, deletes and scans, and redirects requests for other shards or with an outdated
// routing table. The placement driver (placement_driver.h) orders splits, merges and moves, and the node serves nothing until the
// driver has sent it the table. TiKV divides the work between its stores and placement driver the same way.
//
// Guarantees, in addition to those in shard_store.h
//   1. Acknowledged writes are durable and survive splits, merges, moves and crashes.
//   2. Operations on a key are linearizable across owners, except for replica reads (read_replicas.h), which may be stale.
//   3. idempotent: a resent write is applied once, even if its shard has moved (cell.h), provided that at most `remembered` other
//      writes to that key came in between.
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

#include "mechanisms/partitioning/heavy_hitters.h"
#include "mechanisms/partitioning/load.h"
#include "mechanisms/partitioning/owners.h"
#include "mechanisms/partitioning/shards/cell.h"
#include "mechanisms/partitioning/shards/read_replicas.h"
#include "mechanisms/partitioning/shards/shard_store.h"
#include "mechanisms/resilience/idempotency.h"
#include "mechanisms/serving/request_queue.h"

namespace sharding {

using partitioning::HeavyHitters, partitioning::LoadSample;

class ServerInvariants;

inline constexpr core::Metric kShardsOwned{"shards_owned", core::Metric::Kind::gauge, "shards", "Shards that this node owns."};
inline constexpr core::Metric kShardRows{"shard_rows", core::Metric::Kind::gauge, "keys", "Keys that this node owns."};
inline constexpr core::Metric kShardBytes{"shard_bytes", core::Metric::Kind::gauge, "bytes", "Total size of this node's shards."};
inline constexpr core::Metric kShardBusy{"shard_busy_total", core::Metric::Kind::counter, "requests",
                                         "Requests that arrived during their shard's handoff and must be retried.",
                                         core::Better::lower};
inline constexpr core::Metric kHottest{"hottest_key_percent",
                                       core::Metric::Kind::gauge,
                                       "percent",
                                       "Lower bound on the share of this node's requests that went to its hottest key.",
                                       core::Better::neither,
                                       {},
                                       "one key takes % of the load"};

struct ServerSettings {
  serving::RequestQueue::Settings requests;
  bool idempotent = true;
  std::uint32_t remembered = 16;
  core::Duration busy_retry = std::chrono::milliseconds(5);
  core::Duration load_window = std::chrono::seconds(10);
  MoveSettings move;
  CopySettings copy;
  FIELDS(ServerSettings, requests, idempotent, remembered, busy_retry, load_window, move, copy)
  static constexpr auto kDeclared =
      std::array{core::Setting{"idempotent", "", "", "", "A retried write is applied only once: its ID is stored with the key."},
                 core::Setting{"remembered", "1", "10000", "numbers", "Write IDs stored per key."},
                 core::Setting{"busy_retry", "0", "1h", "", "Retry delay given to callers during a shard handoff."},
                 core::Setting{"load_window", "10ms", "24h", "", "Time window for measuring a shard's load."}};
  core::LoadModel load_model(std::size_t) const { return {.service = requests.work.service()}; }
};

class Server {
 public:
  struct Insides {
    std::uint32_t shards{}, copies{}, moving{}, waiting{};
    std::uint64_t rows{};
    std::string hottest_key{};
    core::Workers work{};
    partitioning::Owners owners{};  // The owners of all keys, as far as this node knows.
    FIELDS(Insides, shards, copies, moving, waiting, rows, hottest_key, work, owners)
    friend core::Picture picture(const Insides& shown) {
      return {.workers = shown.work, .keys = core::Keys{shown.rows, {}, shown.hottest_key}};
    }
    friend core::Ring ring(const Insides& shown) { return partitioning::ring_of(shown.owners); }
  };
  struct Durable {
    sharding::Durable store;
    using Writes = core::Types<ShardState, Wrote, Began, MoveChunk, HandoffSent, HandoffAccepted, Accepted, SplitShard,
                               MergeShards, Learned, Dropped, CopyShard, WroteRows>;
    template <class Write>
    void apply(const Write& write) {
      store.apply(write);
    }
    void image(core::Step& step) const { step.persist(store.kept); }
  };
  // The last acknowledged write, for the invariants.
  struct Answered {
    std::uint64_t count = 0;
    std::string point;
    std::uint64_t version = 0;
    bool leaves_nothing = false;  // A delete that leaves no cell.
    friend bool operator==(const Answered&, const Answered&) = default;
  };
  // The last read served from a replica.
  struct FromCopy {
    std::uint64_t count = 0;
    ShardId shard{};
    bool whole = true;
    core::Duration lag{};
    friend bool operator==(const FromCopy&, const FromCopy&) = default;
  };
  enum class Alarm : std::uint8_t {
    move,  // A move needs to send something or be abandoned.
    copy,  // Announces the position to replicas.
  };
  friend constexpr auto names(Alarm) { return std::array<std::string_view, 2>{"move", "copy"}; }
  using Messages = core::Types<serving::Request, serving::Probe, serving::AskTable, Table, MoveShard, SplitShard, MergeShards,
                               CopyShard, MoveChunk, ChunkAck, HandOver, Accepted, AskCopy, CopyRows, CopyWrites>;
  using Awaits = core::Types<Table>;  // From the placement driver.
  using Alarms = core::Types<Alarm, serving::QueueAlarm>;
  using Settings = ServerSettings;
  using Step = core::Step;
  using Invariants = ServerInvariants;
  static constexpr auto kMetrics =
      core::joined(serving::kQueueMetrics,
                   std::array{&kShardsOwned, &kShardRows, &kShardBytes, &kShardBusy, &kMoves, &kMovesFailed, &kMoveBytes,
                              &kWritePause, &kSplits, &kMerges, &kRedirects, &kHottest, &resilience::kIdempotentReplays},
                   kCopyMetrics);

  Server(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_settings(Step& step, const Settings& settings);
  void on_timer(Step& step, core::Timer<Alarm> timer);
  void on_timer(Step& step, core::Timer<serving::QueueAlarm> timer);

  void on_message(Step& step, core::NodeId from, const serving::Request& m) { queue_.take(step, from, m); }
  void on_message(Step& step, core::NodeId from, const serving::Probe& m);
  void on_message(Step& step, core::NodeId from, const serving::AskTable& m);
  // From the placement driver.
  void on_message(Step& step, core::NodeId from, const Table& m);
  void on_message(Step& step, core::NodeId from, const MoveShard& m);
  void on_message(Step& step, core::NodeId from, const SplitShard& m);
  void on_message(Step& step, core::NodeId from, const MergeShards& m);
  void on_message(Step& step, core::NodeId from, const CopyShard& m);
  // From other shard servers.
  void on_message(Step& step, core::NodeId from, const MoveChunk& m);
  void on_message(Step& step, core::NodeId from, const ChunkAck& m);
  void on_message(Step& step, core::NodeId from, const HandOver& m);
  void on_message(Step& step, core::NodeId from, const Accepted& m);
  void on_message(Step& step, core::NodeId from, const AskCopy& m);
  void on_message(Step& step, core::NodeId from, const CopyRows& m);
  void on_message(Step& step, core::NodeId from, const CopyWrites& m);

  Insides insides() const;
  core::RoleInfo role_info() const { return {"shard", 0}; }

  core::NodeId id() const { return id_; }
  const core::Names& names() const { return names_; }
  const ShardState& kept() const { return shards_.kept(); }
  const Answered& answered() const { return answered_; }
  const std::map<ShardId, Copy>& copies() const { return copies_.all(); }
  const FromCopy& from_copy() const { return from_copy_; }
  const Settings& settings() const { return settings_; }

 private:
  struct Load {
    Epoch epoch{};
    LoadSample sample;
  };

  bool founded() const { return !shards_.kept().known.shards.empty(); }
  template <class M>
  void moved(Step& step, core::NodeId from, const M& m);
  void work(Step& step, serving::Ticket ticket);
  serving::Reply perform(Step& step, const serving::Request& request, Out& out);
  serving::Reply write(Step& step, const serving::Request& request, const std::string& point, Cell cell, Out& out);
  serving::Reply commit(Step& step, const serving::Request& request, std::map<std::string, Cell> cells, Out& out);
  serving::Reply scan(Step& step, const serving::Request& request, Out& out);
  const Copy* copy_for(Step& step, const serving::Request& request, const std::string& point);
  serving::Reply refused(Step& step, const Answer& answer) const;
  void count_load(Step& step, const serving::Request& request, const std::string& point);
  void obeyed(Step& step, std::string_view what, ShardId shard, const std::string& why, Out& out);
  void settle(Step& step, Out& out);
  void settle(Step& step, const CopyOut& out);
  void arm(Step& step, Alarm alarm, std::optional<core::Time> due, std::optional<core::Time>& armed);
  void report(Step& step);
  void measure(Step& step);
  void find_hottest(Step& step);

  core::NodeId id_;
  core::Names names_;
  Settings settings_;
  serving::RequestQueue queue_;
  ShardStore shards_;
  ReadReplicas copies_;
  core::NodeId placement_ = core::kNobody;  // The last sender of the table; kNobody until then.
  std::map<ShardId, Load> loads_;
  std::optional<core::Time> armed_;         // When the shard store's timer fires.
  std::optional<core::Time> copies_armed_;  // When the replicas' timer fires.
  HeavyHitters wanted_;                     // Hot keys in recent load windows; each counts half as much as the next.
  core::Time wanted_since_{};
  std::string hottest_;
  partitioning::Owners owners_;
  Answered answered_;
  FromCopy from_copy_;
};

}  // namespace sharding
