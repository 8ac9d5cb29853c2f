// The client library of a multi-leader store. A user stays with one of the nearest nodes while that
// answers. For the session guarantees of Bayou (Terry et al., 1994, section 4), a user's session
// token has two version vectors, and a node that is behind them lets the request wait.
#pragma once
#include "mechanisms/replication/multi_leader/descriptors.h"
#include "mechanisms/replication/multi_leader/messages.h"
#include "mechanisms/traffic/clients/library.h"

namespace multi_leader {

enum class SessionGuarantee : std::uint8_t {
  none,
  read_your_writes,
  monotonic_reads,
  monotonic_writes,
  writes_follow_reads,
  all
};
constexpr auto names(SessionGuarantee) {
  return std::array<std::string_view, 6>{
      "none", "read_your_writes", "monotonic_reads", "monotonic_writes", "writes_follow_reads",
      "all"};
}

struct LibrarySettings {
  clients::LibrarySettings library;
  SessionGuarantee session = SessionGuarantee::none;
  bool roam = false;
  FIELDS(LibrarySettings, library, session, roam)
  static constexpr auto kDeclared = std::array{
      core::Setting{"session", "", "", "",
                    "What a user is guaranteed after moving to another node."},
      core::Setting{"roam", "", "", "", "Each request goes to a random node, not to the nearest."}};

  std::vector<core::IgnoredSettings> ignored_on(const core::Connection& connection) const {
    return library.ignored_on(connection);
  }
};

struct ClientSession {
  std::uint64_t serial = 0;
  VersionVector after{};  // Of the pending request.
};

class LibraryProtocol : public clients::LibraryProtocol<ClientSession> {
 public:
  using Options = LibrarySettings;
  using Reply = multi_leader::Reply;
  static constexpr core::Operations kOperations = descriptors::kMultiLeader.operations;

  explicit LibraryProtocol(const core::Roster& roster)
      : self_(roster.self), nodes_(roster.servers()) {}
  void configure(const Options& options) { settings_ = options; }
  void begin(core::Step& step, Session& session);
  static core::NodeId pinned_server(const Session& session, core::NodeId only_server);
  core::NodeId target(core::Step& step, const Session& session) const;
  static bool can_probe(const Session& session) { return !may_write(session); }
  Request request(const Session& session) const;
  static bool matches_reply(const Reply& m, const Session& session) {
    return m.session == session.process && m.serial == session.own.serial;
  }
  static clients::ReplyAction on_receive(core::Step&, core::NodeId, const Reply& m, Session&);
  interfaces::CallResult end_operation(core::Step&, Session& session, const Reply& m,
                                       const core::Completion&);

 private:
  core::NodeId self_;
  std::vector<core::NodeId> nodes_;
  Options settings_;
};

using Library = clients::Library<LibraryProtocol>;

}  // namespace multi_leader
