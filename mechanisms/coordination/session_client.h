// The client side of one session with a coordination service. It connects to a server and fails
// over to the next if that one is silent, keeps the session alive, sends one call at a time and
// retries until it is answered, and remembers its watches so that none is lost in a failover.
//
// It is a part of a node, which forwards the relevant replies and timers to it.
#pragma once
#include <algorithm>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "mechanisms/coordination/messages.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"

namespace coordination {

struct SessionSettings {
  core::Duration session_timeout = std::chrono::seconds(2);
  core::Duration timeout = std::chrono::milliseconds(200);  // For a reply; then it tries the next.
  std::uint32_t only_server = 0;                            // 0: any.
  friend bool operator==(const SessionSettings&, const SessionSettings&) = default;
};

enum class SessionTimer : std::uint8_t {
  unanswered,  // Per session: the server is silent.
  keep_alive,
};
constexpr auto names(SessionTimer) {
  return std::array<std::string_view, 2>{"unanswered", "keep_alive"};
}

class SessionClient {
 public:
  using Call = std::variant<std::vector<Change>, Read>;

  // `slot`: the index among its owner's sessions, used as the key of its timers.
  SessionClient(std::vector<core::NodeId> servers, std::uint64_t slot)
      : servers_(std::move(servers)), slot_(slot) {}

  // Starts a session with this unique number, and forgets the previous one.
  void open(core::Step& step, const SessionSettings& settings, SessionId session);
  // Resumes a session opened by a client that is gone.
  void resume_session(core::Step& step, const SessionSettings& settings, SessionId session,
                      std::uint64_t secret, Index last_seen);
  // The session remains until it times out.
  void detach(core::Step& step);
  // Asks now whether the session is still alive.
  void keep_alive(core::Step& step);
  // One call at a time. It is sent immediately if connected, otherwise later.
  void submit(core::Step& step, Call call);
  void close(core::Step& step);
  // Empty if the reply completes no call. An ended session is reported as Status::expired, with or
  // without a pending call.
  std::optional<SessionReply> on_receive(core::Step& step, core::NodeId from,
                                         const SessionReply& m);
  void on_timer(core::Step& step, SessionTimer alarm);

  SessionId session_id() const { return session_; }  // 0: there is none.
  std::uint64_t secret() const { return secret_; }
  bool connected() const { return state_ == State::connected; }
  bool busy() const { return call_.has_value(); }
  std::uint64_t call_number() const { return call_id({session_, 0, last_call_, 0, 0}); }
  std::vector<NodeEvent> take_events() { return std::exchange(events_, {}); }
  // How long the session is guaranteed to last. Empty until a server has confirmed it.
  const std::optional<Lease>& lease() const { return lease_; }
  // The next session that it opens begins at the server after this one.
  void skip_server(core::NodeId server) { skipped_ = server; }
  core::NodeId server() const { return server_; }
  const SessionSettings& settings() const { return settings_; }
  // Leaves the session's timeout as the service has granted it.
  void set_reply_timeout(core::Duration timeout) { settings_.timeout = timeout; }
  // It has read data newer than a watch event that it has not received.
  const std::string& watch_order_violation() const { return early_data_; }
  friend bool operator==(const SessionClient&, const SessionClient&) = default;

 private:
  enum class State : std::uint8_t { none, connecting, connected };
  struct PendingWatch {
    Watch watch;
    Index since = 0;
    friend bool operator==(const PendingWatch&, const PendingWatch&) = default;
  };

  SessionHeader make_header(std::uint64_t call) const {
    return {session_, connection_, call, last_event_, last_seen_index_};
  }
  void connect(core::Step& step);
  core::Duration reply_timeout() const { return settings_.timeout * (1 << std::min(silent_, 5u)); }
  void send_call(core::Step& step);
  void collect_events(const SessionReply& m);
  void record_watch(const SessionReply& m);
  void end();

  std::vector<core::NodeId> servers_;
  std::uint64_t slot_;
  SessionSettings settings_{};
  State state_ = State::none;
  SessionId session_ = 0;
  std::uint64_t secret_ = 0, connection_ = 0, last_event_ = 0, last_call_ = 0, last_alive_ = 0;
  std::uint32_t silent_ = 0;   // Consecutive servers that have not answered.
  bool awaits_lease_ = false;  // The timer `unanswered` is running for a KeepAlive.
  std::uint32_t behind_ = 0;   // Replies since the last connect that said the server is behind.
  bool exists_ = false;        // A server has confirmed the session.
  Index last_seen_index_ = 0;
  core::NodeId server_ = core::kNobody;
  core::NodeId skipped_ = core::kNobody;
  std::optional<Call> call_;
  std::vector<PendingWatch> watches_;
  std::vector<NodeEvent> events_;       // Not yet taken by the owner.
  std::vector<WatchEvent> unexpected_;  // Arrived during a call that may set their watch.
  std::optional<Lease> lease_;
  std::string early_data_;
};

}  // namespace coordination
