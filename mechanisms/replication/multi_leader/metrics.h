// The metrics of a multi-leader store.
#pragma once
#include "mechanisms/core/metric.h"

namespace multi_leader {

using Kind = core::Metric::Kind;
using core::BetterDirection;

inline constexpr core::Metric kApplied{"updates_applied", Kind::gauge, "updates",
                                       "Updates that this node has applied, its own included."};
inline constexpr core::Metric kUnconfirmed{
    "updates_unconfirmed", Kind::gauge, "updates",
    "Updates of this node that another has not yet confirmed.", BetterDirection::lower};
inline constexpr core::Metric kHeldBack{"updates_held_back", Kind::gauge, "updates",
                                        "Updates that have arrived, and wait for earlier ones.",
                                        BetterDirection::lower};
inline constexpr core::Metric kConflicts{"update_conflicts_total", Kind::counter, "writes",
                                         "Writes that met a concurrent write of their key here.",
                                         BetterDirection::lower};
inline constexpr core::Metric kLost = core::with_meaning(
    core::Metric::Meaning::lost_writes,
    {"updates_lost_total", Kind::counter, "writes",
     "Acknowledged writes that lost to a concurrent write here.", BetterDirection::lower});
inline constexpr core::Metric kSiblingReads{"sibling_reads_total", Kind::counter, "reads",
                                            "Reads that returned several values."};
inline constexpr core::Metric kShipped{"update_bytes_total", Kind::counter, "bytes",
                                       "Deltas, operations and states sent to other nodes.",
                                       BetterDirection::lower};
inline constexpr core::Metric kTombstones{"deleted_keys", Kind::gauge, "keys",
                                          "Deleted keys whose tombstones await collection."};
inline constexpr core::Metric kSessionWaits{
    "session_waits_total", Kind::counter, "requests",
    "Requests that waited for updates that their user had seen elsewhere.", BetterDirection::lower};

}  // namespace multi_leader
