// A per-user, per-address or global rate limit: one limiter per key, in bounded memory.
//
// Guarantees
//   1. At most `keys` limiters are kept. An idle limiter is dropped, which has no observable
//      effect.
//   2. If all are busy, the least recently used one is evicted and its key starts over. Evictions
//      are counted, because a client with many addresses can use them to reset its limit.
#pragma once
#include <map>

#include "mechanisms/resilience/limiter.h"

namespace resilience {

enum class LimitScope : std::uint8_t { all, user, address };
constexpr auto names(LimitScope) {
  return std::array<std::string_view, 3>{"all", "user", "address"};
}

inline constexpr core::Metric kRateLimitKeys{"rate_limit_keys", core::Metric::Kind::gauge, "keys",
                                             "Users or addresses tracked by the rate limiter."};
inline constexpr core::Metric kRateLimitEvicted{
    "rate_limit_keys_evicted_total", core::Metric::Kind::counter, "keys",
    "Keys evicted for lack of space while their state still mattered.",
    core::BetterDirection::lower};

class KeyedLimiter {
 public:
  struct Settings {
    LimitScope per = LimitScope::all;
    std::uint32_t keys = 10'000;
    FIELDS(Settings, per, keys)
    static constexpr auto kDeclared = std::array{
        core::Setting{"per", "", "", "", "Scope of the limit: global, per user or per address."},
        core::Setting{"keys", "1", "1000000", "keys",
                      "Maximum number of users or addresses tracked."}};
  };
  struct Caller {
    std::uint64_t user = 0, address = 0;
  };

  KeyedLimiter(const Settings& settings, const Limiter::Settings& limit)
      : settings_(settings), fresh_(limit) {}

  Verdict try_acquire(core::Time now, Caller);
  std::size_t size() const { return slots_.size(); }
  std::uint64_t evicted_count() const { return evicted_; }

  friend bool operator==(const KeyedLimiter&, const KeyedLimiter&) = default;

 private:
  using Slot = std::uint32_t;
  static constexpr Slot kNone = ~Slot{0};
  struct LimiterEntry {
    std::uint64_t key = 0;
    Limiter limiter;
    Slot older = kNone, newer = kNone;  // LRU order.
    friend bool operator==(const LimiterEntry&, const LimiterEntry&) = default;
  };

  void unlink(Slot);
  void move_to_front(Slot);
  void evict(Slot);

  Settings settings_;
  Limiter fresh_;
  std::vector<LimiterEntry> slots_;
  std::map<std::uint64_t, Slot> where_;
  Slot oldest_ = kNone, newest_ = kNone;
  std::uint64_t evicted_ = 0;
};

}  // namespace resilience
