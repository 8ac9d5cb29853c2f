#include "mechanisms/resilience/keyed_limiter.h"

namespace resilience {

Verdict KeyedLimiter::try_acquire(core::Time now, Caller caller) {
  // Drop up to two per call, so the table shrinks faster than it grows and no call pays for a full
  // sweep.
  for (int i = 0; i < 2 && oldest_ != kNone && slots_[oldest_].limiter.is_idle(now); ++i)
    evict(oldest_);
  const std::uint64_t key = settings_.per == LimitScope::user      ? caller.user
                            : settings_.per == LimitScope::address ? caller.address
                                                                   : 0;
  const auto it = where_.find(key);
  Slot slot{};
  if (it != where_.end()) {
    slot = it->second;
    unlink(slot);
  } else {
    if (slots_.size() >= settings_.keys) {
      ++evicted_;
      evict(oldest_);
    }
    slot = static_cast<Slot>(slots_.size());
    slots_.push_back({key, fresh_, kNone, kNone});
    where_.emplace(key, slot);
  }
  move_to_front(slot);
  return slots_[slot].limiter.try_acquire(now);
}

void KeyedLimiter::unlink(Slot slot) {
  const LimiterEntry& entry = slots_[slot];
  (entry.older == kNone ? oldest_ : slots_[entry.older].newer) = entry.newer;
  (entry.newer == kNone ? newest_ : slots_[entry.newer].older) = entry.older;
}

void KeyedLimiter::move_to_front(Slot slot) {
  slots_[slot].older = newest_;
  slots_[slot].newer = kNone;
  (newest_ == kNone ? oldest_ : slots_[newest_].newer) = slot;
  newest_ = slot;
}

// The last slot moves into the gap, keeping the table compact.
void KeyedLimiter::evict(Slot slot) {
  unlink(slot);
  where_.erase(slots_[slot].key);
  const Slot last = static_cast<Slot>(slots_.size() - 1);
  if (slot != last) {
    slots_[slot] = std::move(slots_[last]);
    const LimiterEntry& moved = slots_[slot];
    where_[moved.key] = slot;
    (moved.older == kNone ? oldest_ : slots_[moved.older].newer) = slot;
    (moved.newer == kNone ? newest_ : slots_[moved.newer].older) = slot;
  }
  slots_.pop_back();
}

}  // namespace resilience
