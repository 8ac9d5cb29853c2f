// A client's operation on a key-value store, regardless of the replication protocol. perform.h
// applies it to the data.
#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/core/operation.h"

namespace clients {

// An operation and its arguments.
struct KvOperation {
  core::Function function{};  // One for which core::is_store_function() holds.
  std::string key, value;
  std::string expected;    // For a cas.
  std::string endpoint{};  // For Function::call, which is not a store's; or the topic of a `send`.
  std::map<std::string, std::string> headers{};  // As in HTTP, with names in lower case.
  friend bool operator==(const KvOperation&, const KvOperation&) = default;
};

}  // namespace clients
