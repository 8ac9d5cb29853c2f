// Rate limits: a number of calls per period, and a policy for bursts. Seven well-known algorithms
// share one interface.
//   token_bucket     Tokens accrue at the rate, up to `burst`; each call takes one (Turner 1986;
//                    RFC 2697).
//   leaky_meter      Each call fills a bucket that leaks at the rate; a call that would overflow it
//                    is rejected.
//   leaky_queue      Calls leave one by one at the rate; at most `burst` wait (nginx's limit_req).
//   fixed_window     `limit` calls in each clock-aligned period.
//   sliding_log      `limit` calls in the period ending now: exact, but stores every call.
//   sliding_counter  Assumes that the previous period's calls were evenly spread (Cloudflare, How
//                    we built rate limiting capable of scaling to millions of domains, 2017).
//   gcra             The generic cell rate algorithm (ATM Forum, Traffic Management 4.0, section
//                    4.4.2; throttled). Its state is a single timestamp.
//
// Guarantees
//   1. token_bucket, leaky_meter and gcra admit the same calls: at most burst + t * limit / period
//      in any time t.
//   2. sliding_log admits at most `limit` in any period; fixed_window may admit nearly twice as
//      many.
//   3. retry_after is exact: with no other calls in between, a call that long after a rejection is
//      admitted, and one a nanosecond earlier is not.
//   4. If the clock jumps back, no allowance is gained or lost: time is frozen until the clock
//      catches up.
//
// The time between calls is stored in whole nanoseconds, so a rate is exact to one part in period /
// limit.
#pragma once
#include <array>
#include <cstdint>
#include <variant>
#include <vector>

#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace resilience {

enum class RateLimitAlgorithm : std::uint8_t {
  token_bucket,
  leaky_meter,
  leaky_queue,
  fixed_window,
  sliding_log,
  sliding_counter,
  gcra
};
constexpr auto names(RateLimitAlgorithm) {
  return std::array<std::string_view, 7>{"token_bucket", "leaky_meter", "leaky_queue",
                                         "fixed_window", "sliding_log", "sliding_counter",
                                         "gcra"};
}

inline constexpr core::Metric kRateLimited{"rate_limited_total",
                                           core::Metric::Kind::counter,
                                           "calls",
                                           "Calls rejected by a rate limit.",
                                           core::BetterDirection::lower,
                                           {},
                                           "refuses %/s: rate limit"};
inline constexpr core::Metric kRateLimitDelay{"rate_limit_delay_ms", core::Metric::Kind::timing,
                                              "ms", "How long a call waited in the leaky bucket.",
                                              core::BetterDirection::lower};

struct Verdict {
  bool allowed = false;
  core::Duration delay{};  // If allowed: proceed after this delay. Nonzero only for leaky_queue.
  core::Duration retry_after{};  // If rejected: the earliest time to retry.
  FIELDS(Verdict, allowed, delay, retry_after)
};

struct TokenBucket {
  core::Duration credit{};  // Tokens, expressed as the time they take to accrue.
  FIELDS(TokenBucket, credit)
};
struct LeakyMeter {
  core::Duration level{};  // The bucket's level, expressed as the time it takes to drain.
  FIELDS(LeakyMeter, level)
};
struct LeakyQueue {
  core::Time last_leaves{};  // When the last queued call leaves.
  bool any = false;          // There has been a call.
  FIELDS(LeakyQueue, last_leaves, any)
};
struct FixedWindow {
  std::int64_t window = 0;  // The index of the clock period.
  std::int64_t calls = 0;   // In it.
  FIELDS(FixedWindow, window, calls)
};
struct SlidingLog {
  std::vector<core::Time> calls;  // A ring buffer of at most `limit`.
  std::size_t oldest = 0;         // Index into the ring buffer, once it is full.
  FIELDS(SlidingLog, calls, oldest)
};
struct SlidingCounter {
  // The period's index; calls in the previous and current period.
  std::int64_t window = 0, before = 0, calls = 0;
  FIELDS(SlidingCounter, window, before, calls)
};
struct Gcra {
  core::Time expected{};  // The theoretical arrival time of the next call.
  FIELDS(Gcra, expected)
};

class Limiter {
 public:
  struct Settings {
    RateLimitAlgorithm by = RateLimitAlgorithm::token_bucket;
    std::uint32_t limit = 100;
    core::Duration period = std::chrono::seconds(1);
    std::uint32_t burst = 10;
    bool count_rejected = false;
    FIELDS(Settings, by, limit, period, burst, count_rejected)
    static constexpr auto kDeclared = std::array{
        core::Setting{"by", "", "", "",
                      "Rate limiting algorithm: how calls are counted and bursts are handled."},
        core::Setting{"limit", "1", "1000000", "calls", "Calls allowed per period."},
        core::as_period(core::Setting{"period", "1ms", "1h", "", "Length of a period."}),
        core::as_reserve(
            core::Setting{"burst", "1", "1000000", "calls",
                          "Maximum burst (buckets, gcra) or queue length (leaky_queue)."}),
        core::Setting{"count_rejected", "", "", "",
                      "With sliding_counter: rejected calls count too, as in HAProxy, so a caller "
                      "is shut out until it slows down."}};
    std::string conflict() const;
    core::Duration emission_interval() const;  // The interval between calls at the rate.
  };

  explicit Limiter(const Settings&);

  Verdict try_acquire(core::Time now);
  // True if it is equivalent to a new limiter, so it can be dropped.
  bool is_idle(core::Time now) const;

  friend bool operator==(const Limiter&, const Limiter&) = default;

 private:
  Verdict decide(TokenBucket&);
  Verdict decide(LeakyMeter&);
  Verdict decide(LeakyQueue&);
  Verdict decide(FixedWindow&);
  Verdict decide(SlidingLog&);
  Verdict decide(SlidingCounter&);
  Verdict decide(Gcra&);
  std::int64_t window_index(core::Time) const;  // The index of the clock period at that time.
  core::Duration time_in_window() const;

  Settings settings_;
  core::Duration each_;
  core::Duration burst_duration_;  // The time that `burst` calls take at the rate.
  core::Time now_{};               // The latest time seen.
  core::Duration passed_{};        // Since the previous call.
  std::variant<TokenBucket, LeakyMeter, LeakyQueue, FixedWindow, SlidingLog, SlidingCounter, Gcra>
      state_;
};

}  // namespace resilience
