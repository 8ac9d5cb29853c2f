// The placement driver (kind `placement`), modeled on TiKV's. It durably holds the primary copy of
// the routing table, collects shard statistics from the owners, and orders splits, merges and moves
// (placement.h decides which). It owns no data: owners carry out or reject its orders, and all it
// knows comes from them. If it crashes or is partitioned, clients are unaffected until a shard
// needs to move.
//
// Every `interval` it sends the table to all shard servers. They reply with a report on each shard,
// which also serves as their heartbeat.
//
// Guarantees, in addition to those in placement.h
//   1. Its table always partitions all points, and never goes back to an older entry for any point.
//   2. It never assigns one ID to two shards, even after a crash.
#pragma once
#include <array>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/partitioning/ownership_picture.h"
#include "mechanisms/partitioning/shards/placement.h"
#include "mechanisms/partitioning/shards/shard_state.h"
#include "mechanisms/serving/messages.h"
#include "mechanisms/traffic/clients/clients.h"

namespace sharding {

class DriverInvariants;

inline constexpr core::Metric kShards{"placement_shards", core::Metric::Kind::gauge, "shards",
                                      "Shards in the routing table."};
inline constexpr core::Metric kServersUp{"placement_servers_up", core::Metric::Kind::gauge, "nodes",
                                         "Shard servers that have reported recently.",
                                         core::BetterDirection::higher};
inline constexpr core::Metric kTableVersion{"placement_table_version", core::Metric::Kind::gauge,
                                            "", "Times the routing table has changed."};

struct DriverSettings {
  bool active = true;
  core::Duration interval = std::chrono::seconds(1);
  KeyOrder order = KeyOrder::hash;
  std::uint32_t shards = 8;
  std::string split_points;
  std::uint32_t replicas = 0;
  PlacementSettings rules;
  FIELDS(DriverSettings, active, interval, order, shards, split_points, replicas, rules)
  static constexpr auto kDeclared = std::array{
      core::Setting{"active", "", "", "",
                    "Whether the driver splits, merges and moves shards automatically."},
      core::Setting{"interval", "1ms", "1h", "",
                    "How often the driver publishes the table and collects shard statistics."},
      core::Setting{"order", "", "", "",
                    "How the store is initially sharded: by key, slot or hash."},
      // Limits cost, not a data structure: every server gets the whole table every `interval`.
      // Splits may go beyond it.
      core::Setting{"shards", "1", "1000", "shards", "By slot or hash: number of shards."},
      core::Setting{"split_points", "", "", "",
                    "By key: the first key of each further shard, such as `k25,k50,k75`."},
      core::Setting{"replicas", "0", "16", "copies",
                    "Read replicas per shard (see a connection's read_from)."}};
  std::string conflict() const;
};

class PlacementDriver {
 public:
  struct Insides {
    std::uint64_t table_version{}, shards{}, up{}, moving{};
    partitioning::KeyOwnership owners;
    FIELDS(Insides, table_version, shards, up, moving, owners)
    friend core::Ring ring(const Insides& shown) {
      return partitioning::make_ring_picture(shown.owners);
    }
  };
  struct Durable {
    Table table;
    clients::DurableCounter ids;
    using Writes = core::Types<ShardState, SaveRoute, clients::ReserveNumbers>;
    void apply(const ShardState& state) { table = state.known; }
    void apply(const SaveRoute& save_route) {
      if (table.merge_newer(save_route.shard)) ++table.version;
    }
    void apply(const clients::ReserveNumbers& taken) { ids.apply(taken); }
    void write_snapshot(core::Step& step) const {
      step.persist(ShardState{.known = table, .held = {}, .receiving = {}, .given = {}});
      ids.write_snapshot(step);
    }
  };
  // An automatically issued order, for the invariants.
  struct IssuedOrder {
    std::uint64_t count = 0;  // All orders.
    ShardId shard{};          // The order issued soonest after its shard changed.
    // How soon. Empty if none of the latest orders was for a shard that had changed.
    std::optional<core::Duration> rested;
    friend bool operator==(const IssuedOrder&, const IssuedOrder&) = default;
  };
  enum class TimerKind : std::uint8_t {
    place,  // Publishes the table and makes placement decisions.
  };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"place"}; }
  using Messages = core::Types<ShardReport, Table, serving::AskTable, serving::Probe>;
  using Requests = core::Types<Table, SplitShard, MergeShards, MoveShard, SetReadReplicas>;
  using Timers = core::Types<TimerKind>;
  using Settings = DriverSettings;
  using Step = core::Step;
  using Invariants = DriverInvariants;
  static constexpr std::array kMetrics{&kMovesOrdered, &kMovesInProgress, &kImbalance,
                                       &kShards,       &kServersUp,       &kTableVersion};
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"split SHARD [at KEY]",
                         "Split a shard into two of equal size, or at a key."},
      core::AdminCommand{"merge LEFT RIGHT",
                         "Merge a shard with its right neighbor on the same node."},
      core::AdminCommand{"move SHARD NODE", "Move a shard to another node."},
      core::AdminCommand{
          "copy SHARD NODES",
          "Set a shard's read replicas to exactly these nodes, such as `S2,S3`, or `none`."}};

  PlacementDriver(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_settings(Step& step, const Settings& settings);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  std::string on_admin_command(Step& step, std::string_view command_line);
  void on_message(Step& step, core::NodeId from, const ShardReport& m);
  // Changes reported by a shard's owner.
  void on_message(Step& step, core::NodeId from, const Table& m);
  void on_message(Step& step, core::NodeId from, const serving::AskTable&) {
    step.send(from, placement_.table());
  }
  void on_message(Step& step, core::NodeId from, const serving::Probe& m) {
    step.send(from, serving::ProbeReply{.id = m.id, .healthy = true, .busy_percent = 0});
  }
  Insides insides() const {
    const Table& table = placement_.table();
    return {table.version, table.shards.size(), up_, placement_.moves_in_progress(),
            partitioning::ownership_of(table)};
  }
  core::RoleInfo role_info() const { return {"placement", 0}; }

  const Settings& settings() const { return settings_; }
  const Table& table() const { return placement_.table(); }
  const IssuedOrder& last_order() const { return ordered_; }

 private:
  // A server still counts as up after missing this many intervals.
  static constexpr int kMissed = 3;

  void publish_table(Step& step) const;
  void update_shard(Step& step, const Shard& shard);
  void send_orders(Step& step, const std::vector<AddressedOrder>& orders);
  std::vector<core::NodeId> live_nodes(core::Time now) const;
  core::NodeId find_server(std::string_view name) const;
  std::string set_replicas(core::Time now, ShardId shard, std::string_view names,
                           std::vector<AddressedOrder>& orders);
  void update_insides(Step& step, const std::vector<core::NodeId>& nodes) const;

  core::NodeId id_;
  core::NodeNames names_;
  Settings settings_;
  std::vector<core::NodeId> servers_;
  bool founding_;
  Placement placement_;
  std::map<core::NodeId, core::Time> last_contact_;
  std::uint64_t up_ = 0;
  IssuedOrder ordered_;
};

// Guarantee 1 of placement.h, and guarantee 1 above.
class DriverInvariants {
 public:
  std::string after(std::span<const PlacementDriver* const> nodes, std::size_t stepped);

 private:
  std::map<std::size_t, Table> last_tables_;
};

}  // namespace sharding
