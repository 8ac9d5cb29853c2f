// A gateway that speaks a callee's own protocol hands its requests to the client library (call.h) in
// its node, as the value of an operation. The library lists their types as its `Requests`.
#pragma once
#include <optional>

#include "mechanisms/core/codec.h"
#include "mechanisms/interfaces/store/kv_operation.h"

namespace interfaces {

template <class Request>
clients::KvOperation wrap_request(const Request& request) {
  const core::Bytes bytes = core::encode(request);
  return {core::Function::txn,
          std::string(Request::kTypeName),
          {reinterpret_cast<const char*>(bytes.data()), bytes.size()},
          ""};
}

// Empty if the operation holds something else.
template <class Request>
std::optional<Request> unwrap_request(const clients::KvOperation& operation) {
  if (operation.function != core::Function::txn || operation.key != Request::kTypeName)
    return std::nullopt;
  return core::decode<Request>(core::BytesView(
      reinterpret_cast<const std::uint8_t*>(operation.value.data()), operation.value.size()));
}

}  // namespace interfaces
