// The client library of a coordination service. As a store, each key is a child of the tree's root.
// A read with `sync` is linearizable. Without it, the store is sequentially consistent: any server
// answers, once it has applied the last index that the user has seen (Hunt et al., ZooKeeper, 2010,
// section 4.4). Servers apply only what is committed, so no failover takes that index back.
// Operations that a tree lacks are optimistic updates (update.h). Locks are in
// recipes/lock_holders.h, and have sessions of their own, so that callers who wait for a lock cannot
// keep its holder from the store. So do the programs behind a gateway (external_session.h).
#pragma once
#include <deque>
#include <map>

#include "mechanisms/coordination/descriptors.h"
#include "mechanisms/coordination/external_session.h"
#include "mechanisms/coordination/metrics.h"
#include "mechanisms/coordination/recipes/lock_holders.h"
#include "mechanisms/coordination/update.h"
#include "mechanisms/core/parts.h"
#include "mechanisms/traffic/clients/library.h"

namespace coordination {

struct LibrarySettings {
  clients::LibrarySettings library;
  core::Duration session_timeout = std::chrono::seconds(2);
  bool sync = true;
  double watches = 0;
  LockSettings locks;
  FIELDS(LibrarySettings, library, session_timeout, sync, watches, locks)
  static constexpr std::array kDeclared{
      core::Setting{"session_timeout", "1ms", "1h", "",
                    "If a caller is silent for this long, its session ends and its locks are "
                    "released. Applies to new sessions.",
                    "10s"},
      core::Setting{
          "sync", "", "", "",
          "The server catches up with the leader before each read. Off: the read may be stale."},
      core::Setting{"watches", "0", "1", "",
                    "Share of gets that also set a watch for the next change."}};

  SessionSettings session_settings() const {
    return {session_timeout, library.attempt_timeout, library.only_server};
  }

  std::vector<core::IgnoredSettings> ignored_on(const core::Connection& connection) const {
    return library.ignored_on(connection);
  }
};

struct ClientSession {
  std::optional<SessionClient> connection;
  std::optional<OptimisticUpdate> update;  // Of an outstanding operation that takes several calls.
  Index seen_by_user = 0;                  // When that operation began.
};

class LibraryProtocol : public clients::LibraryProtocol<ClientSession> {
 public:
  using Options = LibrarySettings;
  using Reply = SessionReply;
  static constexpr core::Operations kOperations = descriptors::kCoordination.operations;
  static constexpr auto kMetrics = core::concat_metrics(
      std::array{&clients::kRetries, &metrics::kStaleness}, LockHolders::kMetrics);

  explicit LibraryProtocol(const core::Roster& roster)
      : id_(roster.self), servers_(roster.servers()) {}
  void configure(const Options& options) { options_ = options; }
  static std::string refusal(const interfaces::Call& call);
  void begin(core::Step& step, Session& session);
  void send(core::Step& step, Session& session) const;
  static bool matches_reply(const SessionReply& m, const Session& session) {
    return m.line.session != 0 && session.own.connection &&
           session.own.connection->session_id() == m.line.session;
  }
  // Any reply within the session.
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const SessionReply& m,
                                  Session& session);
  interfaces::CallResult end_operation(core::Step&, Session& session, const SessionReply& m,
                                       const core::Completion& completion);
  void abandon(core::Step& step, Session& session);

  SessionId new_session(core::Step& step) const {
    return static_cast<SessionId>(id_) << kSessionBits | step.numbers->take();
  }
  const Options& options() const { return options_; }
  const std::vector<core::NodeId>& servers() const { return servers_; }

 private:
  SessionClient::Call make_call(const Session& session, core::Rng& rng) const;
  Index seen_by(const interfaces::Call& call) const;
  static interfaces::CallResult result_of(const Session& session, const SessionReply& m,
                                          const core::Completion& completion);
  void note_seen_index(Index index, core::Time now);
  core::Duration staleness(Index read, core::Time began) const;

  core::NodeId id_;
  std::vector<core::NodeId> servers_;
  Options options_;
  core::NodeId silent_server_ = core::kNobody;  // The last that has left a call unanswered.
  // The latest states that any session saw, and when it first did. Ascending.
  std::deque<std::pair<Index, core::Time>> seen_indexes_;
};

class Library : public clients::Library<LibraryProtocol> {
  using Base = clients::Library<LibraryProtocol>;
  using Guests = core::Parts<ExternalSession, "guest">;
  Guests guests_;
  std::set<std::pair<SessionId, std::uint64_t>> guests_by_session_;  // There may be thousands.

 public:
  static constexpr std::tuple kParts{&Library::guests_};
  struct Durable : core::NoDurableState {
    core::DurableParts<ExternalSession, "guest"> guests;
    static constexpr std::tuple kParts{&Durable::guests};
  };
  // No caller sees changed data before the corresponding watch event, and those of the locks.
  class Invariants {
   public:
    std::string after(std::span<const Library* const> libraries, std::size_t stepped,
                      const core::GroundTruth& truth);

   private:
    LockHolders::Invariants locks_;
  };
  using Requests = core::Types<ExternalCall>;
  using Timers = core::Types<clients::LibraryTimer, SessionTimer, LockTimer>;

  Library(const core::Roster& roster, const Settings& settings, Durable durable);
  void on_settings(Step& step, const Settings& settings);
  void on_message(Step& step, core::NodeId from, const interfaces::Call& m);
  void on_message(Step& step, core::NodeId from, const SessionReply& m);
  using Base::on_timer;
  void on_timer(Step& step, core::Timer<SessionTimer> timer);
  void on_timer(Step& step, core::Timer<LockTimer> timer) { locks_.on_timer(step, timer); }
  void on_part(Step&, Guests&, std::uint64_t) {}
  std::uint64_t on_operation(Step& step, const clients::KvOperation& operation);

 private:
  // guests.cc
  void on_guest_reply(Step& step, core::NodeId from, const SessionReply& m);
  void record_write_invocations(Step& step, const ExternalCall& call);
  void record_write_completions(Step& step, std::uint64_t guest);
  // The keys of their session timers follow those of the locks.
  static constexpr std::uint64_t kGuestTimers = 2 * LockHolders::kFirstTimerKey;

  LockHolders locks_;
  // By guest: its operations of the history that are open.
  std::map<std::uint64_t, std::vector<std::uint64_t>> writes_;
};

}  // namespace coordination
