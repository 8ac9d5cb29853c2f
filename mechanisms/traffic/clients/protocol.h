// Stores differ in how clients talk to them. That is the Protocol of the client (client.h), a small
// class with
//
//   using Settings;            with `load` (clients.h)
//   using Request, Reply;      the store's messages
//   struct SessionState;       per-session state that is kept between operations
//   struct Insides;            the state that a client exposes for display
//   kAdminCommands, kMetrics   as for every node
//   Settings settings;
//
//   Protocol(const core::Roster&, const Settings&);
//   void begin(Step&, Session&);
//       numbers the operation
//   Insides insides(const Counts&);
//
// If an operation is one request and its reply, the client sends it, retries it and follows
// redirects, with
//   core::NodeId target(Step&, const Session&);
//       the server to try; `session.target`, if set, has not replied
//   Request request(const Session&);
//   bool matches_reply(const Reply&, const Session&);
//       whether the reply is for the session's outstanding operation
//   ReplyAction on_receive(Step&, core::NodeId from, const Reply&, Session&);
//
// A protocol with connections and retries of its own has instead
//   void send(Step&, Session&);
//       starts the operation; a subclass of the client reports its end
//
// Either overrides the defaults in ProtocolBase below that do not fit.
#pragma once
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/interfaces/store/transaction.h"
#include "mechanisms/traffic/clients/clients.h"
#include "mechanisms/traffic/clients/metrics.h"

namespace clients {

template <class SessionState>
struct Session {
  std::size_t slot = 0;         // Its place among the client's sessions, and the key of its timers.
  std::uint64_t process = 0;    // Its process id, unique within the run. 0: no operation yet.
  std::uint64_t operation = 0;  // The unique number of the last operation.
  KvOperation wants{};          // The outstanding operation if `open`, otherwise the last one.
  bool open = false;
  bool resting = false;                 // Its think timer is running.
  bool recorded = true;                 // The outstanding operation is part of the history.
  core::NodeId target = core::kNobody;  // The server it tried last.
  std::uint32_t hops = 0;               // Redirects since it last waited.
  core::Time began{};
  SessionState own{};
  friend bool operator==(const Session&, const Session&) = default;
};

// What a reply means for the operation.
struct ReplyAction {
  enum class Next : std::uint8_t {
    wait,       // No effect: the client keeps waiting.
    elsewhere,  // Try another server: `ask`, if the reply names one.
    end,        // The operation is complete, with `result`.
  };
  Next next = Next::wait;
  core::NodeId ask = core::kNobody;
  core::Completion result{};

  // A failure has a value only if the store refused the operation: the reason.
  static ReplyAction end(core::Outcome outcome, std::optional<std::string> value = {}) {
    return {Next::end, core::kNobody, {0, outcome, std::move(value), {}, ""}};
  }
};

struct OperationCounts {
  std::uint64_t open = 0, answered = 0, failed = 0, unknown = 0;
  friend bool operator==(const OperationCounts&, const OperationCounts&) = default;
};

// The server after this one; any server if this one is not in the list.
inline core::NodeId next_server(const std::vector<core::NodeId>& servers, core::NodeId after,
                                core::Rng& rng) {
  const auto at = std::find(servers.begin(), servers.end(), after);
  if (at == servers.end()) return servers[rng.below(servers.size())];
  return at + 1 == servers.end() ? servers.front() : *(at + 1);
}

struct ProtocolBase {
  // The minimum pause between a session's operations, regardless of `think`.
  static constexpr core::Duration kMinRest{};
  // The sessions are independent users: every arrival gets a session of its own, and a closed loop
  // starts all of them at once. kMinRest then applies only after an operation that took no time.
  static constexpr bool kIsCrowd = false;
  // Whether a further session may start, beyond those of the load.
  static bool can_start_session(core::Step&, const OperationCounts&) { return true; }
  static const LoadSettings& load_settings(const auto& settings) { return settings.load; }
  // Called after a timeout. False: a retry could apply the operation twice.
  template <class S>
  bool can_retry(S&) {
    return true;
  }
  // Servers to ask in addition to the target, when no single server can be trusted.
  std::vector<core::NodeId> extra_targets(const auto& /*session*/, core::NodeId /*target*/) const {
    return {};
  }
  // Called when the client gives up without a reply.
  template <class S>
  core::Outcome give_up_outcome(S&) const {
    return core::Outcome::unknown;
  }
  // Called before a session whose last outcome is unknown is discarded.
  static void abandon(core::Step&, auto& /*session*/) {}
  static void count(core::Step& step, core::Outcome outcome) {
    step.count(outcome == core::Outcome::ok       ? kOperations
               : outcome == core::Outcome::failed ? kFailed
                                                  : kUnknown);
  }
  // In a store that applies commands in sequence, a failed command is one whose precondition did
  // not hold.
  static constexpr bool kFailureIsAnswer = true;
  template <class S>
  void on_answered(core::Step& step, S& session) {
    step.timing(kLatency, core::to_ms(step.now - session.began));
  }
  // The delay before the session follows up on its last operation.
  template <class S>
  std::optional<core::Duration> follow_up_delay(const S&) const {
    return std::nullopt;
  }
  template <class Settings, class S>
  static KvOperation draw(const Settings& settings, core::Step& step, OperationGenerator& source,
                          const S&, std::uint64_t life) {
    return source.draw(*step.rng, settings.load, settings.changes, life);
  }
  // Parses admin commands specific to this client. Returns the reason if one is refused, or nullopt
  // if it is not recognized.
  std::optional<std::string> parse_command(const std::vector<std::string>&, KvOperation&) const {
    return std::nullopt;
  }
  static constexpr bool kOwnWordsAreRecorded = false;
  // False: no checker can verify this operation, so it is left out of the history.
  static bool is_recorded(const KvOperation&) { return true; }
  // The written value, as recorded in the history.
  template <class S>
  static std::string recorded_value(const S& session) {
    const KvOperation& o = session.wants;
    return o.function == core::Function::txn ? to_edn(parse_accesses(o.value)) : o.value;
  }
  // Whether the store supports this operation.
  bool supports(const KvOperation&) const { return true; }
  friend bool operator==(const ProtocolBase&, const ProtocolBase&) = default;
};

}  // namespace clients
