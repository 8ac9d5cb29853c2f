// Multi-key commands that take effect atomically, across shards. This is optimistic concurrency
// control (Kung and Robinson, On Optimistic Methods for Concurrency Control, 1981): read the keys,
// compute replies and new values here, and commit them in one store transaction that expects the
// values read. If another client interfered, start over.
#pragma once
#include <map>
#include <memory>

#include "labs/gateways/key_batcher.h"
#include "mechanisms/core/fingerprint.h"

namespace gateways {

// A key as a client saw it. It counts as changed if it has another value, or if this gateway has
// written it since.
struct WatchedKey {
  std::optional<std::uint64_t> fingerprint;  // Of its value; nullopt if it could not be read.
  std::shared_ptr<const std::uint64_t> writes;
  std::uint64_t writes_then = 0;
};

struct KeyTransaction {
  ClusterClient::Ticket turn = 0;
  // By key. Each receives the outcome before `then` does.
  std::vector<std::pair<std::string, KeyCommand>> commands;
  std::map<std::string, WatchedKey> watched;
  // Failed without a reason: a watched key has changed.
  std::function<void(const OperationResult& done)> then;
};

void run_transaction(KeyBatcher& keys, KeyTransaction transaction);

// Reads a key after all earlier commands for it. A missing key holds "".
void read_after_pending_commands(
    KeyBatcher& keys, ClusterClient::Ticket turn, const std::string& key,
    std::function<void(const OperationResult& done, std::string value)> then);

}  // namespace gateways
