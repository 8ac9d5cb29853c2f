// The client library of a database or of Spanner. Each call becomes a transaction, with the results
// of interfaces/store/perform.h at the database's isolation level.
//
// A call that the database has no statement for reads its keys, computes the new values here, and
// writes them in a second transaction that rolls back if the keys have changed. The database does
// not say why it has rolled back, so a cas, create or add that fails also continues this way.
//
// Rows are never removed: a deleted row holds the empty string, which the database treats like a
// missing one. A value that is really empty is stored in quotes.
//
// An aborted call is retried until its timeout, unless it is a `txn`: the caller decides about
// that.
#pragma once
#include "mechanisms/traffic/clients/library.h"
#include "mechanisms/transactions/database/client.h"
#include "mechanisms/transactions/database/descriptors.h"

namespace transactions {

class LibraryProtocol : public clients::LibraryProtocol<ClientProtocol> {
  using Base = clients::LibraryProtocol<ClientProtocol>;

 public:
  using Base::Base;
  static constexpr core::Operations kOperations = descriptors::kDatabase.operations;

  void configure(const Options& options) {
    settings.load.only_server = options.library.only_server;
  }
  static std::string refusal(const interfaces::Call& call);
  static void start_call(Session& session);
  static bool may_write(const Session& session);
  static std::optional<interfaces::CallResult> end_operation(core::Step&, Session& session,
                                                             const TransactionReply& m,
                                                             const core::Completion&);
};

using Library = clients::Library<LibraryProtocol>;

}  // namespace transactions
