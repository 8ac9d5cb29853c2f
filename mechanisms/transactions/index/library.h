// The client library of an indexed table. Each call is one query. Rows cannot be deleted.
#pragma once
#include "mechanisms/traffic/clients/leader_cache.h"
#include "mechanisms/traffic/clients/library.h"
#include "mechanisms/transactions/index/descriptors.h"
#include "mechanisms/transactions/index/messages.h"
#include "mechanisms/transactions/index/settings.h"

namespace indexes {

struct ClientSession {
  std::uint64_t serial = 0;  // Of the last query.
};

class LibraryProtocol : public clients::LibraryProtocol<ClientSession> {
 public:
  using Reply = QueryReply;
  static constexpr core::Operations kOperations = descriptors::kTable.operations;
  static constexpr std::array kMetrics{&metrics::kFindTime, &metrics::kWriteTime, &metrics::kMissed,
                                       &clients::kRetries};

  explicit LibraryProtocol(const core::Roster& roster)
      : id_(roster.self), shards_(roster.servers()), leaders_(roster) {}
  static std::string refusal(const interfaces::Call& call);
  static bool may_write(const Session& session) {
    return session.call.function == core::Function::put;
  }
  void begin(core::Step& step, Session& session) const;
  core::NodeId target(core::Step&, const Session& session) const {
    return leaders_.leader_of(home_node(session));
  }
  void on_timeout(const Session& session) {
    leaders_.on_timeout(home_node(session), session.target, shards_);
  }
  static Query request(const Session& session);
  static bool matches_reply(const QueryReply& m, const Session& session) {
    return m.operation == session.operation;
  }
  clients::ReplyAction on_receive(core::Step&, core::NodeId from, const QueryReply& m,
                                  Session& session);
  static interfaces::CallResult end_operation(core::Step& step, Session& session,
                                              const QueryReply& m, const core::Completion&);

 private:
  core::NodeId home_node(const Session& session) const {
    return home_shard(request(session), shards_);
  }

  core::NodeId id_;
  std::vector<core::NodeId> shards_;
  clients::LeaderCache leaders_;
};

using Library = clients::Library<LibraryProtocol>;

}  // namespace indexes
