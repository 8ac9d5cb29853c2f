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
#include "mechanisms/storage/feed/feed_state.h"

namespace backup {

using Changes = std::map<std::string, std::optional<std::string>>;  // No value: deleted.

// One change, at the time of the node that committed it. Nodes are read one after the other, so the
// log is in the order of time only for each key.
struct LogEntry {
  core::Time at{};
  std::string key{};
  std::optional<std::string> value{};
  FIELDS(LogEntry, at, key, value)
};
struct ArchiveChanges {
  std::vector<LogEntry> entries{};
  FIELDS(ArchiveChanges, entries)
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
// What a restore has to write. It starts over after a crash. Without rows, it is done.
struct RestorePlan {
  Changes rows{};
  // These stay, since changes from before it began may still be on their way.
  core::Time began{}, moment{};
  std::string prefix{};
  FIELDS(RestorePlan, rows, began, moment, prefix)
};

// What a recovery was made from.
struct RecoverySources {
  std::set<std::uint64_t> used{}, damaged{};  // Snapshots. If none was used, it has failed.
  std::uint64_t replayed{};                   // Log entries.
  FIELDS(RecoverySources, used, damaged, replayed)
};
struct Recovery {
  Changes data;  // As in Archive::current.
  RecoverySources sources;
};

struct Archive {
  std::map<std::uint64_t, Snapshot> snapshots;  // By number. The first is full.
  std::uint64_t log_start{};                    // The position of the first entry.
  std::vector<LogEntry> log;
  // As of the end of the log: how the store differs from its initial data. New snapshots are taken
  // from it.
  Changes current;
  storage::InitialData initial;
  core::Time latest{};  // Of all entries and snapshots.
  std::vector<RestorePoint> points;
  RestorePlan plan;
  feed::FeedState feed;
  FIELDS(Archive, snapshots, log_start, log, current, initial, latest, points, plan, feed)

  std::uint64_t log_end() const { return log_start + log.size(); }
  std::uint64_t entries_since_snapshot() const;
  // Not before anything in the archive, even if this clock is behind the store's or jumps back.
  core::Time timestamp(core::Time now) const { return std::max(now, latest); }
  Snapshot next_snapshot(core::Time now, bool is_full, const Flaws& flaws) const;
  Recovery recover(core::Time moment, const Flaws& flaws) const;

  using Writes = core::Types<ArchiveChanges, Snapshot, ExpireBackups, RestorePoint, RestorePlan,
                             Archive, feed::FeedProgress>;
  void apply(const ArchiveChanges& write);
  void apply(const feed::FeedProgress& write) { feed.apply(write); }
  void apply(const Snapshot& write);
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
