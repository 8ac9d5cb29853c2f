// What a storage engine measures. Its ratios start again when its settings change.
#pragma once
#include "mechanisms/core/metric.h"

namespace storage {

inline constexpr core::Metric kPagesRead{
    "storage_pages_read_total", core::Metric::Kind::counter, "pages",
    "Pages that requests and recovery read from disk.", core::BetterDirection::lower};
inline constexpr core::Metric kReadAmplification{
    "storage_read_amplification", core::Metric::Kind::gauge, "pages",
    "Pages read from disk per lookup, over the last 100 lookups.", core::BetterDirection::lower};
inline constexpr core::Metric kWriteAmplification{
    "storage_write_amplification", core::Metric::Kind::gauge, "",
    "Bytes written to the log and the tree for each byte of new data.",
    core::BetterDirection::lower};
inline constexpr core::Metric kLogLength{
    "storage_log_entries", core::Metric::Kind::gauge, "entries",
    "Writes in the write-ahead log, which a restart would replay."};
inline constexpr core::Metric kCheckpoints{
    "storage_checkpoints_total", core::Metric::Kind::counter, "checkpoints",
    "Times that the engine saved its tree and emptied its log."};
inline constexpr core::Metric kCompactions{
    "storage_compactions_total", core::Metric::Kind::counter, "compactions",
    "Times that an LSM tree merged tables, while its node waited for the disk."};
inline constexpr core::Metric kRecoveryTime{"storage_recovery_ms", core::Metric::Kind::timing, "ms",
                                            "How long a restart took to replay the log.",
                                            core::BetterDirection::lower};
inline constexpr core::Metric kSearchesSaved{
    "filter_searches_saved_total", core::Metric::Kind::counter, "searches",
    "Searches on disk that a filter ruled out.", core::BetterDirection::higher};
inline constexpr core::Metric kFalsePositives{
    "filter_false_positive_percent", core::Metric::Kind::gauge, "percent",
    "The share of missing keys that passed a filter.", core::BetterDirection::lower};

inline constexpr std::array kEngineMetrics{
    &kPagesRead,   &kReadAmplification, &kWriteAmplification, &kLogLength,     &kCheckpoints,
    &kCompactions, &kRecoveryTime,      &kSearchesSaved,      &kFalsePositives};

}  // namespace storage
