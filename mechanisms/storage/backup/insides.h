// What a backup server shows of itself, and what it measures.
#pragma once
#include "mechanisms/core/picture.h"
#include "mechanisms/storage/backup/archive.h"

namespace backup {

inline constexpr core::Metric kKeys{
    "backup_keys", core::Metric::Kind::gauge, "keys",
    "Keys that the backup has, apart from the store's initial data."};
inline constexpr core::Metric kSnapshots{"backup_snapshots_total", core::Metric::Kind::counter,
                                         "snapshots", "Full and incremental snapshots taken."};
inline constexpr core::Metric kRestores{"backup_restores_total", core::Metric::Kind::counter,
                                        "restores", "Restores that have finished."};
inline constexpr core::Metric kDamaged{"backup_damaged_total", core::Metric::Kind::counter,
                                       "snapshots", "Snapshots that a restore found damaged.",
                                       core::BetterDirection::lower};

struct SnapshotSummary {
  std::uint64_t number{};
  bool is_full{};
  std::uint64_t keys{};
  FIELDS(SnapshotSummary, number, is_full, keys)
};

struct Insides {
  std::vector<SnapshotSummary> snapshots{};  // The latest.
  std::uint64_t log_entries{};
  RecoverySources last_restore{};
  FIELDS(Insides, snapshots, log_entries, last_restore)
};

core::Picture picture(const Insides& shown);

}  // namespace backup
