// Turns shard statistics into orders to split, merge and move, by the placement policy
// (../policy.h) and within schedule limits like those of TiKV's placement driver. It holds the
// primary copy of the routing table.
//
// Guarantees
//   1. A shard has at most one order at a time, and gets none during the cool-down after a change.
//   2. Moves stay within the total and per-node concurrency limits and the per-minute limit.
//
// When balancing by load, both nodes of a move also cool down: a newly received shard has not been
// measured yet, so its node looks emptier than it is. Without this (flaw no_cooldown), everything
// moves there and back again: a rebalancing storm.
#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"
#include "mechanisms/partitioning/policy.h"
#include "mechanisms/partitioning/shards/messages.h"

namespace sharding {

struct PlacementFlaws {
  bool no_cooldown{};
  FIELDS(PlacementFlaws, no_cooldown)
  static constexpr auto kDeclared = std::array{core::Setting{
      "no_cooldown", "", "", "",
      "Shards and nodes that just changed are evaluated immediately, using outdated statistics."}};
};

// What to balance across nodes.
enum class BalanceBy : std::uint8_t { nothing, count, size, load };
constexpr auto names(BalanceBy) {
  return std::array<std::string_view, 4>{"nothing", "count", "size", "load"};
}

struct PlacementSettings {
  static constexpr bool kFlattenSettings = true;
  std::uint64_t split_bytes = 64 * 1024 * 1024;
  double split_load = 2500;
  std::uint64_t merge_bytes = 16 * 1024 * 1024;
  double merge_load = 500;
  BalanceBy balance = BalanceBy::load;
  double tolerance = 0.05;
  double copy_reads = 0;
  std::uint32_t copies = 2;
  std::uint32_t max_moves = 4;
  std::uint32_t moves_per_node = 1;
  double moves_per_minute = 60;
  core::Duration cool_down = std::chrono::seconds(30);
  core::Duration order_timeout = std::chrono::seconds(60);
  PlacementFlaws flaws;
  FIELDS(PlacementSettings, split_bytes, split_load, merge_bytes, merge_load, balance, tolerance,
         copy_reads, copies, max_moves, moves_per_node, moves_per_minute, cool_down, order_timeout,
         flaws)
  static constexpr auto kDeclared = std::array{
      core::as_reserve(core::Setting{"split_bytes", "0", "10GiB", "bytes",
                                     "Larger shards are split into two of equal size; 0: never."}),
      core::Setting{"split_load", "0", "10000000", "/s",
                    "Busier shards are split into two of equal load; 0: never."},
      core::Setting{"merge_bytes", "0", "10GiB", "bytes",
                    "Maximum combined size of neighbors to merge; 0: never merge."},
      core::Setting{"merge_load", "0", "10000000", "/s",
                    "Maximum combined request rate of neighbors to merge."},
      core::Setting{"balance", "", "", "",
                    "What to balance across nodes: shard count, bytes or requests."},
      core::Setting{"tolerance", "0", "1", "",
                    "How far a node may deviate from the mean before shards are moved."},
      core::Setting{"copy_reads", "0", "10000000", "/s",
                    "Add a read replica to a shard with more reads than this if a split would not "
                    "halve them; 0: never."},
      core::Setting{"copies", "0", "16", "copies",
                    "Maximum read replicas added this way. They are never removed."},
      core::Setting{"max_moves", "0", "1000", "shards", "Maximum concurrent shard moves."},
      core::Setting{"moves_per_node", "1", "1000", "shards",
                    "Maximum concurrent moves to or from one node."},
      core::Setting{"moves_per_minute", "0.1", "100000", "shards",
                    "Maximum moves started per minute."},
      core::Setting{"cool_down", "0", "24h", "", "How long a shard is left alone after a change."},
      core::Setting{"order_timeout", "1ms", "24h", "",
                    "An order is dropped if it has had no effect after this long."}};
  std::string conflict() const;
  partitioning::Thresholds thresholds() const {
    return {.split = {static_cast<double>(split_bytes), split_load},
            .merge = {static_cast<double>(merge_bytes), merge_load}};
  }
};

inline constexpr core::Metric kMovesOrdered{
    "placement_moves_ordered_total", core::Metric::Kind::counter, "shards", "Shard moves ordered."};
inline constexpr core::Metric kMovesInProgress{"placement_moves_in_progress",
                                               core::Metric::Kind::gauge, "shards",
                                               "Moves ordered but not yet completed."};
inline constexpr core::Metric kImbalance{
    "placement_imbalance_percent", core::Metric::Kind::gauge, "percent",
    "How far the most loaded node is above the mean.", core::BetterDirection::lower};

// An order for a shard's owner.
struct AddressedOrder {
  core::NodeId to{};
  std::variant<MoveShard, SplitShard, MergeShards, SetReadReplicas> order{};
};

class Placement {
 public:
  // IDs from `fresh` onward are unused. To restart it, the owner must have persisted
  // next_shard_id().
  Placement(const Table& table, ShardId fresh, const PlacementSettings& settings)
      : settings_(settings), table_(table), fresh_(fresh) {}

  // An owner's report on a shard, or just a change of its range or owner.
  void on_report(core::Time now, const ShardReport& report);
  void update_shard(core::Time now, const Shard& shard);
  // The orders to issue now, given the nodes that are up.
  std::vector<AddressedOrder> plan_orders(core::Time now, const std::vector<core::NodeId>& nodes);
  // Manual orders, regardless of statistics. Each returns an error, or appends the instruction and
  // returns an empty string. `at` is a point; empty: split into halves of equal size.
  std::string split(core::Time now, ShardId shard, std::string at,
                    std::vector<AddressedOrder>& out);
  std::string merge(core::Time now, ShardId left, ShardId right, std::vector<AddressedOrder>& out);
  std::string move(core::Time now, ShardId shard, core::NodeId to,
                   std::vector<AddressedOrder>& out);
  // `nodes`: the complete new replica set.
  std::string set_replicas(core::Time now, ShardId shard, std::vector<core::NodeId> nodes,
                           std::vector<AddressedOrder>& out);

  const Table& table() const { return table_; }
  ShardId next_shard_id() const { return fresh_; }
  std::size_t moves_in_progress() const;
  // How far the fullest of these nodes is above the mean, in percent.
  double imbalance(const std::vector<core::NodeId>& nodes) const;
  // When a shard was last seen to change; empty if never.
  std::optional<core::Time> last_changed(ShardId shard) const;
  void set(const PlacementSettings& settings) { settings_ = settings; }

 private:
  struct PendingOrder {
    Epoch epoch{};  // The epoch in the order.
    core::Time at{};
    core::NodeId from{}, to{};  // For a move; otherwise kNobody.
  };
  using NodeTotals = partitioning::NodeWeights;

  const ShardReport* report_of(const Shard& shard) const;
  const Shard* find(ShardId shard) const;
  std::string busy_reason(const Shard& shard) const;
  double weight(const Shard& shard) const;
  NodeTotals node_totals(const std::vector<core::NodeId>& nodes) const;
  bool has_cooled_down(core::Time now, const std::map<std::uint64_t, core::Time>& since,
                       std::uint64_t who) const;
  bool can_take_order(core::Time now, const Shard& shard) const;
  bool may_move(core::Time now, core::NodeId from, core::NodeId to) const;
  std::size_t pending_moves(core::NodeId node) const;
  void order_move(core::Time now, const Shard& shard, core::NodeId to,
                  std::vector<AddressedOrder>& out);
  void expire_pending(core::Time now);
  void order_splits(core::Time now, std::vector<AddressedOrder>& out);
  void order_merges(core::Time now, std::vector<AddressedOrder>& out);
  void set_replicas(core::Time now, const std::vector<core::NodeId>& nodes,
                    std::vector<AddressedOrder>& out);
  bool order_balancing_move(core::Time now, const std::vector<core::NodeId>& nodes,
                            std::vector<AddressedOrder>& out);

  PlacementSettings settings_;
  Table table_;
  ShardId fresh_;
  std::map<ShardId, ShardReport> reports_;
  std::map<ShardId, PendingOrder> pending_;
  std::map<std::uint64_t, core::Time> shard_changed_, node_changed_;
  core::Time next_move_{};
};

}  // namespace sharding
