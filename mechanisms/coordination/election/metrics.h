// Election metrics.
#pragma once
#include "mechanisms/core/metric.h"

namespace election {

using Kind = core::Metric::Kind;
using core::BetterDirection;
inline constexpr core::Metric kStarted =
    core::as_detection({"election_started_total", Kind::counter, "elections",
                        "Elections that this node started.", BetterDirection::lower});
inline constexpr core::Metric kWon{"election_won_total", Kind::counter, "elections",
                                   "How often this node became the leader."};
inline constexpr core::Metric kMessages{
    "election_messages_total", Kind::counter, "messages",
    "Election messages that this node sent, excluding heartbeats and receipts."};
inline constexpr core::Metric kDuration{"election_duration_ms", Kind::timing, "ms",
                                        "Time from losing a leader to having one again.",
                                        BetterDirection::lower};

}  // namespace election
