// A server of a coordination service such as Chubby, ZooKeeper or etcd. A consensus protocol orders all changes
// (mechanisms/consensus/agreement.h), and service.h does the rest. It works with any protocol:
//
//   using Server = coordination::Server<raft::Server>;
//
// invariants.h checks the servers' invariants after every step.
#pragma once
#include <array>
#include <string>
#include <utility>
#include <variant>

#include "mechanisms/consensus/agreement.h"
#include "mechanisms/coordination/insides.h"
#include "mechanisms/coordination/metrics.h"
#include "mechanisms/coordination/service.h"
#include "mechanisms/core/parts.h"

namespace coordination {

class Invariants;  // invariants.h

inline constexpr std::array kServiceCommands{
    core::AdminCommand{"compact", "Discard old versions of all nodes to free their space. Only the leader accepts this."},
    core::AdminCommand{"disarm", "Clear the out-of-space alarm so that writes are allowed again. Only the leader accepts this."}};

template <std::size_t N, std::size_t M>
constexpr std::array<core::AdminCommand, N + M> joined(const std::array<core::AdminCommand, N>& some,
                                                       const std::array<core::AdminCommand, M>& others) {
  std::array<core::AdminCommand, N + M> all;
  for (std::size_t i = 0; i < N + M; ++i) all[i] = i < N ? some[i] : others[i - N];
  return all;
}

template <consensus::Agreement Agreement>
class Server {
  core::Parts<Agreement, ""> agreement_;  // Exactly one.

 public:
  static constexpr std::tuple kParts{&Server::agreement_};
  struct Durable : core::Nothing {
    core::DurableParts<Agreement, ""> agreement;
    static constexpr std::tuple kParts{&Durable::agreement};
  };
  using Messages = core::Types<Hello, Transact, Read, KeepAlive, Bye, Propose, Confirm, Confirmed>;
  using Alarms = core::Types<Alarm>;
  using Commands = core::Types<Command>;
  struct Settings {
    typename Agreement::Settings agreement;
    ServiceSettings service;
    FIELDS(Settings, agreement, service)
    static constexpr std::array<core::Setting, 0> kDeclared{};
    core::LoadModel load_model(std::size_t nodes) const { return agreement.load_model(nodes); }
  };
  using Insides = coordination::Insides;
  using Invariants = coordination::Invariants;
  using Step = core::Step;
  static constexpr auto kAdminCommands = joined(Agreement::kAdminCommands, kServiceCommands);
  static constexpr auto kMetrics =
      core::joined(Agreement::kMetrics, std::array{&metrics::kSessions, &metrics::kExpired, &metrics::kWatches, &metrics::kEvents,
                                                   &metrics::kSpace, &metrics::kAlarm});
  static constexpr std::string_view kLeadingRole = Agreement::kLeadingRole, kEpochWord = Agreement::kEpochWord;

  Server(const core::Roster& roster, const Settings& settings, Durable durable)
      : names_(roster.names), id_(roster.self), service_(roster, settings.service) {
    agreement_.put(0, {roster, settings.agreement, durable.agreement.take(0)});
    agreement_.find(0)->set_witnesses(settings.service.witnesses);
  }
  void start(Step& step) {
    agreement_.start(step);
    settle(step);
  }
  template <class M>
  void on_message(Step& step, core::NodeId from, const M& message) {
    if (agreement().is_witness()) {
      // It has no tree. This reply sends the client to the next server immediately.
      if constexpr (std::is_same_v<M, Hello>) step.send(from, SessionReply{message.line, Status::behind});
      return;
    }
    service_.on_message(step, from, message);
    settle(step);
  }
  void on_timer(Step& step, core::Timer<Alarm> timer) {
    service_.on_timer(step, timer);
    settle(step);
  }
  void on_part(Step& step, core::Parts<Agreement, "">&, std::uint64_t) { settle(step); }
  void on_settings(Step& step, const Settings& settings) {
    service_.on_settings(step, settings.service);
    agreement_.act(step, 0, [&](Agreement& one) { one.on_settings(step, settings.agreement); });
  }
  std::string on_admin_command(Step& step, std::string_view words) {
    std::string refused;
    if (words == "compact") refused = service_.propose_here(step, Action::compact);
    else if (words == "disarm") refused = service_.propose_here(step, Action::disarm);
    else agreement_.act(step, 0, [&](Agreement& one) { refused = one.on_admin_command(step, words); });
    settle(step);
    return refused;
  }
  Insides insides() const {
    Insides shown = insides_of(service_);
    const auto log = agreement().insides();
    shown.leader = agreement().leader();
    shown.last = log.last, shown.commit = log.commit;
    shown.epochs.assign(log.newest.begin(), log.newest.end());
    for (Index i = log.last + 1 - log.newest.size(); i <= log.last; ++i) shown.entries.push_back(lines_[i % kLines].text);
    return shown;
  }
  core::RoleInfo role_info() const { return agreement().role_info(); }

  // For invariants and tests.
  const Agreement& agreement() const { return *agreement_.find(0); }
  const Service& service() const { return service_; }
  std::string name() const { return names_.in_words(id_); }
  friend bool operator==(const Server&, const Server&) = default;

 private:
  static constexpr std::size_t kLines = 8;  // The number of entries that a protocol shows.
  struct Line {
    Index index = 0;
    std::uint64_t epoch = 0;
    std::string text;
    friend bool operator==(const Line&, const Line&) = default;
  };

  // Exchanges the protocol's output and the service's requests until neither has any left.
  void settle(Step& step) {
    for (bool more = true; more;) {
      service_.led_by(step, agreement().leader());
      const auto news = agreement_.find(0)->take_news();
      for (const consensus::News& one : news) std::visit([&](const auto& what) { on_news(step, what); }, one);
      const Service::AgreementRequests requests = service_.take_agreement_requests();
      for (const Command& command : requests.proposals) {
        bool taken = false;
        agreement_.act(step, 0, [&](Agreement& one) { taken = static_cast<bool>(one.propose(step, command)); });
        if (!taken) service_.not_taken(step, command);
      }
      for (const std::uint64_t read : requests.reads) agreement_.act(step, 0, [&](Agreement& one) { one.read(step, read); });
      more = !news.empty() || !requests.proposals.empty() || !requests.reads.empty();
    }
    if (agreement().wants_snapshot(step))
      agreement_.act(step, 0, [&](Agreement& one) { one.compact(step, core::encode(service_.state())); });
    read_log();
    const State& state = service_.state();
    step.gauge(metrics::kSessions, static_cast<double>(state.sessions().size()));
    step.gauge(metrics::kWatches, static_cast<double>(service_.watches()));
    step.gauge(metrics::kSpace, static_cast<double>(state.tree().used()));
    step.gauge(metrics::kAlarm, state.alarm() ? 1 : 0);
  }
  // Clients and watchers on other servers hear of a decision only with the leader's next message. If no later entry is under way,
  // that would be the next heartbeat, so start a round now by reading.
  void on_news(Step& step, const consensus::Decided& news) {
    constexpr std::uint64_t kNobodysRead = 0;  // The service numbers its reads from 1.
    service_.apply(step, news.index, news.command);
    if (agreement().leads() && news.index == agreement().last())
      agreement_.act(step, 0, [&](Agreement& one) { one.read(step, kNobodysRead); });
  }
  void on_news(Step& step, const consensus::Restored& news) { service_.restore(step, news.state); }
  void on_news(Step& step, const consensus::Readable& news) { service_.readable(step, news.read); }
  void on_news(Step&, const consensus::Deposed&) {}  // Already reported by led_by(). Clients retry.

  // The last entries are shown after every step, but decoded only once.
  void read_log() {
    const Index last = agreement().last();
    for (Index i = std::max(agreement().compacted(), last < kLines ? 0 : last - kLines) + 1; i <= last; ++i) {
      Line& line = lines_[i % kLines];
      if (line.index == i && line.epoch == agreement().epoch(i)) continue;
      line = {i, agreement().epoch(i), in_short(agreement().command(i))};
    }
  }

  core::Names names_;
  core::NodeId id_;
  Service service_;
  std::array<Line, kLines> lines_;  // By entry index modulo kLines.
};

}  // namespace coordination
