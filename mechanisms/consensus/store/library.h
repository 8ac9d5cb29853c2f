// The client library of a store on Raft or Paxos. Each call is one command.
#pragma once
#include "mechanisms/consensus/store/client.h"
#include "mechanisms/consensus/store/descriptors.h"
#include "mechanisms/traffic/clients/library.h"

namespace consensus {

struct LibraryProtocol : clients::LibraryProtocol<ClientProtocol> {
  using clients::LibraryProtocol<ClientProtocol>::LibraryProtocol;
  static constexpr core::Operations kOperations = descriptors::kRaft.operations;

  static interfaces::CallResult end_operation(core::Step&, Session& session, const ClientReply& m,
                                              const core::Completion&) {
    return clients::to_call_result(session.call.function, m.result);
  }
};

using Library = clients::Library<LibraryProtocol>;

}  // namespace consensus
