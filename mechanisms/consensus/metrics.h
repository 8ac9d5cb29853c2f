// Metrics shared by all consensus protocols, under the names that operators know.
#pragma once
#include "mechanisms/core/metric.h"

namespace consensus::metrics {

using Kind = core::Metric::Kind;
inline constexpr core::Metric kElectionsWon{"consensus_leader_elections_total", Kind::counter,
                                            "elections", "Elections that this server won.",
                                            core::BetterDirection::lower};
inline constexpr core::Metric kElectionsStarted =
    core::as_detection({"consensus_elections_started_total", Kind::counter, "elections",
                        "Elections that this server started.", core::BetterDirection::lower});
inline constexpr core::Metric kLeaderChanges{"consensus_leader_changes_total", Kind::counter, "",
                                             "Leader changes seen by this server.",
                                             core::BetterDirection::lower};
inline constexpr core::Metric kTerm{"consensus_term", Kind::gauge, "", "The current term."};
inline constexpr core::Metric kCommitIndex{"consensus_commit_index", Kind::gauge, "entries",
                                           "Index of the last entry known to be committed."};
inline constexpr core::Metric kAppliedIndex{"consensus_applied_index", Kind::gauge, "entries",
                                            "Index of the last applied entry."};
inline constexpr core::Metric kLogEntries{
    .name = "consensus_log_entries",
    .kind = Kind::gauge,
    .unit = "entries",
    .help = "Entries in the log, excluding those replaced by a snapshot.",
    .part_label = "log"};
inline constexpr core::Metric kLogBytes{
    "consensus_log_size_bytes", Kind::gauge, "bytes",
    "The size of the log since the last snapshot, in whole blocks of 4 KiB."};
inline constexpr core::Metric kCommitLatency{
    "consensus_commit_latency_ms", Kind::timing, "ms",
    "From a proposal to its commit. The leader times one proposal at a time.",
    core::BetterDirection::lower};
inline constexpr core::Metric kFailedProposals{
    "consensus_failed_proposals_total", Kind::counter, "",
    "Commands that this server refused, or had not committed when it stepped down.",
    core::BetterDirection::lower};
inline constexpr core::Metric kLag{
    "consensus_replication_lag_entries", Kind::gauge, "entries",
    "How far this log is behind the leader's, as of the leader's last message.",
    core::BetterDirection::lower};
inline constexpr core::Metric kSnapshots{"consensus_snapshots_total", Kind::counter, "",
                                         "Snapshots taken."};
inline constexpr core::Metric kSnapshotsInstalled{
    "consensus_snapshots_installed_total", Kind::counter, "", "Snapshots received and installed."};
inline constexpr core::Metric kProposals{
    "consensus_proposals_total", Kind::counter, "",
    "Commands that this server appended to its log as leader."};
inline constexpr core::Metric kRejected{
    "consensus_proposals_rejected_total", Kind::counter, "",
    "Requests redirected because this server is not the leader.", core::BetterDirection::lower};
inline constexpr core::Metric kReads{"consensus_reads_total", Kind::counter, "",
                                     "Reads served without going through the log."};

}  // namespace consensus::metrics
