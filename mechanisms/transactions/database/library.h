// The client library of a database, of Spanner and of services with sagas. `statements` are sent as
// they are. Any other call becomes a transaction, with the results of interfaces/store/perform.h at
// the database's isolation level.
//
// A call that the database has no statement for reads its keys, computes the new values here, and
// writes them in a second transaction that rolls back if the keys have changed. The database does
// not say why it has rolled back, so a cas, create or add that fails also continues this way.
//
// mvcc/rows.h says how deleted keys and empty values are stored.
//
// An aborted call is retried until its timeout, unless it is a transaction of the caller's, who
// decides about that.
#pragma once
#include <map>

#include "mechanisms/partitioning/table.h"
#include "mechanisms/traffic/clients/leader_cache.h"
#include "mechanisms/traffic/clients/library.h"
#include "mechanisms/transactions/database/descriptors.h"
#include "mechanisms/transactions/database/messages.h"

namespace transactions {

struct LibrarySettings {
  clients::LibrarySettings library;
  bool range_cache = false;
  FIELDS(LibrarySettings, library, range_cache)
  static constexpr std::array kDeclared{
      core::Setting{"range_cache", "", "", "",
                    "Fetch Spanner's table of ranges, and send each transaction to the leader of "
                    "its first key."}};

  std::vector<core::IgnoredSettings> ignored_on(const core::Connection& connection) const {
    auto ignored = library.ignored_on(connection);
    if (!connection.offer.has_routing_table)
      ignored.push_back({{"range_cache"}, "`" + connection.group + "` has no table of ranges"});
    return ignored;
  }
};

struct ClientSession {
  std::uint64_t serial = 0;  // Of the last transaction.
  std::vector<Access> accesses;
  // The life that it is sent with, and the latest that it was ever sent with.
  std::uint64_t life = 0, latest_life = 0;
};

class LibraryProtocol : public clients::LibraryProtocol<ClientSession> {
 public:
  using Options = LibrarySettings;
  using Reply = TransactionReply;
  static constexpr core::Operations kOperations = descriptors::kDatabase.operations;

  explicit LibraryProtocol(const core::Roster& roster)
      : id_(roster.self), databases_(roster.servers()), leaders_(roster) {}
  void configure(const Options& options) { options_ = options; }

  // Calls (library.cc).
  static std::string refusal(const interfaces::Call& call);
  static void start_call(Session& session);
  static bool may_write(const Session& session);
  static std::optional<interfaces::CallResult> end_operation(core::Step&, Session& session,
                                                             const TransactionReply& m,
                                                             const core::Completion&);

  // Transactions (library_sessions.cc).
  void begin(core::Step& step, Session& session);
  core::NodeId target(core::Step& step, const Session& session) const;
  static TransactionRequest request(const Session& session);
  static bool matches_reply(const TransactionReply& m, const Session& session) {
    return m.session == session.process && m.serial == session.own.serial;
  }
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const TransactionReply& m,
                                  Session& session);
  void on_timeout(const Session& session);
  void on_table(const partitioning::Table& table) { table_ = table; }

 private:
  core::NodeId home_node(const Session& session) const;

  core::NodeId id_;
  std::vector<core::NodeId> databases_;
  Options options_;
  std::map<core::NodeId, std::uint64_t> lives_;  // The last life that each database reported.
  clients::LeaderCache leaders_;
  // With `range_cache`. Empty: it has none, or it has led to a timeout.
  partitioning::Table table_;
  std::optional<core::Time> table_requested_at_;
};

class Library : public clients::Library<LibraryProtocol> {
  using Base = clients::Library<LibraryProtocol>;

 public:
  using Messages = core::Types<interfaces::Call, TransactionReply, partitioning::Table>;
  using Base::Base;
  using Base::on_message;
  void on_message(Step&, core::NodeId, const partitioning::Table& m) { protocol_.on_table(m); }
};

}  // namespace transactions
