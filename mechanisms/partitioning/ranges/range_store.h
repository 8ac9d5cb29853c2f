// A service (store_frontend.h) in front of a store whose keys are divided into ranges, each with its
// own Raft or Multi-Paxos group on the store's nodes. Ranges are split, merged and moved, and their
// leaders balanced, while serving (mechanisms/consensus/store/ranges.h).
#pragma once
#include "mechanisms/consensus/store/ranges.h"
#include "mechanisms/core/contract.h"
#include "mechanisms/partitioning/ranges/store_frontend.h"

namespace serving {

struct RangeStoreSettings {
  consensus::RangeSettings ranges;
  StoreFrontendSettings front;
  FIELDS(RangeStoreSettings, ranges, front)
  static constexpr std::array<core::Setting, 0> kDeclared{};
  core::Contract contract(const core::GroupContext& group) const {
    return {.offer = group.declared, .max_rate = front.requests.max_rate()};
  }
};

class RangeStore : public StoreFrontend {
  using Ranges = consensus::Ranges<StoreCopy>;
  core::Parts<Ranges, ""> ranges_;  // A single part that holds all ranges.

 public:
  static constexpr std::tuple kParts{&RangeStore::ranges_};
  struct Durable : core::NoDurableState {
    core::DurableParts<Ranges, ""> ranges;
    static constexpr std::tuple kParts{&Durable::ranges};
  };
  using Settings = RangeStoreSettings;
  using Invariants = PathInvariants<RangeStore>;
  static constexpr auto& kAdminCommands = consensus::kRangeAndRaftCommands;
  static constexpr auto kMetrics =
      core::concat_metrics(consensus::kRangeMetrics, StoreFrontend::kMetrics);

  RangeStore(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Request& m);
  void on_message(Step& step, core::NodeId from, const AskTable& m);
  void on_message(Step& step, core::NodeId from, const Probe& m);
  void on_timer(Step& step, core::Timer<QueueTimer> timer);
  void on_part(Step& step, core::Parts<Ranges, "">&, std::uint64_t) { drain_replies(step); }
  void on_settings(Step& step, const Settings& settings);
  // A command for one range (consensus::kRangeCommands), or one passed to every range's server.
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  std::uint64_t insides_version() const { return own_changes_ + ranges().summary().change_count(); }
  core::RoleInfo role_info() const;
  void list_rows(storage::Listing& rows) const;
  friend bool operator==(const RangeStore&, const RangeStore&) = default;

 private:
  const Ranges& ranges() const { return *ranges_.find(0); }
  void drain_replies(Step& step);
  void report_leaders();
  // The table that this node would send a client. Its own replicas take precedence over leaders'
  // reports.
  partitioning::Table table() const;
  const partitioning::Shard& range_of(const Request& request) const;
  partitioning::Shard owner_of(const Request& request) const;

  std::uint64_t own_changes_ = 0;  // Counts whatever may change its queue or `leaders_`.
  std::optional<std::uint64_t>
      shown_routes_;  // The number of route changes that `leaders_` reflects.
};

}  // namespace serving
