#include "mechanisms/resilience/idempotency.h"

#include "mechanisms/core/check.h"

namespace resilience {

IdempotencyKeys::BeginResult IdempotencyKeys::begin(core::Time now, const std::string& key,
                                                    std::uint64_t fingerprint) {
  while (!done_.empty() && now >= done_.front().until) evict_oldest();
  const auto known = records_.find(key);
  if (known != records_.end()) {
    if (known->second.fingerprint != fingerprint) return {BeginStatus::conflict, {}};
    if (!known->second.done) return {BeginStatus::in_progress, {}};
    return {BeginStatus::replay, known->second.answer};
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
  const auto known = records_.find(key);
  CHECK(known != records_.end() && !known->second.done);
  known->second.done = true;
  known->second.answer = std::move(answer);
  done_.push_back({now + settings_.ttl, key});
}

void IdempotencyKeys::abandon(const std::string& key) {
  const auto known = records_.find(key);
  CHECK(known != records_.end() && !known->second.done);
  records_.erase(known);
}

void IdempotencyKeys::evict_oldest() {
  records_.erase(done_.front().key);
  done_.pop_front();
}

}  // namespace resilience
