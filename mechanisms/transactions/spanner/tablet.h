// One node's copy of a range: a Raft or Multi-Paxos server and its state machine. The leader
// handles locks and timestamps (spanner.h).
#pragma once
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/consensus/any_server.h"
#include "mechanisms/consensus/store/shape.h"
#include "mechanisms/core/parts.h"
#include "mechanisms/transactions/mvcc/rows.h"
#include "mechanisms/transactions/spanner/command_sequence.h"
#include "mechanisms/transactions/spanner/tablet_state.h"

namespace spanner {

class Tablet {
  core::Parts<consensus::AnyServer, ""> server_;  // Exactly one.

 public:
  static constexpr std::tuple kParts{&Tablet::server_};
  struct Durable : core::NoDurableState {
    core::DurableParts<consensus::AnyServer, ""> server;
    static constexpr std::tuple kParts{&Durable::server};
  };
  using Messages = core::Types<>;
  using Timers = core::Types<>;
  using Commands =
      core::Types<PrepareCommand, DecideCommand, ResolveCommand, TakeLease, ReleaseLease,
                  DecideDepositCommand, CollectGarbage, consensus::Split, consensus::InitRange,
                  consensus::Freeze, consensus::Absorb, SequencedCommand>;
  using Settings = consensus::AnySettings;
  using Insides = raft::Insides;
  using Step = core::Step;
  static constexpr auto& kAdminCommands = consensus::AnyServer::kAdminCommands;

  Tablet(const core::Roster& roster, const Settings& settings, Durable durable,
         consensus::Shape shape, const std::optional<raft::Configuration>& founders)
      : state_(std::move(shape)) {
    server_.add_recovered(0,
                          consensus::AnyServer(roster, settings, durable.server.take(0), founders));
  }
  static Durable durable_from_log(consensus::AnyServer::Durable log) {
    Durable durable;
    durable.server.all.emplace(0, std::move(log));
    return durable;
  }
  void start(Step& step) {
    server_.start(step);
    drain_notifications(step);
  }
  void on_part(Step& step, core::Parts<consensus::AnyServer, "">&, std::uint64_t) {
    drain_notifications(step);
  }
  void on_settings(Step& step, const Settings& settings) {
    server_.with_part(step, 0,
                      [&](consensus::AnyServer& server) { server.on_settings(step, settings); });
  }
  std::string on_admin_command(Step& step, std::string_view command_line);
  // False if this copy is not the leader.
  bool propose(Step& step, const core::Packed& command);
  // The decisions since the last call.
  std::vector<core::Packed> take_applied() { return std::exchange(applied_, {}); }

  // A split or a freeze has to wait for open transactions, so it is only noted here: the leader
  // takes it (reshaping.cc).
  void propose_range_change(Step& step, const core::Packed& change);
  std::optional<core::Packed> take_pending_reshape() {
    return std::exchange(wanted_, std::nullopt);
  }
  std::vector<consensus::NewRange> take_new_ranges() { return std::exchange(made_, {}); }
  core::Bytes state() const { return state_.write_snapshot(); }
  std::string median_point() const { return state_.median_point(); }

  const consensus::Shape& shape() const { return state_.shape(); }
  std::size_t key_count() const { return state_.version_store().keys().size(); }
  const TabletState& data() const { return state_; }
  const consensus::AnyServer& server() const { return *server_.find(0); }
  Insides insides() const;
  core::RoleInfo role_info() const { return server().role_info(); }
  friend bool operator==(const Tablet&, const Tablet&) = default;

 private:
  void drain_notifications(Step& step);
  void restore(const core::Bytes& snapshot);
  core::Bytes snapshot() const;
  bool unwrap_if_in_order(core::Packed& command);
  bool apply(const consensus::DecidedCommand& decided);

  TabletState state_;
  Sequence last_proposed_, last_applied_;  // With Multi-Paxos.
  std::vector<core::Packed> applied_;
  std::optional<core::Packed> wanted_;
  std::vector<consensus::NewRange> made_;
};

}  // namespace spanner
