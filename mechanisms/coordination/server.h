// A server of a coordination service such as Chubby, ZooKeeper or etcd. A consensus protocol orders
// all changes (mechanisms/consensus/agreement.h), and service.h does the rest. The setting
// `agreement` chooses the protocol.
//
// invariants.h checks the servers' invariants after every step.
#pragma once
#include <array>
#include <string>
#include <utility>
#include <variant>

#include "mechanisms/consensus/any_server.h"
#include "mechanisms/coordination/insides.h"
#include "mechanisms/coordination/metrics.h"
#include "mechanisms/coordination/service.h"
#include "mechanisms/core/contract.h"
#include "mechanisms/core/parts.h"

namespace coordination {

class Invariants;  // invariants.h

inline constexpr std::array kServiceCommands{
    core::AdminCommand{
        "compact",
        "Discard old versions of all nodes to free their space. Only the leader accepts this."},
    core::AdminCommand{"disarm",
                       "Clear the out-of-space alarm so that writes are allowed again. Only the "
                       "leader accepts this."}};

template <std::size_t N, std::size_t M>
constexpr std::array<core::AdminCommand, N + M> concat_commands(
    const std::array<core::AdminCommand, N>& some,
    const std::array<core::AdminCommand, M>& others) {
  std::array<core::AdminCommand, N + M> commands;
  for (std::size_t i = 0; i < N + M; ++i) commands[i] = i < N ? some[i] : others[i - N];
  return commands;
}

class Server {
  using Agreement = consensus::AnyServer;
  core::Parts<Agreement, ""> agreement_;  // Exactly one.

 public:
  static constexpr std::tuple kParts{&Server::agreement_};
  struct Durable : core::NoDurableState {
    core::DurableParts<Agreement, ""> agreement;
    static constexpr std::tuple kParts{&Durable::agreement};
  };
  using Messages = core::Types<Hello, Transact, Read, KeepAlive, Bye, Propose, Confirm, Confirmed>;
  using Timers = core::Types<TimerKind>;
  using Commands = core::Types<Command>;
  struct Settings {
    Agreement::Settings agreement;
    ServiceSettings service;
    FIELDS(Settings, agreement, service)
    static constexpr std::array<core::Setting, 0> kDeclared{};
    core::Contract contract(const core::GroupContext& group) const {
      return {.offer = group.declared,
              .memory_store_bytes = service.quota,
              .row_bytes = Tree::kNodeBytes};
    }
  };
  using Insides = coordination::Insides;
  using Invariants = coordination::Invariants;
  using Step = core::Step;
  static constexpr auto kAdminCommands =
      concat_commands(Agreement::kAdminCommands, kServiceCommands);
  static constexpr auto kMetrics = core::concat_metrics(
      Agreement::kMetrics, std::array{&metrics::kSessions, &metrics::kExpired, &metrics::kWatches,
                                      &metrics::kEvents, &metrics::kSpace, &metrics::kAlarm});
  static constexpr std::string_view kLeadingRole = Agreement::kLeadingRole,
                                    kEpochWord = Agreement::kEpochWord;

  Server(const core::Roster& roster, const Settings& settings, Durable durable)
      : names_(roster.names), id_(roster.self), service_(roster, settings.service) {
    agreement_.add_recovered(0, {roster, settings.agreement, durable.agreement.take(0)});
    agreement_.find(0)->set_witnesses(settings.service.witnesses);
  }
  void start(Step& step);
  template <class M>
  void on_message(Step& step, core::NodeId from, const M& message) {
    if (agreement().is_witness()) {
      // It has no tree. This reply sends the client to the next server immediately.
      if constexpr (std::is_same_v<M, Hello>)
        step.send(from, SessionReply{.line = message.line, .status = Status::behind});
      return;
    }
    service_.on_message(step, from, message);
    drain_notifications(step);
  }
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_part(Step& step, core::Parts<Agreement, "">&, std::uint64_t) {
    drain_notifications(step);
  }
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const { return agreement().role_info(); }
  void list_rows(storage::Listing& rows) const {
    list_keys(service_.state().tree(), service_.state().index(), rows);
  }

  // For invariants and tests.
  const Agreement& agreement() const { return *agreement_.find(0); }
  const Service& service() const { return service_; }
  std::string name() const { return names_.display_name(id_); }
  friend bool operator==(const Server&, const Server&) = default;

 private:
  static constexpr std::size_t kLines = 8;  // The number of entries that a protocol shows.
  struct LogLine {
    Index index = 0;
    std::uint64_t epoch = 0;
    std::string text;
    friend bool operator==(const LogLine&, const LogLine&) = default;
  };

  void drain_notifications(Step& step);
  void on_notification(Step& step, const consensus::DecidedCommand& news);
  void on_notification(Step& step, const consensus::RestoredSnapshot& news) {
    service_.restore_snapshot(step, news.state);
  }
  void on_notification(Step& step, const consensus::ReadReady& news) {
    service_.on_read_ready(step, news.read);
  }
  // Already reported by led_by(). Clients retry.
  void on_notification(Step&, const consensus::LeadershipLost&) {}

  void decode_log_tail();

  core::NodeNames names_;
  core::NodeId id_;
  Service service_;
  std::array<LogLine, kLines> lines_;  // By entry index modulo kLines.
};

}  // namespace coordination
