// What a store's client library (library.h) adds to the store's protocol (protocol.h): how a call
// becomes one or more operations, and what their replies mean to the caller. It derives from
// LibraryProtocol below, and has
//
//   static constexpr core::Operations kOperations;
//   std::optional<CallResult> end_operation(Step&, Session&, const Reply&, const Completion&);
//       the call's result; or nothing, after it has put the next operation into `session.wants`.
//       If each call is one operation, it may return a plain CallResult.
//
// It hides the defaults that do not fit.
#pragma once
#include <array>
#include <optional>
#include <string>
#include <variant>

#include "mechanisms/interfaces/call.h"
#include "mechanisms/traffic/clients/protocol.h"

namespace clients {

using interfaces::CallResult;
using interfaces::CallStatus;

struct LibrarySettings {
  static constexpr bool kFlattenSettings = true;
  core::Duration attempt_timeout = std::chrono::milliseconds(200);
  // A store remembers kMaxSessions (session_table.h), for all of its callers together.
  std::uint32_t max_sessions = 256;
  std::uint32_t only_server = 0;
  FIELDS(LibrarySettings, attempt_timeout, max_sessions, only_server)
  static constexpr std::array kDeclared{
      core::Setting{"attempt_timeout", "1ms", "1h", "",
                    "How long the client library waits for a server before it tries another."},
      core::Setting{"max_sessions", "1", "10000", "sessions",
                    "How many calls the client library has in flight. Further calls wait."},
      core::Setting{
          "only_server", "0", "65535", "",
          "Ask only the node with this number, even if it cannot serve; 0: find the right one."}};
};

// For a library with no settings of its own.
struct PlainLibrarySettings {
  LibrarySettings library;
  FIELDS(PlainLibrarySettings, library)
  static constexpr std::array<core::Setting, 0> kDeclared{};
};

inline CallResult expired_session_result() {
  return {.status = CallStatus::unknown, .reason = "has ended the client's session"};
}

// From a store that applies its commands with perform() (interfaces/store/perform.h). Any other
// status that ends an operation means that the session has expired.
template <class Result>
CallResult to_call_result(core::Function function, const Result& result) {
  using Status = decltype(Result::status);
  const bool missing = function == core::Function::get && !result.value;
  if (result.status == Status::ok && !missing) return {.value = result.value.value_or("")};
  if (result.status == Status::mismatch) return {.status = CallStatus::mismatch};
  if (result.status == Status::ok || result.status == Status::absent)
    return {.status = CallStatus::absent};
  return expired_session_result();
}

template <class Protocol>
class LibraryProtocol : public Protocol {
 public:
  using Options = PlainLibrarySettings;  // The library's settings; they include `library`.
  struct Session : clients::Session<typename Protocol::SessionState> {
    interfaces::Call call{};  // The one that it serves while it is `open`.
  };
  static constexpr std::array kMetrics{&kRetries};

  explicit LibraryProtocol(const core::Roster& roster) : Protocol(roster, {}) {}
  static void configure(const Options&) {}
  // Why the store can never serve this call, as in CallResult::reason; empty if it can.
  static std::string refusal(const interfaces::Call&) { return ""; }
  // The server that must be asked, if any.
  static core::NodeId pinned_server(const Session&, core::NodeId only_server) {
    return only_server;
  }
  // Puts the call's first operation into `session.wants`.
  static void start_call(Session& session) {
    const interfaces::Call& call = session.call;
    session.wants = {.function = call.function,
                     .key = call.key,
                     .value = call.function == core::Function::get ? "" : call.value,
                     .expected = call.expected};
  }
  // Whether the outstanding operation can change anything.
  static bool may_write(const Session& session) {
    return session.wants.function != core::Function::get;
  }
};

template <class State>
struct ProtocolWithState : ProtocolBase {
  using SessionState = State;
  ProtocolWithState(const core::Roster&, std::monostate) {}
};
// For a store whose protocol is written for its library alone.
template <class SessionState>
using LibraryProtocolBase = LibraryProtocol<ProtocolWithState<SessionState>>;

}  // namespace clients
