// Applies each write once, however often it arrives, using resilience::IdempotencyKeys. It is for
// nodes that finish a write within one step, so nothing is ever in progress.
#pragma once
#include "mechanisms/resilience/idempotency.h"
#include "mechanisms/serving/messages.h"

namespace serving {

class WriteDeduplicator {
 public:
  using Settings = resilience::IdempotencyKeys::Settings;

  explicit WriteDeduplicator(const Settings& settings) : remembered_(settings) {}
  // Returns the original reply for a duplicate, or a conflict if the number belongs to another
  // request. If empty, apply the write and then call finish_write() or abandon_write().
  std::optional<Reply> begin_write(Step& step, const Request& request);
  void finish_write(Step& step, const Request& request, const Reply& reply);
  void abandon_write(const Request& request);
  friend bool operator==(const WriteDeduplicator&, const WriteDeduplicator&) = default;

 private:
  resilience::IdempotencyKeys remembered_;
};

}  // namespace serving
