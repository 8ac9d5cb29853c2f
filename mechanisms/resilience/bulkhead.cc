#include "mechanisms/resilience/bulkhead.h"

#include <algorithm>

#include "mechanisms/core/check.h"

namespace resilience {

Bulkhead::Admission Bulkhead::enter(core::Time now, Id id, Compartment compartment) {
  if (std::uint32_t& inside = inside_[compartment]; inside < capacity()) {
    ++inside;
    ++active_calls_;
    return Admission::entered;
  }
  const bool may_wait =
      settings_.by == BulkheadType::pool
          ? queue_.size() < settings_.queue ||
                std::ranges::count(queue_, compartment, &QueuedCall::compartment) < settings_.queue
          : settings_.wait.count() > 0;
  if (!may_wait) return Admission::rejected;
  queue_.push_back({.id = id, .compartment = compartment, .until = now + settings_.wait});
  return Admission::waits;
}

std::optional<Bulkhead::Id> Bulkhead::leave(core::Time now, Compartment compartment) {
  CHECK(inside_.contains(compartment));
  // Skip calls whose wait has expired; their callers are about to abandon them.
  const auto next = std::find_if(queue_.begin(), queue_.end(), [&](const QueuedCall& w) {
    return w.compartment == compartment && (settings_.by == BulkheadType::pool || now < w.until);
  });
  if (next == queue_.end()) {
    --active_calls_;
    if (--inside_[compartment] == 0) inside_.erase(compartment);
    return std::nullopt;
  }
  const Id id = next->id;
  queue_.erase(next);
  return id;
}

std::uint32_t Bulkhead::calls_in_fullest_compartment() const {
  std::uint32_t most = 0;
  for (const auto& [compartment, calls] : inside_) most = std::max(most, calls);
  return most;
}

bool Bulkhead::abandon(Id id) {
  const auto at =
      std::find_if(queue_.begin(), queue_.end(), [id](const QueuedCall& w) { return w.id == id; });
  if (at == queue_.end()) return false;
  queue_.erase(at);
  return true;
}

}  // namespace resilience
