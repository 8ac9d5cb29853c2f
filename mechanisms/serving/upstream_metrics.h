// Metrics for a node's outbound calls.
#pragma once
#include <array>

#include "mechanisms/core/metric.h"
#include "mechanisms/partitioning/scatter_gather.h"

namespace serving {

// The end of the reason that a call gets if a breaker or a bulkhead does not let it through.
inline constexpr std::string_view kBreakerIsOpen = "is not called: its circuit breaker is open";
inline constexpr std::string_view kBulkheadIsFull = "is not called: its bulkhead is full";

// A node with two upstreams reports each under its own metric names.
struct UpstreamMetrics {
  core::Metric calls, answered, failed, retries, timeouts, kept_back, hedges, breaker, healthy,
      latency, failure_time;
};
constexpr UpstreamMetrics with_meanings(UpstreamMetrics metrics) {
  metrics.answered.meaning = core::Metric::Meaning::answered_call;
  metrics.failed.meaning = core::Metric::Meaning::failed_call;
  metrics.retries.meaning = core::Metric::Meaning::retry;
  metrics.latency.meaning = core::Metric::Meaning::call_time;
  metrics.failure_time.meaning = core::Metric::Meaning::failure_time;
  metrics.breaker.meaning = core::Metric::Meaning::breaker_state;
  return metrics;
}
inline constexpr UpstreamMetrics kUpstream = with_meanings(
    {{"upstream_calls_total", core::Metric::Kind::counter, "calls",
      "Upstream calls, not counting retries."},
     {"upstream_answered_total", core::Metric::Kind::counter, "calls",
      "Calls answered successfully.", core::BetterDirection::higher},
     {"upstream_failed_total", core::Metric::Kind::counter, "calls",
      "Calls that failed after all their attempts.", core::BetterDirection::lower},
     {"upstream_retries_total", core::Metric::Kind::counter, "calls", "Attempts after the first.",
      core::BetterDirection::lower},
     {"upstream_timeouts_total",
      core::Metric::Kind::counter,
      "calls",
      "Attempts that timed out.",
      core::BetterDirection::lower,
      {},
      "%/s timeouts"},
     {"upstream_kept_back_total", core::Metric::Kind::counter, "calls",
      "Attempts blocked by a breaker, bulkhead or budget."},
     {"upstream_hedges_total", core::Metric::Kind::counter, "calls",
      "Hedged attempts sent because the first was slow."},
     core::as_detection({"breaker_state", core::Metric::Kind::gauge, "",
                         "Worst state among its circuit breakers: 0 closed, 1 half open, 2 open.",
                         core::BetterDirection::lower, "closed|half open|open"}),
     core::as_detection({"upstream_healthy", core::Metric::Kind::gauge, "nodes", "Healthy targets.",
                         core::BetterDirection::higher}),
     {"upstream_latency_ms", core::Metric::Kind::timing, "ms",
      "Call latency, including retries and backoff.", core::BetterDirection::lower},
     {"upstream_failure_ms", core::Metric::Kind::timing, "ms",
      "How long a failed call took, including retries and backoff.",
      core::BetterDirection::lower}});
inline constexpr UpstreamMetrics kCacheUpstream = with_meanings(
    {{"cache_calls_total", core::Metric::Kind::counter, "calls",
      "Cache calls, not counting retries."},
     {"cache_answered_total", core::Metric::Kind::counter, "calls",
      "Cache calls that were answered.", core::BetterDirection::higher},
     {"cache_failed_total", core::Metric::Kind::counter, "calls",
      "Cache calls that failed after all their attempts.", core::BetterDirection::lower},
     {"cache_retries_total", core::Metric::Kind::counter, "calls",
      "Cache attempts after the first.", core::BetterDirection::lower},
     {"cache_timeouts_total",
      core::Metric::Kind::counter,
      "calls",
      "Cache attempts that timed out.",
      core::BetterDirection::lower,
      {},
      "%/s cache timeouts"},
     {"cache_kept_back_total", core::Metric::Kind::counter, "calls",
      "Cache attempts blocked by a breaker, bulkhead or budget."},
     {"cache_hedges_total", core::Metric::Kind::counter, "calls", "Hedged cache attempts."},
     {"cache_breaker_state", core::Metric::Kind::gauge, "",
      "Worst state among the cache's circuit breakers: 0 closed, 1 half open, 2 open.",
      core::BetterDirection::lower, "closed|half open|open"},
     core::as_detection({"cache_healthy", core::Metric::Kind::gauge, "nodes", "Healthy caches.",
                         core::BetterDirection::higher}),
     {"cache_latency_ms", core::Metric::Kind::timing, "ms", "Cache call latency.",
      core::BetterDirection::lower},
     {"cache_failure_ms", core::Metric::Kind::timing, "ms", "How long a failed cache call took.",
      core::BetterDirection::lower}});

constexpr std::array<const core::Metric*, 11> metrics_of(const UpstreamMetrics& m) {
  return {&m.calls,  &m.answered, &m.failed,  &m.retries, &m.timeouts,    &m.kept_back,
          &m.hedges, &m.breaker,  &m.healthy, &m.latency, &m.failure_time};
}

inline constexpr core::Metric kBulkheadWait = core::wait_for(
    "a bulkhead slot", "bulkhead_wait_ms", "How long a call has waited at a full bulkhead.");

// These have the same name for any upstream.
inline constexpr std::array kSharedUpstreamMetrics{&kBulkheadWait, &partitioning::kScatterLatency,
                                                   &partitioning::kScatterPartial};

}  // namespace serving
