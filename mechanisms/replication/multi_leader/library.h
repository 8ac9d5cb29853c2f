// The client library of a multi-leader store. A user stays with one of the nearest nodes while that
// answers. For the session guarantees of Bayou (Terry et al., 1994, section 4), the library keeps
// two version vectors for each user, and a node that is behind them lets the request wait.
#pragma once
#include "mechanisms/replication/multi_leader/descriptors.h"
#include "mechanisms/replication/multi_leader/messages.h"
#include "mechanisms/traffic/clients/library.h"
#include "mechanisms/traffic/clients/recent_map.h"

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
  std::vector<core::NodeId> extra_targets(const Session& session, core::NodeId target) const;
  static Request request(const Session& session);
  static bool matches_reply(const Reply& m, const Session& session) {
    return m.session == session.process && m.serial == session.own.serial;
  }
  static clients::ReplyAction on_receive(core::Step&, core::NodeId, const Reply& m, Session&);
  interfaces::CallResult end_operation(core::Step&, Session& session, const Reply& m,
                                       const core::Completion&);
  bool can_retry(const Session& session);
  void abandon(core::Step&, const Session& session) { suspect(session.target); }
  void trust(core::NodeId node) { std::erase(suspected_, node); }

 private:
  struct UserState {
    VersionVector read, written;
  };
  void suspect(core::NodeId node);

  core::NodeId self_;
  std::vector<core::NodeId> nodes_;
  Options settings_;
  std::vector<core::NodeId>
      suspected_;  // Those that did not answer, the earliest first. Never all.
  clients::RecentMap<std::uint64_t, UserState> users_;
};

class Library : public clients::Library<LibraryProtocol> {
  using Base = clients::Library<LibraryProtocol>;

 public:
  using Base::Base;
  using Base::on_message;
  // Even a reply that comes too late to be used shows that its sender is back.
  void on_message(Step& step, core::NodeId from, const Reply& m) {
    protocol_.trust(from);
    Base::on_message(step, from, m);
  }
};

}  // namespace multi_leader
