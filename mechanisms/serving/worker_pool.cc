#include "mechanisms/serving/worker_pool.h"

#include "mechanisms/core/check.h"

namespace serving {

void WorkerPool::accumulate_busy_time(core::Time now) {
  worked_ = busy_time(now);
  since_ = now;
}

WorkerPool::SubmitResult WorkerPool::submit(core::Time now, Ticket ticket,
                                            std::optional<core::Time> until,
                                            resilience::Criticality criticality) {
  if (busy_ < settings_.workers && queue_.size() == 0) {
    accumulate_busy_time(now);
    ++busy_;
    return {true, std::nullopt};
  }
  const std::optional<Ticket> shed = queue_.push(now, ticket, criticality);
  if (until) until_[ticket] = *until;
  if (shed) until_.erase(*shed);
  return {false, shed};
}

WorkerPool::DispatchResult WorkerPool::release(core::Time now) {
  CHECK(busy_ > 0);
  accumulate_busy_time(now);
  --busy_;
  return begin_next(now);
}

WorkerPool::DispatchResult WorkerPool::begin_next(core::Time now) {
  DispatchResult next;
  while (busy_ < settings_.workers && !next.begins) {
    const auto served = queue_.pop(now);
    for (const Ticket ticket : served.shed) {
      until_.erase(ticket);
      next.shed.push_back(ticket);
    }
    if (!served.next) break;
    const auto it = until_.find(*served.next);
    const bool late = it != until_.end() && it->second <= now;
    if (it != until_.end()) until_.erase(it);
    if (late && settings_.drop_late) {
      next.late.push_back(*served.next);
      continue;
    }
    accumulate_busy_time(now);
    ++busy_;
    next.begins = served.next;
    next.waited = served.delay;
  }
  return next;
}

}  // namespace serving
