// The session of an external client, connected through a gateway
// (labs/gateways/zookeeper/zookeeper.h). The gateway hands each call to the client library in
// its node and reads the reply from the library's insides, so the reply is recorded too.
#pragma once
#include <array>
#include <string>
#include <vector>

#include "mechanisms/coordination/session_client.h"
#include "mechanisms/core/picture.h"

namespace coordination {

enum class ExternalCallType : std::uint8_t {
  open,  // Open a session, or resume an existing one.
  ping,  // Check that the session is alive.
  ask,
  close,
  leave,  // The client disconnected, and may return before its session ends.
  taken,  // The gateway has the last reply, so it need not be shown any longer.
};
constexpr auto names(ExternalCallType) {
  return std::array<std::string_view, 6>{"open", "ping", "ask", "close", "leave", "taken"};
}

struct ExternalCall {
  std::uint64_t guest{};   // Assigned by the gateway.
  std::uint64_t number{};  // The call number, echoed in the reply.
  ExternalCallType intent{};
  core::Duration timeout{};  // open
  SessionId session{};       // open: 0 for a new session.
  std::uint64_t secret{};
  Index seen{};                   // open: the latest index that the client has seen.
  std::vector<Change> changes{};  // ask: empty for a read.
  Read read{};
  FIELDS(ExternalCall, guest, number, intent, timeout, session, secret, seen, changes, read)
};

class ExternalSession {
 public:
  struct Insides {
    SessionId session{};  // 0: it has ended.
    std::uint64_t secret{};
    core::Duration timeout{};
    std::uint64_t answered{};  // The number of the last answered call,
    SessionReply answer{};     // and its reply.
    std::uint64_t events{};    // The total number of events so far.
    std::vector<NodeEvent> last_events{};
    FIELDS(Insides, session, secret, timeout, answered, answer, events, last_events)
    friend core::Picture picture(const Insides& shown) {
      if (shown.session == 0) return {};
      return {.locks = {{"session", {std::to_string(shown.session)}, {}}}};
    }
  };
  // The owning node sends and receives its messages.
  using Messages = core::Types<>;
  using Timers = core::Types<>;
  using Durable = core::NoDurableState;

  // `timer`: the key of its timers among those of the node.
  ExternalSession(std::vector<core::NodeId> servers, std::uint64_t timer)
      : session_(std::move(servers), timer) {}
  void start(core::Step&) {}
  // `fresh`: a number for a new session.
  void call(core::Step& step, const ExternalCall& call, const SessionSettings& settings,
            SessionId fresh);
  void on_receive(core::Step& step, core::NodeId from, const SessionReply& m);
  void on_timer(core::Step& step, SessionTimer alarm) { session_.on_timer(step, alarm); }
  Insides insides() const { return shown_; }
  core::RoleInfo role_info() const;
  const SessionClient& session() const { return session_; }
  bool is_waiting() const { return open_ != 0; }  // For a reply.
  friend bool operator==(const ExternalSession&, const ExternalSession&) = default;

 private:
  static constexpr std::size_t kEvents = 64;  // Number of earlier events that stay visible.
  void record_answer(const SessionReply& with);

  SessionClient session_;
  Insides shown_;
  std::uint64_t open_ = 0;  // The number of the unanswered call.
  ExternalCallType intent_{};
  std::optional<Lease> lease_;  // Set after a ping.
};

}  // namespace coordination
