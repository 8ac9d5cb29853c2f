// The metrics of replicas, the monitor and clients, under the names that operators know.
#pragma once
#include "mechanisms/core/metric.h"

namespace single_leader {

using Kind = core::Metric::Kind;
inline constexpr core::Metric kLagEntries{"replication_lag_entries", Kind::gauge, "entries",
                                          "Entries of the primary's log that this replica has not "
                                          "applied, as of the primary's last message.",
                                          core::BetterDirection::lower};
inline constexpr core::Metric kLagBytes{"replication_lag_bytes", Kind::gauge, "bytes",
                                        "Bytes of the primary's log that this replica has not "
                                        "applied, as of the primary's last message.",
                                        core::BetterDirection::lower};
inline constexpr core::Metric kLagMs{"replication_lag_ms",
                                     Kind::gauge,
                                     "ms",
                                     "How stale this replica may be: the time since the primary "
                                     "last confirmed that there was nothing newer.",
                                     core::BetterDirection::lower,
                                     {},
                                     "lags %"};
inline constexpr core::Metric kEpoch{"replication_epoch", Kind::gauge, "",
                                     "This replica's current epoch (timeline)."};
inline constexpr core::Metric kLogEntries{"replication_log_entries", Kind::gauge, "entries",
                                          "Entries retained in the log."};
inline constexpr core::Metric kAppliedIndex{"replication_applied_index", Kind::gauge, "entries",
                                            "Index of the last applied entry."};
inline constexpr core::Metric kReceivedIndex{"replication_received_index", Kind::gauge, "entries",
                                             "Index of the last log entry, applied or not."};
inline constexpr core::Metric kQueue{"replication_apply_queue_entries", Kind::gauge, "entries",
                                     "Entries received and waiting to be applied.",
                                     core::BetterDirection::lower};
inline constexpr core::Metric kWorkersBusy{"replication_apply_workers_busy", Kind::gauge, "workers",
                                           "Workers currently applying an entry."};
inline constexpr core::Metric kConflicts{
    "replication_apply_conflicts_total", Kind::counter, "",
    "Entries that waited for an earlier change to the same key although a worker was free.",
    core::BetterDirection::lower};
inline constexpr core::Metric kWrites{"replication_writes_total", Kind::counter, "writes",
                                      "Writes that this primary appended to its log."};
inline constexpr core::Metric kReads{"replication_reads_total", Kind::counter, "reads",
                                     "Gets that this node answered."};
inline constexpr core::Metric kTokenWaits{
    "replication_token_waits_total", Kind::counter, "reads",
    "Gets for which this replica was behind what the client had already seen."};
inline constexpr core::Metric kRejected{"replication_rejected_total", Kind::counter, "",
                                        "Requests rejected because this node is not the primary, "
                                        "is not sure that it is, or is a lagging replica.",
                                        core::BetterDirection::lower};
inline constexpr core::Metric kWaitingAcks{
    "replication_unacknowledged_writes", Kind::gauge, "writes",
    "Writes waiting for replicas to acknowledge them.", core::BetterDirection::lower};
inline constexpr core::Metric kSynchronous{
    .name = "replication_semi_sync_on",
    .unit = "",
    .help =
        "1: writes wait for replicas to acknowledge; 0: they do not, either by configuration or "
        "after a timeout.",
    .flag = "writes wait for replicas to acknowledge"};
inline constexpr core::Metric kFallbacks{
    "replication_semi_sync_fallbacks_total", Kind::counter, "",
    "How often the primary stopped waiting for replicas and fell back to asynchronous replication.",
    core::BetterDirection::lower};
inline constexpr core::Metric kPromotions{"replication_promotions_total", Kind::counter, "",
                                          "How often this node became the primary."};
inline constexpr core::Metric kFenced{"replication_fenced_total", Kind::counter, "",
                                      "How often this primary saw a later epoch and stepped down."};
inline constexpr core::Metric kTruncated{
    "replication_truncated_entries_total", Kind::counter, "entries",
    "Entries that this node discarded because the new primary did not have them.",
    core::BetterDirection::lower};
inline constexpr core::Metric kLost =
    core::with_meaning(core::Metric::Meaning::lost_writes,
                       {"replication_lost_writes_total", Kind::counter, "writes",
                        "Discarded writes that this node had acknowledged to a client as primary.",
                        core::BetterDirection::lower});
inline constexpr core::Metric kSnapshotsSent{
    "replication_snapshots_sent_total", Kind::counter, "",
    "Snapshots sent because a replica needed entries that are no longer in the log."};
inline constexpr core::Metric kSnapshotsInstalled{"replication_snapshots_installed_total",
                                                  Kind::counter, "", "Rebuilds from a snapshot."};
inline constexpr core::Metric kDrift{
    "replication_drift_ranges", Kind::gauge, "ranges",
    "Key ranges in which this replica differed from the primary at the last checksum comparison.",
    core::BetterDirection::lower};
inline constexpr core::Metric kRepairs{
    "replication_repairs_total", Kind::counter, "ranges",
    "Key ranges that this primary rewrote to the log because a replica differed."};

inline constexpr core::Metric kChecksFailed{"failover_checks_failed_total", Kind::counter, "",
                                            "Health checks of the primary that timed out.",
                                            core::BetterDirection::lower};
inline constexpr core::Metric kHeldBack{
    "failover_held_back_total", Kind::counter, "",
    "Failovers that were not started because replicas could still reach the primary.",
    core::BetterDirection::lower};
inline constexpr core::Metric kFailovers =
    core::as_detection({"failover_total", Kind::counter, "",
                        "Promotions that this monitor ordered.", core::BetterDirection::lower});
inline constexpr core::Metric kSwitchovers{
    "switchover_total", Kind::counter, "",
    "Planned promotions, in which the old primary waited for the new one to catch up."};
inline constexpr core::Metric kFailoverTime{
    "failover_duration_ms", Kind::timing, "ms",
    "Time from the first missed check to the new primary's first response.",
    core::BetterDirection::lower};
inline constexpr core::Metric kMayBeLost{
    "failover_possibly_lost_entries", Kind::gauge, "entries",
    "How far the old primary's log, as last reported, was ahead of the promoted node's.",
    core::BetterDirection::lower};

inline constexpr core::Metric kWriteLatency{"client_write_latency_ms", Kind::timing, "ms",
                                            "Write latency seen by clients.",
                                            core::BetterDirection::lower};
inline constexpr core::Metric kOldShare{
    "client_own_write_missed_percent", Kind::gauge, "percent",
    "Share of this node's last 64 gets that missed the session's own last write.",
    core::BetterDirection::lower};
inline constexpr core::Metric kBackwardsShare{
    "client_went_back_percent", Kind::gauge, "percent",
    "Share of this node's last 64 gets that returned older data than the session had already read.",
    core::BetterDirection::lower};
inline constexpr core::Metric kOldReads{"client_own_write_missed_total", Kind::counter, "reads",
                                        "Gets that missed the session's own last write.",
                                        core::BetterDirection::lower};
inline constexpr core::Metric kBackwards{
    "client_went_back_total", Kind::counter, "reads",
    "Gets that returned older data than the session had already read.",
    core::BetterDirection::lower};

}  // namespace single_leader
