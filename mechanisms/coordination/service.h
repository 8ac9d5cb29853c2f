// Everything a coordination server does apart from consensus: it answers clients from the
// replicated state, notifies watchers and, as leader, expires the sessions of silent clients.
// server.h combines it with a consensus protocol.
//
// Guarantees
//   1. Changes are applied in a single order, once each, even if the client retries.
//   2. A client never sees an older state than it has already seen, on any server. It reads its own
//      writes.
//   3. A client gets a watch event before it sees the watched change or any later one.
//   4. A session lasts at least its timeout from when the client sent the last request confirmed by
//      the leader: a KeepAlive or a read with `sync`. (A new leader restarts the timeout of every
//      session.)
//   5. A read with `sync` sees every change that was acknowledged before it began. Other reads may
//      be stale.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "mechanisms/coordination/keys.h"
#include "mechanisms/coordination/messages.h"
#include "mechanisms/coordination/settings.h"
#include "mechanisms/core/step.h"

namespace coordination {

enum class TimerKind : std::uint8_t {
  session,  // The leader has not heard from a client for too long.
  leader,   // The leader has not answered.
};
constexpr auto names(TimerKind) { return std::array<std::string_view, 2>{"session", "leader"}; }

class Service {
 public:
  using Step = core::Step;
  Service(const core::Roster& roster, const ServiceSettings& settings)
      : id_(roster.self),
        servers_(roster.peers),
        settings_(settings),
        state_(roster.initial_data) {}

  // From clients: clients.cc.
  void on_message(Step& step, core::NodeId from, const Hello& m);
  void on_message(Step& step, core::NodeId from, const Transact& m);
  void on_message(Step& step, core::NodeId from, const Read& m);
  void on_message(Step& step, core::NodeId from, const KeepAlive& m);
  void on_message(Step& step, core::NodeId from, const Bye& m);
  // From other servers.
  void on_message(Step& step, core::NodeId from, const Propose& m);
  void on_message(Step& step, core::NodeId from, const Confirm& m);
  void on_message(Step& step, core::NodeId from, const Confirmed& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const ServiceSettings& settings);
  // Returns the reason for refusing, or an empty string if accepted.
  std::string propose_locally(Step& step, CommandType action);

  // From the consensus protocol.
  void on_leader_changed(Step& step, core::NodeId leader);
  void apply(Step& step, Index index, const core::Packed& command);
  void restore_snapshot(Step& step, const core::Bytes& state);
  void on_read_ready(Step& step, std::uint64_t read);
  // The protocol rejected this proposal, as a leader does during a handover.
  void on_proposal_rejected(Step& step, const Command& command);

  // Its requests to the consensus protocol.
  struct AgreementRequests {
    std::vector<Command> proposals;
    std::vector<std::uint64_t> reads;
    friend bool operator==(const AgreementRequests&, const AgreementRequests&) = default;
  };
  AgreementRequests take_agreement_requests() { return std::exchange(agreement_requests_, {}); }

  const State& state() const { return state_; }
  std::size_t watches() const { return watches_.size(); }
  const ServiceSettings& settings() const { return settings_; }
  friend bool operator==(const Service&, const Service&) = default;

 private:
  // A client's request that waits for this server to catch up.
  struct PendingRequest {
    std::optional<Read> read;  // Empty for a keep-alive.
    SessionHeader line;
    std::uint64_t round = 0;  // The round that the leader must confirm first; 0: none.
    Index after = 0;          // The state must have reached this index.
    KeepAlive alive{};        // For a keep-alive.
    friend bool operator==(const PendingRequest&, const PendingRequest&) = default;
  };
  struct Connection {
    core::NodeId node = core::kNobody;
    std::uint64_t number = 0;
    std::uint64_t call = 0;                 // The latest call received.
    bool opening = false;                   // The session does not exist yet.
    std::optional<SessionHeader> changing;  // The call that it waits for.
    std::vector<PendingRequest> waiting;    // At most one read and one keep-alive.
    std::vector<WatchEvent> events;         // Not yet acknowledged.
    std::uint64_t last_event = 0;
    core::Time heard{};
    friend bool operator==(const Connection&, const Connection&) = default;
  };
  // On the leader: a server's request to confirm its leadership.
  struct ConfirmRequest {
    core::NodeId by = core::kNobody;
    std::uint64_t round = 0;
    std::vector<SessionId> sessions;
    friend bool operator==(const ConfirmRequest&, const ConfirmRequest&) = default;
  };

  bool is_leader() const { return leader_ == id_; }

  // clients.cc
  Connection* find_or_add_connection(Step& step, core::NodeId from, const SessionHeader& line);
  void refuse(Step& step, core::NodeId to, const SessionHeader& line, Status why) const;
  void reply(Step& step, const Connection& to, SessionReply reply) const;
  void park_request(Step& step, Connection& connection, PendingRequest waiting, bool sync);
  void answer_waiting(Step& step);
  void answer_pending_request(Step& step, const Connection& connection,
                              const PendingRequest& waiting);
  void notify_watchers(Step& step, const std::vector<NodeEvent>& happened, SessionId but);
  void disconnect_session(Step& step, SessionId session);
  void drop_idle_connections(Step& step);

  // service.cc
  void propose(Step& step, Command command);
  void accept_proposal(Step& step, Command command);
  void confirm_with_leader(Step& step);
  void touch_session(SessionId session, core::Time now);
  void expire_silent_sessions(Step& step);
  void schedule_expiry(Step& step);

  core::NodeId id_;
  std::vector<core::NodeId> servers_;
  ServiceSettings settings_;
  State state_;
  core::NodeId leader_ = core::kNobody;
  AgreementRequests agreement_requests_;

  std::map<SessionId, Connection> connections_;
  std::set<SessionId> waiting_;  // The sessions that are waiting for something.
  WatchTable watches_;

  // Confirmation requests to the leader, batched over all clients.
  std::set<SessionId> to_confirm_, being_confirmed_;
  std::uint64_t first_round_ = 0, round_ = 0;  // Not reused across restarts.

  // Leader only.
  std::map<SessionId, core::Time> last_contact_;  // When each was last heard from.
  std::set<SessionId> expiring_;  // Their expiry has been proposed, and cannot be cancelled.
  std::map<std::uint64_t, ConfirmRequest> reads_;
  std::uint64_t last_read_ = 0;
};

}  // namespace coordination
