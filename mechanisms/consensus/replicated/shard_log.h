// One node's copy of a shard's write-ahead log: a range (mechanisms/consensus/store/ranges.h) whose
// state is the list of its committed records. It does not read them. The leader runs the shard and
// uses this log as its disk (server.h).
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/consensus/any_server.h"
#include "mechanisms/consensus/store/shape.h"
#include "mechanisms/core/parts.h"

namespace replicated {

class ShardLog {
  core::Parts<consensus::AnyServer, ""> server_;  // Exactly one.

 public:
  static constexpr std::tuple kParts{&ShardLog::server_};
  struct Durable : core::NoDurableState {
    core::DurableParts<consensus::AnyServer, ""> server;
    static constexpr std::tuple kParts{&Durable::server};
  };
  using Messages = core::Types<>;
  using Timers = core::Types<>;
  using Settings = consensus::AnySettings;
  using Insides = consensus::AnyServer::Insides;
  using Step = core::Step;
  static constexpr auto& kAdminCommands = consensus::AnyServer::kAdminCommands;

  ShardLog(const core::Roster& roster, const Settings& settings, Durable durable,
           consensus::Shape shape, const std::optional<raft::Configuration>& founders);
  static Durable durable_from_log(consensus::AnyServer::Durable log);
  void start(Step& step);
  void on_part(Step& step, core::Parts<consensus::AnyServer, "">&, std::uint64_t) {
    drain_notifications(step);
  }
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const { return server().insides(); }
  core::RoleInfo role_info() const { return server().role_info(); }

  // Commits the record or, without one, confirms with a majority that this copy still leads. False
  // if it does not lead, or is handing over. One at a time: that keeps a shard's records in order
  // even with Multi-Paxos.
  bool replicate_or_confirm_leader(Step& step, const std::optional<core::Packed>& record);
  bool is_syncing() const { return awaited_entry_ != 0 || awaited_read_ != 0; }
  // Whether it leads and has every record that will ever precede its own.
  bool is_caught_up_leader() const {
    return server().is_established_leader() && server().applied() == server().last();
  }
  const std::vector<core::Packed>& records() const { return records_; }
  // Those that were committed since the last call.
  std::vector<core::Packed> take_new_records() { return std::exchange(new_records_, {}); }
  // Replaces all records with one that has the same effect.
  void compact(Step& step, const core::Packed& image);
  const consensus::AnyServer& server() const { return *server_.find(0); }

  // For Ranges. A shard decides for itself which keys it has, so its range never splits or merges.
  const consensus::Shape& shape() const { return shape_; }
  void propose_range_change(Step&, const core::Packed&) {}
  std::vector<consensus::NewRange> take_new_ranges() { return {}; }
  core::Bytes state() const { return {}; }
  std::string median_point() const { return ""; }
  std::size_t key_count() const { return 0; }
  friend bool operator==(const ShardLog&, const ShardLog&) = default;

 private:
  void drain_notifications(Step& step);

  consensus::Shape shape_;
  std::vector<core::Packed> records_, new_records_;
  consensus::Index awaited_entry_ = 0;  // 0: none.
  std::uint64_t awaited_read_ = 0;      // 0: none.
  std::uint64_t reads_ = 0;
};

}  // namespace replicated
