// A request of the workloads `txn-list-append`, `txn-rw-register` and `kafka`, as an optimistic
// transaction (Kung and Robinson, 1981) on a linearizable store: read all of its keys at once, work
// out the reply, and write only if none of them has changed. That is strictly serializable.
#pragma once
#include <optional>

#include "labs/gateways/maelstrom/maelstrom.h"

namespace gateways {

class MaelstromTransaction {
 public:
  static bool handles(const std::string& type);
  // Throws MaelstromRefusal.
  explicit MaelstromTransaction(MaelstromMessage request);

  // These return a `txn` of interfaces/store/transaction.h. After a conflict, start again.
  std::string start();
  // Takes the result of the last one. Nothing: the reply is ready. Throws MaelstromRefusal.
  std::optional<std::string> resume(const std::string& result);
  const Json& reply() const { return reply_; }

 private:
  MaelstromMessage request_;
  std::vector<std::string> keys_;
  bool is_writing_ = false;
  Json reply_;
};

}  // namespace gateways
