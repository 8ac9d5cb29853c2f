// Idempotency keys: a client that does not know whether its request succeeded resends it with the
// same key, and it is executed only once. Stripe API, "Idempotent requests"; IETF
// draft-ietf-httpapi-idempotency-key-header, section 2.
//
// Guarantees
//   1. At most one request per key is executed, until its response is forgotten.
//   2. A duplicate gets the first request's response. If that is still in progress, it is told so
//      (draft, 2.6: 409). A different request with the same key gets a conflict (2.7: 422).
//   3. A response is stored for `ttl`; after that the key counts as new.
//   4. At most `keys` are stored. When full, the oldest response is evicted, never a request in
//      progress; if all are in progress, new requests are rejected.
#pragma once
#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>

#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace resilience {

inline constexpr core::Metric kIdempotentReplays{
    "idempotent_replays_total", core::Metric::Kind::counter, "requests",
    "Duplicate requests answered with the stored response."};
inline constexpr core::Metric kIdempotencyConflicts{
    "idempotency_conflicts_total", core::Metric::Kind::counter, "requests",
    "Requests that reused another request's key.", core::BetterDirection::lower};

class IdempotencyKeys {
 public:
  struct Settings {
    core::Duration ttl = std::chrono::hours(24);
    std::uint32_t keys = 10'000;
    FIELDS(Settings, ttl, keys)
    static constexpr auto kDeclared = std::array{
        core::Setting{"ttl", "1ms", "8760h", "", "How long a response is stored."},
        core::Setting{"keys", "1", "10000000", "keys", "Maximum number of stored keys."}};
  };
  enum class BeginStatus : std::uint8_t { perform, in_progress, replay, conflict, full };
  struct BeginResult {
    BeginStatus told{};
    std::string answer;  // For a replay.
    friend bool operator==(const BeginResult&, const BeginResult&) = default;
  };

  explicit IdempotencyKeys(const Settings& settings) : settings_(settings) {}

  // The fingerprint of the request's body detects a different request with the same key.
  BeginResult begin(core::Time now, const std::string& key, std::uint64_t fingerprint);
  void finish(core::Time now, const std::string& key, std::string answer);
  // The request failed in a retryable way: forget the key.
  void abandon(const std::string& key);
  std::size_t size() const { return records_.size(); }
  std::uint64_t evicted_count() const { return forgotten_; }

  friend bool operator==(const IdempotencyKeys&, const IdempotencyKeys&) = default;

 private:
  struct KeyRecord {
    std::uint64_t fingerprint = 0;
    bool done = false;
    std::string answer;
    friend bool operator==(const KeyRecord&, const KeyRecord&) = default;
  };
  struct ExpiryEntry {
    core::Time until{};
    std::string key;
    friend bool operator==(const ExpiryEntry&, const ExpiryEntry&) = default;
  };
  void evict_oldest();

  Settings settings_;
  std::map<std::string, KeyRecord> records_;
  std::deque<ExpiryEntry> done_;  // In completion order, which is also expiry order.
  std::uint64_t forgotten_ = 0;
};

}  // namespace resilience
