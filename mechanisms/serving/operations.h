// Key-value operations on the request path: how clients turn them into requests and replies into
// history, and how stores and caches apply them. What each function means is defined once for all
// stores, in mechanisms/interfaces/store/perform.h.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/interfaces/call.h"
#include "mechanisms/interfaces/store/kv_operation.h"
#include "mechanisms/interfaces/store/transaction.h"
#include "mechanisms/serving/messages.h"

namespace serving {

// --- For clients.

// Whether a request can express it.
bool is_valid_request(const clients::KvOperation& operation);
Request to_request(const clients::KvOperation& operation);
// As a history has it, but without its `id` and its `process`.
core::Invocation to_invocation(const Request& request, const storage::InitialData& initial_data);
// Unless it has one, or `authorization` is empty.
void add_token(Request& request, const std::string& authorization);
// Whether the request was answered, definitely not done, or neither.
core::Outcome to_outcome(Status status);
// What the history says about it.
core::Completion to_completion(core::Function function, const Reply& reply);
// For a callee with a client library.
interfaces::Call to_library_call(const Request& request, core::Duration timeout);
Reply to_reply(const interfaces::CallResult& result);

// --- For stores.

// The keys that it reads or writes, and those that it may write.
std::vector<std::string> keys_of(const Request& request);
std::vector<std::string> written_keys(const Request& request);
Reply unsupported_reply(std::string_view why);

struct WriteResult {
  struct Write {
    std::string key;
    std::optional<std::string> value;  // Empty: the key is deleted.
  };
  Reply reply;                // Without a version.
  std::vector<Write> writes;  // For the store to make atomically; one per key.
};
// Runs a write against the values that `find` returns, null for a missing key.
WriteResult compute_writes(const Request& request,
                           const std::function<const std::string*(const std::string& key)>& find);

// --- For caches.

// Whether the store answered that the write's condition did not hold.
bool had_no_effect(const Request& request, const Reply& reply);
// The key's value after a write, if the reply proves it.
std::optional<std::string> value_after(const Request& request, const Reply& reply);

}  // namespace serving
