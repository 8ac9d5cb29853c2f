// Clients that use a coordination service as a key-value store: each key is a node of the tree. The
// checkers can verify their history, and gateways connect real programs through them. A read with
// `sync` is linearizable; without it, a read may be stale, as on any follower. The rest is the
// generic store client: mechanisms/traffic/clients/client.h.
#pragma once
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/coordination/external_session.h"
#include "mechanisms/coordination/metrics.h"
#include "mechanisms/coordination/session_client.h"
#include "mechanisms/coordination/update.h"
#include "mechanisms/core/parts.h"
#include "mechanisms/traffic/clients/client.h"
#include "mechanisms/traffic/clients/outcomes.h"

namespace coordination {

struct ClientSettings {
  clients::LoadSettings load;
  clients::OperationMix changes;
  bool sync = true;
  double watches = 0;
  core::Duration session_timeout = std::chrono::seconds(2);
  FIELDS(ClientSettings, load, changes, sync, watches, session_timeout)
  static constexpr std::array kDeclared{
      core::Setting{
          "sync", "", "", "",
          "The server catches up with the leader before each read. Off: the read may be stale."},
      core::Setting{"watches", "0", "1", "",
                    "Share of gets that also set a watch for the next change."},
      SessionSettings::kDeclared[0]};

  SessionSettings session_settings() const {
    return {session_timeout, load.timeout, load.only_server};
  }
  core::LoadModel load_model(std::size_t) const { return {.source = load.source_model()}; }
};

struct ClientInsides {
  std::uint64_t sessions{}, open{}, answered{}, unknown{}, events{};
  FIELDS(ClientInsides, sessions, open, answered, unknown, events)
  friend core::Picture picture(const ClientInsides& shown) {
    return clients::outcomes_picture(shown.answered, shown.unknown);
  }
};

class ClientProtocol : public clients::ProtocolBase {
 public:
  using Settings = ClientSettings;
  using Request = Transact;
  using Reply = SessionReply;
  using Insides = ClientInsides;
  struct SessionState {
    std::optional<SessionClient> connection;
    // Of an outstanding operation that takes several calls.
    std::optional<OptimisticUpdate> update;
    friend bool operator==(const SessionState&, const SessionState&) = default;
  };
  using Session = clients::Session<SessionState>;
  static constexpr auto& kAdminCommands = clients::kEveryOperation;
  static constexpr std::array kMetrics{&clients::kOperations, &clients::kFailed,
                                       &clients::kUnknown,    &clients::kRetries,
                                       &clients::kLatency,    &metrics::kStaleness};

  ClientProtocol(const core::Roster& roster, const Settings& s)
      : settings(s), id_(roster.self), servers_(roster.servers()) {}
  bool supports(const clients::KvOperation& wants) const;
  SessionId new_session(core::Step& step) const {
    return static_cast<SessionId>(id_) << kSessionBits | step.numbers->take();
  }
  void begin(core::Step& step, Session& session) const;
  void send(core::Step& step, Session& session) const;
  // Any reply within the session. Returns the result if it ends the outstanding operation.
  std::optional<core::Completion> on_receive(core::Step& step, core::NodeId from,
                                             const SessionReply& m, Session& session);
  static void abandon(core::Step& step, Session& session) { session.own.connection->close(step); }
  Insides insides(const clients::OperationCounts& counts) const {
    return {0, counts.open, counts.answered, counts.unknown, events_};
  }
  friend bool operator==(const ClientProtocol&, const ClientProtocol&) = default;

  Settings settings;

 private:
  SessionClient::Call make_call(const clients::KvOperation& wants, core::Rng& rng) const;
  void note_seen_index(Index index, core::Time now);
  core::Duration staleness(Index read, core::Time began) const;

  core::NodeId id_;
  std::vector<core::NodeId> servers_;
  // The latest states that any session saw, and when it first did. Ascending.
  std::deque<std::pair<Index, core::Time>> seen_indexes_;
  std::uint64_t events_ = 0;
};

class Client : public clients::Client<ClientProtocol> {
  using Base = clients::Client<ClientProtocol>;
  using ExternalSessions = core::Parts<ExternalSession, "guest">;
  ExternalSessions guests_;

 public:
  static constexpr std::tuple kParts{&Client::guests_};
  struct Durable : core::NoDurableState {
    core::DurableParts<ExternalSession, "guest"> guests;
    static constexpr std::tuple kParts{&Durable::guests};
  };
  using Requests = core::Types<Hello, Transact, Read, KeepAlive, Bye>;
  using Timers = core::Types<clients::TimerKind, SessionTimer>;
  // No client sees changed data before the corresponding watch event.
  struct Invariants {
    std::string after(std::span<const Client* const> clients, std::size_t stepped) const;
  };

  Client(const core::Roster& roster, const Settings& settings, Durable durable)
      : Base(roster, settings, durable) {}
  void on_message(Step& step, core::NodeId from, const SessionReply& m);
  using Base::on_timer;
  void on_timer(Step& step, core::Timer<SessionTimer> timer);
  void on_settings(Step& step, const Settings& settings);
  // Also takes the calls of guests (kGuestKey).
  std::uint64_t on_operation(Step& step, clients::KvOperation wants);
  void on_part(Step&, ExternalSessions&, std::uint64_t) {}
  Insides insides() const;
  friend bool operator==(const Client&, const Client&) = default;

 private:
  // guests.cc
  std::uint64_t on_external_call(Step& step, const std::string& bytes);
  void on_external_reply(Step& step, core::NodeId from, const SessionReply& m);
  void record_write_invocations(Step& step, const ExternalCall& call);
  void record_write_completions(Step& step, std::uint64_t guest);
  // Their keys follow those of the sessions.
  static constexpr std::uint64_t kGuestTimers = std::uint64_t{1} << 32;

  // Of guests: operations of the history that are open.
  std::map<std::uint64_t, std::vector<std::uint64_t>> writes_;
};

}  // namespace coordination
