// MULTI, EXEC, DISCARD and WATCH, as Redis defines them, over as many shards as the store's
// transactions span (key_transaction.h).
#pragma once
#include "labs/gateways/resp/key_transaction.h"

namespace gateways {

struct RespCall;
struct RespCommand;

// One client's transaction state.
struct RespTransaction {
  // In its queued commands and watched keys together,
  static constexpr std::size_t kMaxWords = 500;
  static constexpr std::size_t kMaxQueued = 64 * 1024;  // and their bytes.
  struct QueuedCommand {
    const RespCommand* command;
    std::vector<std::string> words;
  };

  // Returns the reply.
  std::string queue(const RespCommand& command, std::vector<std::string> request);
  bool count_against_queue_limit(const std::vector<std::string>& request);

  bool open = false;    // Between MULTI and EXEC.
  bool doomed = false;  // A command could not be queued.
  std::vector<QueuedCommand> queued;
  std::size_t words = 0, bytes = 0;
  // Shared with reads in progress. May be null.
  std::shared_ptr<std::map<std::string, WatchedKey>> watched;
};

namespace resp {
void multi(const RespCall& c);
void exec(const RespCall& c);
void discard(const RespCall& c);
void watch(const RespCall& c);
void unwatch(const RespCall& c);
}  // namespace resp

}  // namespace gateways
