// The client library of a store on Raft or Paxos (server.h). Each call is one command. It finds the
// leader, and retries with the same serial number after a timeout (Raft paper, section 8).
#pragma once
#include "mechanisms/consensus/store/descriptors.h"
#include "mechanisms/consensus/store/requests.h"
#include "mechanisms/traffic/clients/library.h"

namespace consensus {

struct ClientSession {
  std::uint64_t serial = 0;  // Of the last operation.
  bool wrote = false;        // The servers know it: it has started an operation other than a get.
};

class LibraryProtocol : public clients::LibraryProtocol<ClientSession> {
 public:
  using Reply = ClientReply;
  static constexpr core::Operations kOperations = descriptors::kRaft.operations;

  explicit LibraryProtocol(const core::Roster& roster)
      : id_(roster.self), servers_(roster.servers()) {}
  void begin(core::Step& step, Session& session) const;
  core::NodeId target(core::Step& step, const Session& session) const;
  ClientRequest request(const Session& session) const;
  bool matches_reply(const ClientReply& m, const Session& session) const {
    return m.session == session.process && m.serial == session.own.serial;
  }
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const ClientReply& m,
                                  Session& session);
  void on_timeout(const Session& session) {
    if (leader_ == session.target) leader_ = core::kNobody;
  }
  static interfaces::CallResult end_operation(core::Step&, Session& session, const ClientReply& m,
                                              const core::Completion&) {
    return clients::to_call_result(session.call.function, m.result);
  }

 private:
  core::NodeId id_;
  std::vector<core::NodeId> servers_;
  core::NodeId leader_ = core::kNobody;  // The server that replied last.
};

using Library = clients::Library<LibraryProtocol>;

}  // namespace consensus
