// Stores differ in how their client libraries (library.h) talk to them. That is a library's Protocol:
// how a call becomes one or more operations, and what their replies mean to the caller. It derives
// from LibraryProtocol below, hides the defaults that do not fit, and has
//
//   using Reply;
//   static constexpr core::Operations kOperations;
//   Protocol(const core::Roster&);
//   void begin(Step&, Session&);
//       numbers the operation in `session.wants`
//   bool matches_reply(const Reply&, const Session&);
//   ReplyAction on_receive(Step&, core::NodeId from, const Reply&, Session&);
//   std::optional<CallResult> end_operation(Step&, Session&, const Reply&, const Completion&);
//       the call's result; or nothing, after it has put the next operation into `session.wants`.
//       If each call is one operation, it may return a plain CallResult.
//
// If an operation is one request and its reply, the library sends it, retries it and follows
// redirects, with
//   core::NodeId target(Step&, const Session&);
//       the server to try; `session.target`, if set, has not replied
//   Request request(const Session&);
//
// A protocol with connections and retries of its own has instead
//   void send(Step&, Session&);
#pragma once
#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/contract.h"
#include "mechanisms/interfaces/call.h"
#include "mechanisms/interfaces/store/scan.h"
#include "mechanisms/interfaces/store/transaction.h"
#include "mechanisms/traffic/clients/clients.h"
#include "mechanisms/traffic/clients/metrics.h"
#include "mechanisms/traffic/clients/silent_servers.h"

namespace clients {

using interfaces::CallResult;
using interfaces::CallStatus;

// For a setting that names a server by its number, or is 0: the setting, if the callee has no such
// server.
std::vector<core::IgnoredSettings> ignored_unless_server(std::string_view setting,
                                                         std::uint32_t number,
                                                         const core::Connection& connection);

struct LibrarySettings {
  static constexpr bool kFlattenSettings = true;
  core::Duration attempt_timeout = std::chrono::milliseconds(200);
  // A store remembers kMaxSessions (session_table.h), for all of its callers together.
  std::uint32_t max_sessions = 256;
  std::uint32_t only_server = 0;
  FIELDS(LibrarySettings, attempt_timeout, max_sessions, only_server)
  static constexpr std::array kDeclared{
      core::Setting{"attempt_timeout", "1ms", "1h", "",
                    "How long the client library waits for a server before it tries another.",
                    "1500ms"},
      core::Setting{"max_sessions", "1", "10000", "sessions",
                    "How many calls the client library has in flight. Further calls wait."},
      core::Setting{
          "only_server", "0", "65535", "",
          "Ask only the node with this number, even if it cannot serve; 0: find the right one."}};

  std::vector<core::IgnoredSettings> ignored_on(const core::Connection& connection) const {
    return ignored_unless_server("only_server", only_server, connection);
  }
};

// For a library with no settings of its own.
struct PlainLibrarySettings {
  LibrarySettings library;
  FIELDS(PlainLibrarySettings, library)
  static constexpr std::array<core::Setting, 0> kDeclared{};

  std::vector<core::IgnoredSettings> ignored_on(const core::Connection& connection) const {
    return library.ignored_on(connection);
  }
};

inline CallResult expired_session_result() {
  return {.status = CallStatus::unknown, .reason = "has ended the client's session"};
}

// From a store that applies its commands with perform() (interfaces/store/perform.h). Any other
// status that ends an operation means that the session has expired.
template <class Result>
CallResult to_call_result(core::Function function, const Result& result) {
  using Status = decltype(Result::status);
  if (function == core::Function::scan && result.status == Status::ok)
    return {.rows = parse_rows(result.value.value_or(""))};
  const bool missing = function == core::Function::get && !result.value;
  if (result.status == Status::ok && !missing) return {.value = result.value.value_or("")};
  if (result.status == Status::mismatch) return {.status = CallStatus::mismatch};
  if (result.status == Status::ok || result.status == Status::absent)
    return {.status = CallStatus::absent};
  return expired_session_result();
}

// What a reply means for the operation.
struct ReplyAction {
  enum class Next : std::uint8_t {
    wait,       // No effect: the library keeps waiting.
    elsewhere,  // Try another server: `ask`, if the reply names one.
    end,        // The operation is complete, with `result`.
  };
  Next next = Next::wait;
  core::NodeId ask = core::kNobody;
  core::Completion result{};

  // A failure has a value only if the store refused the operation: the reason.
  static ReplyAction end(core::Outcome outcome, std::optional<std::string> value = {}) {
    return {.next = Next::end, .result = {.outcome = outcome, .value = std::move(value)}};
  }
};

// The server after this one; any server if this one is not in the list.
inline core::NodeId next_server(const std::vector<core::NodeId>& servers, core::NodeId after,
                                core::Rng& rng) {
  const auto at = std::find(servers.begin(), servers.end(), after);
  if (at == servers.end()) return servers[rng.below(servers.size())];
  return at + 1 == servers.end() ? servers.front() : *(at + 1);
}

template <class SessionState>
class LibraryProtocol {
 public:
  using Options = PlainLibrarySettings;  // The library's settings; they include `library`.
  // It serves one call at a time.
  struct Session {
    std::size_t slot = 0;         // Its place in the library, and the key of its timers.
    std::uint64_t process = 0;    // Its id, unique within the run. 0: no operation yet.
    std::uint64_t operation = 0;  // The unique number of the last operation.
    interfaces::Call call{};      // The one that it serves while it is `open`.
    KvOperation wants{};          // The outstanding operation of that call.
    bool open = false;
    core::NodeId target = core::kNobody;  // The server it tried last.
    std::uint32_t hops = 0;               // Redirects since it last waited.
    core::Time began{};
    SessionState own{};
  };
  static constexpr std::array kMetrics{&kRetries};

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
  static bool may_write(const Session& session) { return !core::is_lookup(session.wants.function); }
  // `session.target` has not answered within the attempt's time. The call may have ended already.
  static void on_timeout(const Session&) {}
  // False: the server has answered, but is to be avoided like a silent one.
  static bool can_serve(const auto& /*reply*/) { return true; }
  // Whether the operation is a read that any server can answer, so that it can probe silent ones.
  static bool can_probe(const Session&) { return false; }
  // Called after a timeout. False: a retry could apply the operation twice.
  static bool can_retry(const Session&) { return true; }
  // Servers to ask in addition to the target, when no single server can be trusted.
  static std::vector<core::NodeId> extra_targets(const Session&, core::NodeId /*target*/) {
    return {};
  }
  // Called before a session whose last outcome is unknown is discarded.
  static void abandon(core::Step&, Session&) {}

  SilentServers silent_servers;  // The library keeps this up to date.
};

}  // namespace clients
