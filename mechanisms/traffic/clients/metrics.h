// The metrics shared by the clients of all stores.
#pragma once
#include "mechanisms/core/metric.h"

namespace clients {

using Kind = core::Metric::Kind;

inline constexpr core::Metric kOperations{"client_operations_total", Kind::counter, "operations",
                                          "Operations that were answered.",
                                          core::BetterDirection::higher};
inline constexpr core::Metric kUnknown{"client_unknown_total", Kind::counter, "operations",
                                       "Operations whose outcome is unknown.",
                                       core::BetterDirection::lower};
inline constexpr core::Metric kFailed{"client_failed_total", Kind::counter, "operations",
                                      "Operations that definitely did not take effect.",
                                      core::BetterDirection::lower};
inline constexpr core::Metric kRetries{"client_retries_total", Kind::counter, "",
                                       "Requests that were retried.", core::BetterDirection::lower};
inline constexpr core::Metric kLatency{"client_latency_ms", Kind::timing, "ms",
                                       "Time from the start of an operation to its response.",
                                       core::BetterDirection::lower};
inline constexpr core::Metric kSessionWait =
    core::wait_for("a free session", "client_session_wait_ms",
                   "How long a call has waited because `max_sessions` others were in flight.");

}  // namespace clients
