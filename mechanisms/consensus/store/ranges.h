// The ranges on one node of a store. The node's copy of each range is a member of that range's Raft
// or Multi-Paxos group. Ranges are split, merged, moved and transferred to other leaders while they
// serve. Moving one changes its members. A range's contents are up to the Replica, a node with an
// AnyServer and a state that can be reshaped (shape.h), such as StoreServer. The handlers are in
// ranges_orders.h, to be included by the one file that has `template class consensus::Ranges<..>`.
//
// Guarantees, provided that a majority of each range's nodes can communicate
//   1. Every key is in exactly one range, and no acknowledged write is lost when ranges change.
//   2. A crash stops only the ranges that the node led, until they elect a new leader.
#pragma once
#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/consensus/store/copy_summary.h"
#include "mechanisms/consensus/store/leader.h"
#include "mechanisms/consensus/store/placement.h"
#include "mechanisms/consensus/store/range_records.h"
#include "mechanisms/core/parts.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/text.h"
#include "mechanisms/partitioning/load_sample.h"

namespace consensus {

enum class RangeTimer : std::uint8_t {
  return_leads,  // Check whether this node leads more ranges than others.
  rebalance,     // Report to the other nodes, and check what should move.
};
constexpr auto names(RangeTimer) {
  return std::array<std::string_view, 2>{"return_leads", "rebalance"};
}

inline constexpr std::array kRangeCommands{
    core::AdminCommand{"split RANGE [KEY]",
                       "Split a range in two, at the given key or at its median key."},
    core::AdminCommand{"merge RANGE", "Merge a range into its left neighbor."},
    core::AdminCommand{"move RANGE FROM TO", "Move a copy of a range from one node to another."}};
inline constexpr auto kRangeAndRaftCommands = [] {
  std::array<core::AdminCommand, kRangeCommands.size() + raft::Server::kAdminCommands.size()> all{};
  std::copy(kRangeCommands.begin(), kRangeCommands.end(), all.begin());
  std::copy(raft::Server::kAdminCommands.begin(), raft::Server::kAdminCommands.end(),
            all.begin() + kRangeCommands.size());
  return all;
}();

template <class Replica>
class RangesInvariants;  // ranges_invariants.h

template <class Replica>
class Ranges {
 public:
  using Copies = core::Parts<Replica, "range">;

 private:
  Copies copies_;

 public:
  static constexpr std::tuple kParts{&Ranges::copies_};
  static constexpr bool kHasSparseParts = true;
  struct Durable : RangeRecords {
    core::DurableParts<Replica, "range"> copies;
    static constexpr std::tuple kParts{&Durable::copies};
  };
  using Messages = core::Types<NodeReport, Invite, MergeRange, RangeOrder>;
  using Timers = core::Types<RangeTimer>;
  using Step = core::Step;
  struct Insides {
    std::uint64_t ranges{}, led{};
    FIELDS(Insides, ranges, led)
  };
  using Invariants = RangesInvariants<Replica>;

  Ranges(const core::Roster& roster, const RangeSettings& settings,
         const typename Replica::Settings& of_replica, Durable durable);
  void start(Step& step);
  void on_settings(Step& step, const RangeSettings& settings,
                   const typename Replica::Settings& of_replica);
  void on_message(Step& step, core::NodeId from, const NodeReport& m);
  void on_message(Step& step, core::NodeId from, const Invite& m);
  void on_message(Step& step, core::NodeId from, const MergeRange& m);
  void on_message(Step& step, core::NodeId from, const RangeOrder& m);
  void on_timer(Step& step, core::Timer<RangeTimer> timer);
  void on_part(Step& step, Copies&, RangeId range) { process_range_changes(step, range); }
  // One of kRangeCommands, executed by the range's leader. Other commands go to every range's
  // server.
  std::string on_admin_command(Step& step, std::string_view command_line);

  // For the owning node. Null if it has no copy.
  Replica* find(RangeId range) { return copies_.find(range); }
  const Replica* find(RangeId range) const { return copies_.find(range); }
  std::vector<RangeId> range_ids() const { return copies_.numbers(); }
  template <class Act>
  void with_replica(Step& step, RangeId range, const Act& act) {
    copies_.with_part(step, range, act);
    process_range_changes(step, range);
  }
  // The ranges that have taken a step or been dropped since the last call.
  std::set<RangeId> take_changed_ranges() { return std::exchange(touched_, {}); }
  // Records a request for this key, for load-based splitting.
  void count_load(Step& step, const std::string& key, bool reads);
  const std::set<RangeId>& led_ranges() const { return led_; }
  const RangeDirectory& directory() const { return directory_; }
  // The leader of a range, if this node knows it.
  std::optional<partitioning::Shard> leader_of(RangeId range) const;
  std::uint64_t shape_change_count() const { return changes_; }  // Of any shape.
  const std::vector<ZoneChoice>& zone_choices() const { return zone_choices_; }
  const CopySummary& summary() const { return summary_; }

  Insides insides() const { return {summary_.size(), led_.size()}; }
  core::RoleInfo role_info() const { return {led_.empty() ? "follower" : "leader", 0}; }
  friend bool operator==(const Ranges&, const Ranges&) = default;

 private:
  struct LastSeen {  // Of a copy.
    bool leads = false;
    std::uint64_t version = 0;    // Of its shape.
    std::uint64_t announced = 0;  // The term in which it announced its leadership.
    friend bool operator==(const LastSeen&, const LastSeen&) = default;
  };

  const partitioning::Shard* initial_shard(RangeId range) const;
  Replica make_replica(RangeId range, typename Replica::Durable durable) const;
  void add_replica(Step& step, RangeId range, AnyServer::Durable log);
  void add_split_range(Step& step, RangeId from, const NewRange& made);
  void drop_replica(Step& step, RangeId range);
  void drop_stale_copies(Step& step);
  void process_range_changes(Step& step, RangeId range);
  void summarize(RangeId range, const Replica& copy);
  void on_shape_changed(Step& step, RangeId range);
  void propose_reshape(Step& step, RangeId range, const core::Packed& command);
  std::string run_admin_command(Step& step, RangeId range, const std::string& command_line);
  void execute_order(Step& step, const RangeOrder& order);
  void move_copy(Step& step, const RangeOrder& order);
  void request_merge(Step& step, RangeId range);
  void broadcast_report(Step& step, const std::vector<RangeId>& ranges);
  std::optional<RangeReport> make_range_report(Step& step, RangeId range);
  void rebalance_leaders(Step& step);
  void rebalance(Step& step);
  RangeId next_range_id(Step& step);
  void arm_timers(Step& step);

  core::NodeId id_;
  std::vector<core::NodeId> peers_;
  core::NodeNames names_;
  storage::InitialData initial_data_;
  RangeSettings settings_;
  typename Replica::Settings of_replica_;
  partitioning::Table first_;  // The store's initial layout.
  RangeRecords records_;
  RangeDirectory directory_;
  CopySummary summary_;
  std::map<RangeId, partitioning::LoadSample> loads_;  // For the ranges that it leads.
  std::map<RangeId, LastSeen> seen_;
  std::set<RangeId> led_, touched_;
  std::vector<ZoneChoice> zone_choices_;  // Of the latest plan.
  std::uint64_t changes_ = 0;
};

}  // namespace consensus
