#include "mechanisms/resilience/idempotency.h"

#include "mechanisms/core/check.h"

namespace resilience {

IdempotencyKeys::BeginResult IdempotencyKeys::begin(core::Time now, const std::string& key,
                                                    std::uint64_t fingerprint) {
  while (!done_.empty() && now >= done_.front().until) evict_oldest();
  const auto it = records_.find(key);
  if (it != records_.end()) {
    if (it->second.fingerprint != fingerprint) return {BeginStatus::conflict, {}};
    if (!it->second.done) return {BeginStatus::in_progress, {}};
    return {BeginStatus::replay, it->second.answer};
  }
  if (records_.size() >= settings_.keys) {
    // Never evict a request in progress, or its duplicate would run concurrently.
    if (done_.empty()) return {BeginStatus::full, {}};
    evict_oldest();
    ++forgotten_;
  }
  records_.emplace(key, KeyRecord{fingerprint, false, {}});
  return {BeginStatus::perform, {}};
}

void IdempotencyKeys::finish(core::Time now, const std::string& key, std::string answer) {
  const auto it = records_.find(key);
  CHECK(it != records_.end() && !it->second.done);
  it->second.done = true;
  it->second.answer = std::move(answer);
  done_.push_back({now + settings_.ttl, key});
}

void IdempotencyKeys::abandon(const std::string& key) {
  const auto it = records_.find(key);
  CHECK(it != records_.end() && !it->second.done);
  records_.erase(it);
}

void IdempotencyKeys::evict_oldest() {
  records_.erase(done_.front().key);
  done_.pop_front();
}

}  // namespace resilience
