// Metrics of a coordination service and its clients.
#pragma once
#include "mechanisms/core/metric.h"

namespace coordination::metrics {

using Kind = core::Metric::Kind;
using core::BetterDirection;
inline constexpr core::Metric kSessions{"coordination_sessions", Kind::gauge, "sessions",
                                        "Open sessions."};
inline constexpr core::Metric kExpired =
    core::as_detection({"coordination_sessions_expired_total", Kind::counter, "sessions",
                        "Sessions that this leader expired because their clients were silent.",
                        BetterDirection::lower});
inline constexpr core::Metric kWatches{"coordination_watches", Kind::gauge, "watches",
                                       "Watches set on this server."};
inline constexpr core::Metric kEvents{"coordination_watch_events_total", Kind::counter, "events",
                                      "Watch events that this server sent to clients.",
                                      BetterDirection::lower};
inline constexpr core::Metric kSpace{"coordination_space_bytes", Kind::gauge, "bytes",
                                     "What the tree and its history take of the quota."};
inline constexpr core::Metric kAlarm{"coordination_space_alarm",
                                     Kind::gauge,
                                     "",
                                     "Whether the quota is used up. Then only removing is allowed.",
                                     BetterDirection::lower,
                                     "writable|no space",
                                     "out of space"};
inline constexpr core::Metric kStaleness{"coordination_read_staleness_ms", Kind::timing, "ms",
                                         "For how long this node had known of a change that a read "
                                         "did not see. Needs sessions at several servers.",
                                         BetterDirection::lower};

}  // namespace coordination::metrics
