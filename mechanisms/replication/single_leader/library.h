// The client library of a primary and its replicas. Each call is one command. It writes to the
// primary, reads from the primary or from replicas, and reports the log position that served it. To
// get session guarantees (Terry et al., 1994), a user either sends a token, the highest position that
// it has seen, or relies on always reading from the same replica. Both travel with the user
// (interfaces/session_token.h).
#pragma once
#include "mechanisms/replication/single_leader/descriptors.h"
#include "mechanisms/replication/single_leader/messages.h"
#include "mechanisms/replication/single_leader/metrics.h"
#include "mechanisms/traffic/clients/library.h"

namespace single_leader {

enum class ReadPreference : std::uint8_t { primary, replicas, any, nearest };
constexpr auto names(ReadPreference) {
  return std::array<std::string_view, 4>{"primary", "replicas", "any", "nearest"};
}

enum class SessionMode : std::uint8_t {
  none,    // Each read goes to any replica.
  token,   // Each read carries the highest position that the session has seen.
  sticky,  // A session reads from one replica, but from the primary for `pin` after its own write.
};
constexpr auto names(SessionMode) {
  return std::array<std::string_view, 3>{"none", "token", "sticky"};
}

struct LibrarySettings {
  clients::LibrarySettings library;
  ReadPreference read_from = ReadPreference::primary;
  SessionMode session = SessionMode::none;
  core::Duration pin = std::chrono::seconds(1);
  FIELDS(LibrarySettings, library, read_from, session, pin)
  static constexpr auto kDeclared = std::array{
      core::Setting{
          "read_from", "", "", "",
          "Whether gets go to the primary, to replicas, to any node, or to the nearest region."},
      core::Setting{
          "session", "", "", "",
          "How a session ensures that it reads its own writes and never goes back in time."},
      core::Setting{"pin", "0", "1h", "",
                    "With sticky sessions: reads go to the primary for this long after a write."}};

  std::vector<core::IgnoredSettings> ignored_on(const core::Connection& connection) const {
    return library.ignored_on(connection);
  }
};

// What a user has seen.
struct UserState {
  core::NodeId home = core::kNobody;  // Sticky: the replica it reads from.
  std::uint32_t moves = 0;            // How many homes it has had.
  core::Time wrote_at{};              // When its last write was acknowledged, if `written` is set.
  Position written{}, read{};         // The highest positions returned to it.
};

struct ClientSession {
  std::uint64_t serial = 0, writes = 0;  // Counts of all its operations, and of its writes.
  bool anywhere = false;                 // A replica may serve the pending operation.
  UserState user{};                      // When that began.
};

class LibraryProtocol : public clients::LibraryProtocol<ClientSession> {
 public:
  using Options = LibrarySettings;
  using Reply = single_leader::Reply;
  static constexpr core::Operations kOperations = descriptors::kReplica.operations;
  static constexpr std::array kMetrics{&clients::kRetries, &kWriteLatency, &kOldReads,
                                       &kBackwards,        &kOldShare,     &kBackwardsShare};

  explicit LibraryProtocol(const core::Roster& roster)
      : id_(roster.self), nodes_(roster.servers()) {}
  void configure(const Options& options) { settings_ = options; }
  void begin(core::Step& step, Session& session);
  core::NodeId target(core::Step& step, const Session& session) const;
  Request request(const Session& session) const;
  bool matches_reply(const Reply& m, const Session& session) const {
    return m.session == session.process && m.serial == session.own.serial;
  }
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const Reply& m,
                                  Session& session);
  void on_timeout(const Session& session);
  static bool can_probe(const Session& session) { return session.own.anywhere; }
  interfaces::CallResult end_operation(core::Step& step, Session& session, const Reply& m,
                                       const core::Completion&);

 private:
  core::NodeId random_replica(core::Step& step) const;
  void check_read(core::Step& step, const UserState& before, Position at);

  core::NodeId id_;
  std::vector<core::NodeId> nodes_;
  Options settings_;
  core::NodeId primary_ = core::kNobody;      // As far as known.
  std::uint64_t missed_ = 0, went_back_ = 0;  // A bit for each of the last 64 gets.
};

using Library = clients::Library<LibraryProtocol>;

}  // namespace single_leader
