// The client library of a store on PBFT. Each call is one command.
#pragma once
#include "mechanisms/consensus/pbft/client.h"
#include "mechanisms/consensus/pbft/descriptors.h"
#include "mechanisms/traffic/clients/library.h"

namespace pbft {

struct LibraryProtocol : clients::LibraryProtocol<ClientProtocol> {
  using clients::LibraryProtocol<ClientProtocol>::LibraryProtocol;
  static constexpr core::Operations kOperations = descriptors::kPbft.operations;

  static interfaces::CallResult end_operation(core::Step&, Session& session, const Reply& m,
                                              const core::Completion&) {
    return clients::to_call_result(session.call.function, m.result);
  }
};

using Library = clients::Library<LibraryProtocol>;

}  // namespace pbft
