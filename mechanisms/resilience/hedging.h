// Hedged requests: a request that is slower than nearly all others is also sent to a second server,
// and the first answer wins. Dean and Barroso, The Tail at Scale (CACM 2013), "Hedged requests".
//
// Guarantees
//   1. No hedge is sent before the measured latency `percentile` or before `min_delay`, or until
//      `samples` are measured.
//   2. Over a window, hedges <= budget percent of requests: if all requests are slow, hedging would
//      only make them slower.
#pragma once
#include <array>
#include <cstdint>
#include <optional>

#include "mechanisms/core/settings.h"
#include "mechanisms/resilience/latency_sketch.h"
#include "mechanisms/resilience/retry_budget.h"

namespace resilience {

class Hedging {
 public:
  struct Settings {
    bool on = false;
    double percentile = 95;
    core::Duration min_delay = std::chrono::milliseconds(1);
    std::uint32_t samples = 100;
    double budget = 5;
    core::Duration window = std::chrono::seconds(10);
    FIELDS(Settings, on, percentile, min_delay, samples, budget, window)
    static constexpr auto kDeclared = std::array{
        core::Setting{"on", "", "", "", "Whether requests are hedged."},
        core::Setting{"percentile", "50", "99.99", "percent",
                      "Hedge a request once it is slower than this latency percentile."},
        core::Setting{"min_delay", "0", "1h", "", "Minimum delay before hedging."},
        core::as_reserve(core::Setting{"samples", "1", "100000", "requests",
                                       "Latency samples required before hedging starts."}),
        core::Setting{"budget", "0", "100", "percent",
                      "Maximum share of requests that may be hedged."},
        core::Setting{"window", "10ms", "1h", "", "Time window for counting requests and hedges."}};
  };

  explicit Hedging(const Settings& settings)
      : settings_(settings), budget_(budget_settings(settings)) {}

  // Call when a request is sent. Returns when to call try_hedge(), or empty for never.
  std::optional<core::Duration> on_request(core::Time now) {
    budget_.on_request(now);
    if (!settings_.on || times_.count() < settings_.samples) return std::nullopt;
    return std::max(settings_.min_delay, times_.quantile(settings_.percentile / 100));
  }
  // Call if there is still no answer. Returns true to send the request to another server.
  bool try_hedge(core::Time now) { return settings_.on && budget_.try_retry(now); }
  // Records the latency since the first send. The sketch must still see the tail that hedges cut
  // off, so nodes measure the original request's answer if it eventually arrives.
  void on_answer(core::Duration took) { times_.add(took); }

  const LatencySketch& latencies() const { return times_; }
  friend bool operator==(const Hedging&, const Hedging&) = default;

 private:
  static RetryBudget::Settings budget_settings(const Settings& settings) {
    RetryBudget::Settings budget;
    budget.share = settings.budget;
    budget.min_retries = 0;
    budget.window = settings.window;
    return budget;
  }

  Settings settings_;
  RetryBudget budget_;  // A hedge is a retry that does not wait for a failure.
  LatencySketch times_;
};

}  // namespace resilience
