// An Agreement that is Raft or Multi-Paxos, as the setting `agreement` says: the one way for a
// mechanism to use consensus. Its owner need not be a template, and is compiled once. Raft speaks
// under the name of this part, and Multi-Paxos under `paxos`, because some of their messages and
// writes share a name.
#pragma once
#include "mechanisms/consensus/any_settings.h"
#include "mechanisms/consensus/paxos/paxos.h"
#include "mechanisms/consensus/raft/raft.h"
#include "mechanisms/core/parts.h"

namespace consensus {

class AnyServer {
  // Exactly one of them has a server.
  core::Parts<paxos::Server, "paxos"> paxos_;
  core::Parts<raft::Server, ""> raft_;

  template <class Action>
  void with_server(core::Step& step, const Action& action) {
    if (runs_raft()) raft_.with_part(step, 0, action);
    else paxos_.with_part(step, 0, action);
  }
  template <class Question>
  auto query_server(const Question& question) const {
    return runs_raft() ? question(*raft_.find(0)) : question(*paxos_.find(0));
  }

 public:
  static constexpr std::tuple kParts{&AnyServer::paxos_, &AnyServer::raft_};
  struct Durable : core::NoDurableState {
    core::DurableParts<paxos::Server, "paxos"> paxos;
    core::DurableParts<raft::Server, ""> raft;
    static constexpr std::tuple kParts{&Durable::paxos, &Durable::raft};
  };
  using Messages = core::Types<>;
  using Timers = core::Types<>;
  using Settings = AnySettings;
  using Insides = raft::Insides;
  using Step = core::Step;
  // Multi-Paxos has the same.
  static constexpr auto& kAdminCommands = raft::Server::kAdminCommands;
  static constexpr auto kMetrics =
      core::concat_metrics(raft::Server::kMetrics, std::array{&paxos::kBallot});
  static constexpr std::string_view kLeadingRole = raft::Server::kLeadingRole,
                                    kEpochWord = raft::Server::kEpochWord;

  // A log on the disk overrides the setting: the other protocol would start empty and forget what
  // was decided. `founders`: the initial members, if they are not the whole group. If empty, the
  // server waits to be added.
  AnyServer(const core::Roster& roster, const Settings& settings, Durable durable,
            const std::optional<raft::Configuration>& founders = {}) {
    if (!durable.paxos.all.empty() ||
        (durable.raft.all.empty() && settings.agreement == AnyProtocol::paxos)) {
      const auto members = founders ? std::optional(founders->voters) : std::nullopt;
      paxos_.add_recovered(
          0, {roster, to_paxos_settings(settings.raft), durable.paxos.take(0), members});
    } else {
      raft_.add_recovered(0, {roster, settings.raft, durable.raft.take(0), founders});
    }
  }
  void start(Step& step) {
    with_server(step, [&](auto& server) { server.start(step); });
  }
  template <class Part>
  void on_part(Step&, Part&, std::uint64_t) {}  // Its owner takes the news.
  void on_settings(Step& step, const Settings& settings) {
    if (runs_raft())
      raft_.with_part(step, 0,
                      [&](raft::Server& server) { server.on_settings(step, settings.raft); });
    else
      paxos_.with_part(step, 0, [&](paxos::Server& server) {
        server.on_settings(step, to_paxos_settings(settings.raft));
      });
  }
  std::string on_admin_command(Step& step, std::string_view command_line) {
    std::string refused;
    with_server(step, [&](auto& server) { refused = server.on_admin_command(step, command_line); });
    return refused;
  }
  Insides insides() const {
    if (runs_raft()) return raft_.find(0)->insides();
    const paxos::Insides log = paxos_.find(0)->insides();
    Insides shown;
    shown.term = log.ballot;
    shown.leader = log.leader;
    shown.newest = log.newest;
    shown.voters = log.members;
    shown.snapshot = log.snapshot;
    shown.last = log.last;
    shown.commit = shown.applied = log.commit;
    return shown;
  }
  core::RoleInfo role_info() const {
    return query_server([](const auto& server) { return server.role_info(); });
  }

  ProposeResult propose(Step& step, core::Packed command) {
    ProposeResult taken;
    with_server(step, [&](auto& server) { taken = server.propose(step, std::move(command)); });
    return taken;
  }
  ProposeResult read(Step& step, std::uint64_t read) {
    ProposeResult taken;
    with_server(step, [&](auto& server) { taken = server.read(step, read); });
    return taken;
  }
  std::vector<Notification> drain_notifications() {
    return runs_raft() ? raft_.find(0)->drain_notifications()
                       : paxos_.find(0)->drain_notifications();
  }
  bool wants_snapshot(const Step& step) const {
    return query_server([&](const auto& server) { return server.wants_snapshot(step); });
  }
  void compact(Step& step, core::Bytes state) {
    with_server(step, [&](auto& server) { server.compact(step, std::move(state)); });
  }
  core::NodeId leader() const {
    return query_server([](const auto& server) { return server.leader(); });
  }
  core::Time last_leader_contact() const {
    return query_server([](const auto& server) { return server.last_leader_contact(); });
  }
  bool is_leader() const {
    return query_server([](const auto& server) { return server.is_leader(); });
  }
  // Raft's term, or the ballot of Multi-Paxos.
  std::uint64_t term() const {
    return runs_raft() ? raft_.find(0)->term() : paxos_.find(0)->promised();
  }
  // Whether it leads, and has delivered everything that was decided under earlier leaders.
  bool is_established_leader() const {
    const raft::Server* const server = as_raft();
    return server
               ? server->is_leader() && server->log().term(server->commit_index()) == server->term()
               : paxos_.find(0)->is_established_leader();
  }
  bool can_transfer_to(const Step& step, core::NodeId to) const {
    return query_server([&](const auto& server) { return server.can_transfer_to(step, to); });
  }

  // The voting members, in ascending order.
  const std::vector<core::NodeId>& members() const {
    return runs_raft() ? as_raft()->log().config().voters : paxos_.find(0)->configuration().members;
  }
  // The entry that named them; 0: they are the first.
  Index membership_index() const {
    return runs_raft() ? as_raft()->log().config_index() : paxos_.find(0)->configuration_index();
  }
  // The members when this entry was decided; nullopt during a change. Empty: it has joined later,
  // and never learned who they were.
  std::optional<std::vector<core::NodeId>> members_as_of(Index i) const {
    if (!runs_raft()) return paxos_.find(0)->configuration_as_of(i).members;
    const raft::Configuration& config = as_raft()->log().config_as_of(i);
    return config.is_joint() ? std::nullopt : std::optional(config.voters);
  }
  // The last `count` servers only vote and store the log. Call before start().
  void set_witnesses(std::size_t count) {
    if (runs_raft()) raft_.find(0)->set_witnesses(count);
    else paxos_.find(0)->set_witnesses(count);
  }
  bool is_witness() const {
    return query_server([](const auto& server) { return server.is_witness(); });
  }
  bool runs_raft() const { return as_raft() != nullptr; }
  const raft::Server* as_raft() const { return raft_.find(0); }  // Null with Multi-Paxos.

  // Its log, for display and for invariants.
  core::NodeId id() const {
    return query_server([](const auto& server) { return server.id(); });
  }
  std::string name_of(core::NodeId node) const {
    return query_server([&](const auto& server) { return server.name_of(node); });
  }
  Index applied() const {
    return query_server([](const auto& server) { return server.applied(); });
  }
  Index compacted() const {
    return query_server([](const auto& server) { return server.compacted(); });
  }
  Index last() const {
    return query_server([](const auto& server) { return server.last(); });
  }
  std::uint64_t epoch(Index i) const {
    return query_server([&](const auto& server) { return server.epoch(i); });
  }
  const core::Packed* command(Index i) const {
    return query_server([&](const auto& server) { return server.command(i); });
  }
  friend bool operator==(const AnyServer&, const AnyServer&) = default;

 private:
  static paxos::Settings to_paxos_settings(const raft::Settings& raft) {
    paxos::Settings same;
    same.election_timeout = raft.election_timeout;
    same.heartbeat = raft.heartbeat;
    same.pre_vote = raft.pre_vote;
    same.voters = raft.voters;
    same.leader_region = raft.leader_region;
    same.max_batch_entries = raft.max_batch_entries;
    same.max_in_flight = raft.max_in_flight;
    same.snapshot_after = raft.snapshot_after;
    same.snapshot_chunk = raft.snapshot_chunk;
    return same;
  }
};

static_assert(Agreement<AnyServer>);

}  // namespace consensus
