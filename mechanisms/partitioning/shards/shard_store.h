// One node's shards. It serves those it owns, redirects other requests, splits and merges in place,
// and moves shards between nodes while they take writes. Epochs and redirection follow TiKV
// ("Multi-raft", region epoch). Moves work as in Redis Cluster, MongoDB and others: copy the rows,
// stream the later writes, briefly stop writes, and hand off.
//
// Guarantees, despite lost, duplicated or delayed messages and crashes and restarts of the source
// or target
//   1. Each point has at most one owner at any time and in any epoch, and has none only while a
//      handoff is in flight.
//   2. No acknowledged write is lost, and no deleted row reappears.
//   3. Once source and target are up and connected, a move ends with one of them as the owner.
//   4. A request with an old epoch is not served; it gets the newer one.
//   5. Writes to a point have increasing numbers (Held::sequence) across owners.
//   6. A move blocks writes for at most `write_pause`, unless source or target goes silent after
//      the source gave up the shard.
//
// An unreachable target costs nothing, because writes stop only once the target has nearly caught
// up.
//
// Why this holds: the source streams rows and later writes as one sequence of numbered chunks,
// which the target stores in order. The source durably gives up the shard only while writes are
// stopped and all chunks are acknowledged as durable, and before telling anyone. If it crashes
// earlier, it remains the owner and the target has a useless copy; if later, it repeats the handoff
// until it is accepted. The target serves nothing before the handoff.
//
// Read replicas are handled separately (read_replicas.h); only the replica set is stored here. Not
// implemented: recovering from an owner that never returns, which is replication's job.
#pragma once
#include <array>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"
#include "mechanisms/partitioning/shards/shard_state.h"

namespace sharding {

struct MoveFlaws {
  bool copy_without_log{};
  bool serve_after_handover{};
  FIELDS(MoveFlaws, copy_without_log, serve_after_handover)
  static constexpr auto kDeclared = std::array{
      core::Setting{"copy_without_log", "", "", "",
                    "A move copies the rows but not the writes that arrive during the copy."},
      core::Setting{
          "serve_after_handover", "", "", "",
          "The old owner keeps serving a shard it has handed off until the new owner answers."}};
};

// How shards are moved.
struct MoveSettings {
  std::uint64_t chunk_bytes = 64 * 1024;
  std::uint64_t rate = 8 * 1024 * 1024;
  std::uint32_t window = 4;
  std::uint32_t cutover_rows = 64;
  core::Duration resend = std::chrono::milliseconds(200);
  core::Duration give_up = std::chrono::seconds(10);
  core::Duration write_pause = std::chrono::seconds(1);
  MoveFlaws flaws;
  FIELDS(MoveSettings, chunk_bytes, rate, window, cutover_rows, resend, give_up, write_pause, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"chunk_bytes", "1", "16MiB", "bytes",
                    "Chunk size when moving a shard; always at least one row."},
      core::Setting{"rate", "0", "10GiB", "bytes/s",
                    "How fast a shard is copied; 0: as fast as the window allows."},
      core::Setting{"window", "1", "1024", "chunks", "Maximum unacknowledged chunks in flight."},
      core::Setting{"cutover_rows", "0", "1000000", "rows",
                    "Writes stop for the handoff once at most this many rows are unacknowledged."},
      core::Setting{"resend", "1ms", "1h", "",
                    "Unacknowledged messages are resent after this long."},
      core::Setting{
          "give_up", "1ms", "24h", "",
          "Before the handoff, a move is abandoned if the target is silent for this long."},
      core::Setting{"write_pause", "1ms", "24h", "",
                    "Maximum time writes are blocked before the handoff; after that the move is "
                    "abandoned and can be retried."}};
  std::string conflict() const;
};

inline constexpr core::Metric kMoves{"shard_moves_total", core::Metric::Kind::counter, "shards",
                                     "Shards this node handed off to another."};
inline constexpr core::Metric kMovesFailed{"shard_moves_failed_total", core::Metric::Kind::counter,
                                           "shards", "Outgoing moves this node abandoned.",
                                           core::BetterDirection::lower};
inline constexpr core::Metric kMoveBytes{"shard_move_bytes_total", core::Metric::Kind::counter,
                                         "bytes",
                                         "Rows and writes sent for moves, including resends."};
inline constexpr core::Metric kWritePause{
    "shard_move_write_pause_ms", core::Metric::Kind::timing, "ms",
    "How long a shard blocked writes before its handoff.", core::BetterDirection::lower};
inline constexpr core::Metric kSplits{"shard_splits_total", core::Metric::Kind::counter, "shards",
                                      "Shards that this node split."};
inline constexpr core::Metric kMerges{"shard_merges_total", core::Metric::Kind::counter, "shards",
                                      "Shards that this node merged with their right neighbor."};
inline constexpr core::Metric kRedirects{
    "shard_redirects_total", core::Metric::Kind::counter, "requests",
    "Requests redirected because they used an outdated routing table."};

using MoveMessage = std::variant<MoveChunk, ChunkAck, HandOver, Accepted>;

// The outputs of a call. The changes have already been applied, and must be durable before anything
// is sent.
struct StoreOutput {
  struct Send {
    core::NodeId to{};
    MoveMessage message{};
  };
  struct Sample {
    const core::Metric* metric{};
    double value{};
  };
  std::vector<DurableChange> changes{};
  std::vector<Send> sends{};
  std::vector<Shard> news{};  // Routing table entries changed by this call.
  std::vector<Sample> samples{};

  template <class Message>
  void send(core::NodeId to, Message message) {
    sends.push_back({.to = to, .message = std::move(message)});
  }
};

struct AccessResult {
  enum class Outcome : std::uint8_t {
    ok,
    moved,  // Retry using `newer`.
    busy,   // Retry soon: the shard is being handed off from or to this node.
  };
  Outcome outcome{};
  std::vector<Row> rows{};
  Shard newer{};
};

class ShardStore {
 public:
  ShardStore(core::NodeId self, const MoveSettings& settings, Durable durable)
      : self_(self), settings_(settings), durable_(std::move(durable)) {}
  // Initializes an empty disk with the cluster's first table, and creates empty shards for this
  // node's entries.
  void bootstrap(const Table& first, StoreOutput& out);

  // Requests. `assumed` is the point's epoch in the caller's table. No shard ID is needed, because
  // a point has one owner per epoch. With Epoch{} (unknown), the request is served by whichever
  // node owns the point.
  AccessResult get(Epoch assumed, const std::string& point, StoreOutput& out) const;
  // Up to `limit` rows of a range, limited to the shard that contains its start.
  AccessResult scan(Epoch assumed, const Range& range, std::size_t limit, StoreOutput& out) const;
  // Writes a row, or deletes it.
  AccessResult put(Epoch assumed, const Row& row, StoreOutput& out) {
    return put_all(assumed, {&row, 1}, out);
  }
  // The same for several rows at once. They must be in one shard.
  AccessResult put_all(Epoch assumed, std::span<const Row> rows, StoreOutput& out);
  // The number that a write to this point would get now; 0 if the point is not served.
  std::uint64_t next_sequence(Epoch assumed, const std::string& point) const;

  // Orders. Each returns the reason for refusal, or an empty string.
  std::string execute_order(core::Time now, const MoveShard& move, StoreOutput& out);
  std::string execute_order(const SplitShard& split, StoreOutput& out);
  std::string execute_order(const MergeShards& merge, StoreOutput& out);
  std::string execute_order(const SetReadReplicas& copy, StoreOutput& out);
  // Absorbs a routing table entry from another node.
  void update_route(const Shard& shard, StoreOutput& out);

  void on_message(core::Time now, core::NodeId from, const MoveChunk& chunk, StoreOutput& out);
  void on_message(core::Time now, core::NodeId from, const ChunkAck& ack, StoreOutput& out);
  void on_message(core::Time now, core::NodeId from, const HandOver& hand_over, StoreOutput& out);
  void on_message(core::Time now, core::NodeId from, const Accepted& accepted, StoreOutput& out);
  // Sends what is ready and resends what is unacknowledged. Call when next_deadline().
  void tick(core::Time now, StoreOutput& out);
  // When tick() next has work to do; empty if only another event can create any.
  std::optional<core::Time> next_deadline() const;

  const ShardState& shard_state() const { return durable_.kept; }
  bool is_moving(ShardId shard) const { return outgoing_.count(shard) != 0; }
  void set(const MoveSettings& settings) { settings_ = settings; }

  FIELDS(ShardStore, self_, durable_, outgoing_, handing_)

 private:
  // The source's side of a move. Not durable: a crash of the source abandons the move.
  struct OutgoingMove {
    MoveAttempt attempt{};
    core::NodeId to{};
    std::string copied{};    // All rows before this point were sent.
    bool all_copied{};       // All rows were sent.
    std::vector<Row> log{};  // Unsent writes to rows that were already sent.
    std::vector<MoveChunk> unanswered{};
    std::uint64_t sent{};  // The number of the last chunk.
    bool heard{};          // The target has answered, and nothing was resent since.
    bool closing{};        // Writes are stopped.
    core::Time closed_at{}, send_at{}, resend_at{}, give_up_at{};
    FIELDS(OutgoingMove, attempt, to, copied, all_copied, log, unanswered, sent, heard, closing,
           closed_at, send_at, resend_at, give_up_at)
    std::size_t remaining_rows() const;
  };

  void persist(DurableChange change, StoreOutput& out);
  const OwnedShard* find_serving_shard(Epoch assumed, const std::string& point,
                                       AccessResult& answer, StoreOutput& out) const;
  bool next_chunk(OutgoingMove& move) const;
  void send_chunk(const OutgoingMove& move, const MoveChunk& chunk, StoreOutput& out) const;
  bool advance_move(core::Time now, OutgoingMove& move, StoreOutput& out);
  void hand_over_shard(core::Time now, const OutgoingMove& move, StoreOutput& out);
  void resend_hand_over(core::Time now, ShardId shard, StoreOutput& out);

  core::NodeId self_;
  MoveSettings settings_;
  Durable durable_;
  std::map<ShardId, OutgoingMove> outgoing_;
  std::map<ShardId, core::Time> handing_;  // For each shard handed off: when to resend the handoff.
};

}  // namespace sharding
