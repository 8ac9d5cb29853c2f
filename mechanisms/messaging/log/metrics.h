// Broker metrics.
#pragma once
#include "mechanisms/core/metric.h"

namespace messaging {

using Kind = core::Metric::Kind;

inline constexpr core::Metric kAppended{"log_appended_total", Kind::counter, "records",
                                        "Records that this broker appended as leader."};
inline constexpr core::Metric kRepeated{"log_repeated_batches_total", Kind::counter, "",
                                        "Retries that were recognized, and not appended again."};
inline constexpr core::Metric kRefused{"log_refused_total", Kind::counter, "",
                                       "Batches refused: too few replicas in sync, earlier records "
                                       "missing, a message too large, or a fenced writer.",
                                       core::BetterDirection::lower};
inline constexpr core::Metric kEnd{"log_end_offset", Kind::gauge, "records",
                                   "Where this replica's log ends."};
inline constexpr core::Metric kWatermark{
    "log_high_watermark", Kind::gauge, "records",
    "Everything before this offset is on all in-sync replicas."};
inline constexpr core::Metric kBytes{"log_bytes", Kind::gauge, "bytes",
                                     "The size of this replica's log on disk."};
inline constexpr core::Metric kSegments{"log_segments", Kind::gauge, "segments",
                                        "How many segments it has."};
inline constexpr core::Metric kInSync{"log_in_sync_replicas", Kind::gauge, "replicas",
                                      "How many replicas are in sync, the leader included.",
                                      core::BetterDirection::higher};
inline constexpr core::Metric kTruncated{
    "log_truncated_total", Kind::counter, "records",
    "Records that this replica discarded because its leader did not have them."};
inline constexpr core::Metric kLost = core::with_meaning(
    core::Metric::Meaning::lost_writes,
    {"log_lost_records_total",
     Kind::counter,
     "records",
     "Discarded records that had been on all in-sync replicas: the cost of an unclean election.",
     core::BetterDirection::lower,
     {},
     "threw away % acknowledged records"});
inline constexpr core::Metric kDamaged{"log_damaged_segments_total", Kind::counter, "segments",
                                       "Segments with a checksum mismatch.",
                                       core::BetterDirection::lower};
inline constexpr core::Metric kMended{"log_mended_segments_total", Kind::counter, "segments",
                                      "Damaged segments that were replaced by another replica's."};
inline constexpr core::Metric kDropped{
    "log_expired_segments_total", Kind::counter, "segments",
    "Segments that were dropped because of their age, or the size of the log."};
inline constexpr core::Metric kCompacted{"log_compacted_total", Kind::counter, "records",
                                         "Records removed because a later one has the same key."};

inline constexpr core::Metric kElections = core::as_detection(
    {"controller_elections_total", Kind::counter, "", "New leaders of partitions."});
inline constexpr core::Metric kUnclean{"controller_unclean_elections_total", Kind::counter, "",
                                       "New leaders that were not in sync.",
                                       core::BetterDirection::lower};
inline constexpr core::Metric kOffline{"controller_offline_partitions", Kind::gauge, "partitions",
                                       "Partitions without a leader.",
                                       core::BetterDirection::lower};

}  // namespace messaging
