// The client library of an indexed table. Each call is one query. Rows cannot be deleted.
#pragma once
#include "mechanisms/traffic/clients/library.h"
#include "mechanisms/transactions/index/client.h"
#include "mechanisms/transactions/index/descriptors.h"

namespace indexes {

struct LibraryProtocol : clients::LibraryProtocol<ClientProtocol> {
  using clients::LibraryProtocol<ClientProtocol>::LibraryProtocol;
  static constexpr core::Operations kOperations = descriptors::kTable.operations;
  static constexpr std::array kMetrics{&clients::kRetries, &metrics::kWriteTime};

  std::string refusal(const interfaces::Call& call) const {
    return supports({.function = call.function, .key = "", .value = call.value, .expected = ""})
               ? ""
               : "cannot index a value that contains `/`";
  }
  static interfaces::CallResult end_operation(core::Step&, Session& session, const QueryReply& m,
                                              const core::Completion&) {
    if (m.expired) return clients::expired_session_result();
    if (may_write(session)) return {};
    if (m.found.empty()) return {.status = interfaces::CallStatus::absent};
    return {.value = m.found[0]};
  }
};

using Library = clients::Library<LibraryProtocol>;

}  // namespace indexes
