// Single-key operations for Redis commands: values with an optional expiry (resp_value.h), read and changed in batches
// (key_commands.h).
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
  enum class Do { leave, write, remove };
  Do what = Do::leave;
  std::string answer;
  RespValue value{};  // To write.
};

class RespStore {
 public:
  using Turn = ClusterClient::Turn;
  using FormatReply = std::function<std::string(const std::optional<RespValue>&)>;
  using Alter = std::function<RespChange(const std::optional<RespValue>&)>;  // May be called more than once.
  using Said = std::function<void(std::string)>;                             // Receives the reply, or an error.

  explicit RespStore(ClusterClient& asker) : cluster_(asker), keys_(asker) {}

  // These continue as long as the store exists, even if the caller is destroyed.
  void read(Turn turn, const std::string& key, FormatReply answer, Said then);
  void write(Turn turn, const std::string& key, const RespValue& value, const std::string& answer, Said then);
  void remove(Turn turn, const std::string& key, Said then);  // Replies :1, or :0 if the key was absent.
  void alter(Turn turn, const std::string& key, Alter how, Said then);

  KeyTransaction* collecting = nullptr;  // While set, commands join this transaction instead.

  KeyCommands& keys() { return keys_; }
  bool swaps() const { return keys_.swaps(); }
  std::uint64_t again() const { return keys_.again(); }
  static long long now();  // Milliseconds of Unix time.

  // Since the gateway was opened.
  std::uint64_t hits = 0, misses = 0;  // Reads that found something, or nothing.
  std::uint64_t siblings = 0;          // Reads that found concurrent values; the first is returned.
  std::uint64_t expired = 0;           // Expired values that were removed.

 private:
  void give(const std::string& key, KeyCommand command);
  KeyChange changed(const Answer& found, const RespChange& change) const;
  void sweep(const std::string& key);

  ClusterClient& cluster_;
  KeyCommands keys_;
  std::set<std::string> sweeping_;  // Keys whose expired value is being removed.
};

// The error reply for a failed operation. `writes`: whether it may have changed something.
std::string resp_trouble(const Answer& answer, bool writes);

}  // namespace gateways
