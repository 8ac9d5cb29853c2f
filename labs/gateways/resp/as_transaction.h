// Wraps single-key operations for stores that only run transactions. Such a store cannot delete, so
// an empty value means absent.
#pragma once
#include <optional>
#include <string>

#include "mechanisms/interfaces/store/kv_operation.h"

namespace gateways {

// Nullopt unless it is a get, put, cas, create or delete.
std::optional<clients::KvOperation> as_transaction(const clients::KvOperation& single);
// What a get has found, from the result of its transaction: [[:r "a" {:by 17 :is "90"}]].
std::optional<std::string> extract_read_value(const std::string& result);

}  // namespace gateways
