// An append, add, insert or transaction on a tree, which has none of them: read the nodes, compute
// the result, and write it in one change that fails if any of the nodes differs from what was read;
// then start over. Curator's DistributedAtomicLong works this way.
//
// The reads need no sync, because the change checks them. A tree cannot check that a node is
// missing, so the change creates and removes it, which watchers notice.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/coordination/keys.h"
#include "mechanisms/coordination/session_client.h"
#include "mechanisms/interfaces/store/kv_operation.h"

namespace coordination {

class OptimisticUpdate {
 public:
  explicit OptimisticUpdate(clients::KvOperation wants);
  SessionClient::Call next_call();
  // Takes the reply to that call. Returns the result if the update has ended.
  std::optional<core::Completion> on_receive(const SessionReply& reply);
  friend bool operator==(const OptimisticUpdate&, const OptimisticUpdate&) = default;

 private:
  clients::KvOperation wants_;
  std::vector<std::string> keys_;             // The keys that the result depends on,
  std::size_t read_ = 0;                      // how many of them have been read,
  std::map<std::string, std::string> found_;  // and the values of those that exist.
  bool applies_ = false;                      // What the change that was sent means if it succeeds.
  std::optional<std::string> result_;
};

}  // namespace coordination
