#include "mechanisms/resilience/bulkhead.h"

#include <algorithm>

#include "mechanisms/core/check.h"

namespace resilience {

Bulkhead::Admission Bulkhead::enter(core::Time now, Id id) {
  if (active_calls_ < capacity()) {
    ++active_calls_;
    return Admission::entered;
  }
  const bool may_wait = settings_.by == BulkheadType::pool ? queue_.size() < settings_.queue
                                                           : settings_.wait.count() > 0;
  if (!may_wait) return Admission::rejected;
  queue_.push_back({id, now + settings_.wait});
  return Admission::waits;
}

std::optional<Bulkhead::Id> Bulkhead::leave(core::Time now) {
  CHECK(active_calls_ > 0);
  // Skip calls whose wait has expired; their callers are about to abandon them.
  const auto next = std::find_if(queue_.begin(), queue_.end(), [&](const QueuedCall& w) {
    return settings_.by == BulkheadType::pool || now < w.until;
  });
  if (next == queue_.end()) {
    --active_calls_;
    return std::nullopt;
  }
  const Id id = next->id;
  queue_.erase(next);
  return id;
}

bool Bulkhead::abandon(Id id) {
  const auto at =
      std::find_if(queue_.begin(), queue_.end(), [id](const QueuedCall& w) { return w.id == id; });
  if (at == queue_.end()) return false;
  queue_.erase(at);
  return true;
}

}  // namespace resilience
