// What a backup server keeps: snapshots, and a log of every change since the oldest of them. To
// recover a moment, it takes the last full snapshot before it, the incremental ones after that, and
// then the log, as PostgreSQL's point-in-time recovery does.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/core/step.h"
#include "mechanisms/storage/backup/settings.h"

namespace backup {

using Changes = std::map<std::string, std::optional<std::string>>;  // No value: deleted.
using KeyValues = std::map<std::string, std::string>;
using Keys = std::set<std::string>;

// Saved before a write goes to the store, so that a crash cannot hide it from the archive.
struct WriteIntent {
  Keys keys;
  FIELDS(WriteIntent, keys)
};
// No earlier write can still change these keys.
struct ResolveIntent {
  Keys keys;
  FIELDS(ResolveIntent, keys)
};
// One write or transaction.
struct LogEntry {
  core::Time at{};
  Changes changes;
  bool
      is_preexisting{};  // Not a write: the store had these values before the archive knew the keys.
  FIELDS(LogEntry, at, changes, is_preexisting)
};
struct Snapshot {
  std::uint64_t number{};
  core::Time at{};
  std::uint64_t position{};  // It covers the log up to here.
  bool is_full{};            // Otherwise it has the changes since the snapshot before it.
  Changes rows{};
  std::uint64_t checksum{};
  FIELDS(Snapshot, number, at, position, is_full, rows, checksum)
  std::uint64_t compute_checksum() const;
  bool is_intact() const { return checksum == compute_checksum(); }
};
// Drops everything that is older than this full snapshot.
struct ExpireBackups {
  std::uint64_t oldest{};
  FIELDS(ExpireBackups, oldest)
};
struct RestorePoint {
  std::string name;
  core::Time at{};
  FIELDS(RestorePoint, name, at)
};
// What a restore has to write. It starts over after a crash. Empty: it is done.
struct RestorePlan {
  Changes rows{};
  FIELDS(RestorePlan, rows)
};

// What a recovery was made from.
struct RecoverySources {
  std::set<std::uint64_t> used{}, damaged{};  // Snapshots. If none was used, it has failed.
  std::uint64_t replayed{};                   // Log entries.
  FIELDS(RecoverySources, used, damaged, replayed)
};
struct Recovery {
  KeyValues data;
  RecoverySources sources;
};

struct Archive {
  std::map<std::uint64_t, Snapshot> snapshots;  // By number. The first is full.
  std::uint64_t log_start{};                    // The position of the first entry.
  std::vector<LogEntry> log;
  KeyValues current;  // As of the end of the log. New snapshots are taken from it.
  Keys unresolved;    // The store may have other values for these.
  std::vector<RestorePoint> points;
  RestorePlan plan;
  FIELDS(Archive, snapshots, log_start, log, current, unresolved, points, plan)

  std::uint64_t log_end() const { return log_start + log.size(); }
  std::uint64_t entries_since_snapshot() const;
  // Keeps the archive in order even if the clock jumps back.
  core::Time timestamp(core::Time now) const;
  Snapshot next_snapshot(core::Time now, bool is_full, const Flaws& flaws) const;
  Recovery recover(core::Time moment, const Flaws& flaws) const;

  using Writes = core::Types<WriteIntent, ResolveIntent, LogEntry, Snapshot, ExpireBackups,
                             RestorePoint, RestorePlan, Archive>;
  void apply(const WriteIntent& write) { unresolved.insert(write.keys.begin(), write.keys.end()); }
  void apply(const ResolveIntent& write);
  void apply(const LogEntry& write);
  void apply(const Snapshot& write) { snapshots[write.number] = write; }
  void apply(const ExpireBackups& write);
  void apply(const RestorePoint& write);
  void apply(const RestorePlan& write) { plan = write; }
  void apply(const Archive& write) { *this = write; }
  void write_snapshot(core::Step& step) const { step.persist(*this); }
  void save(core::Step& step, const auto& write) {
    step.persist(write);
    apply(write);
  }
};

}  // namespace backup
