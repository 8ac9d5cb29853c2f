// Single-key operations for Redis commands: values with an optional expiry (resp_value.h), read and
// changed in batches (key_commands.h).
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "labs/gateways/resp/key_transaction.h"
#include "labs/gateways/resp/resp_value.h"

namespace gateways {

// What to do with a value that was read, and the reply once that is done.
struct RespChange {
  enum class Action { leave, write, remove };
  Action what = Action::leave;
  std::string answer;
  ExpiringValue value{};  // To write.
};

class RespStore {
 public:
  using Ticket = ClusterClient::Ticket;
  using FormatReply = std::function<std::string(const std::optional<ExpiringValue>&)>;
  // May be called more than once.
  using UpdateFunction = std::function<RespChange(const std::optional<ExpiringValue>&)>;
  using ReplyCallback = std::function<void(std::string)>;  // Receives the reply, or an error.

  explicit RespStore(ClusterClient& asker) : cluster_(asker), keys_(asker) {}

  // These continue as long as the store exists, even if the caller is destroyed.
  void read(Ticket turn, const std::string& key, FormatReply answer, ReplyCallback then);
  void write(Ticket turn, const std::string& key, const ExpiringValue& value,
             const std::string& answer, ReplyCallback then);
  // Replies :1, or :0 if the key was absent.
  void remove(Ticket turn, const std::string& key, ReplyCallback then);
  void update(Ticket turn, const std::string& key, UpdateFunction how, ReplyCallback then);

  KeyTransaction* collecting = nullptr;  // While set, commands join this transaction instead.

  KeyBatcher& key_batcher() { return keys_; }
  bool supports_cas() const { return keys_.supports_cas(); }
  std::uint64_t cas_retry_count() const { return keys_.cas_retry_count(); }
  static long long unix_time_ms();  // Milliseconds of Unix time.

  // Since the gateway was opened.
  std::uint64_t hits = 0, misses = 0;  // Reads that found something, or nothing.
  std::uint64_t siblings = 0;          // Reads that found concurrent values; the first is returned.
  std::uint64_t expired = 0;           // Expired values that were removed.

 private:
  void submit(const std::string& key, KeyCommand command);
  KeyChange to_key_change(const OperationResult& found, const RespChange& change) const;
  void purge_expired(const std::string& key);

  ClusterClient& cluster_;
  KeyBatcher keys_;
  std::set<std::string> sweeping_;  // Keys whose expired value is being removed.
};

// The error reply for a failed operation. `writes`: whether it may have changed something.
std::string resp_failure_reply(const OperationResult& answer, bool writes);

}  // namespace gateways
