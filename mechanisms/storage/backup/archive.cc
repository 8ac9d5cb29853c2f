#include "mechanisms/storage/backup/archive.h"

#include <algorithm>
#include <span>

#include "mechanisms/core/fingerprint.h"

namespace backup {
namespace {

// A delete is remembered only if the key would otherwise have its initial value.
void apply_change(Changes& data, const storage::InitialData& initial, const std::string& key,
                  const std::optional<std::string>& value) {
  if (value || initial.contains(key)) data[key] = value;
  else data.erase(key);
}

// An incremental snapshot is of no use without the one before it.
RecoverySources choose_snapshots(const Archive& archive, core::Time moment, const Flaws& flaws) {
  RecoverySources sources;
  for (const auto& [number, snapshot] : archive.snapshots) {
    if (snapshot.at > moment) break;
    if (!flaws.skip_checksum && !snapshot.is_intact()) sources.damaged.insert(number);
    else if (snapshot.is_full) sources.used = {number};
    else if (sources.used.contains(number - 1)) sources.used.insert(number);
  }
  return sources;
}

}  // namespace

std::uint64_t Snapshot::compute_checksum() const {
  std::uint64_t sum = core::fingerprint(number, position);
  for (const auto& [key, value] : rows)
    sum = core::fingerprint(core::fingerprint(sum + value.has_value(), key), value.value_or(""));
  return sum;
}

std::uint64_t Archive::entries_since_snapshot() const {
  return log_end() - (snapshots.empty() ? log_start : snapshots.rbegin()->second.position);
}

Snapshot Archive::next_snapshot(core::Time now, bool is_full, const Flaws& flaws) const {
  Snapshot snapshot{.number = snapshots.empty() ? 1 : snapshots.rbegin()->first + 1,
                    .at = timestamp(now),
                    .position = log_end(),
                    .is_full = is_full};
  if (is_full) {
    snapshot.rows = current;
  } else {
    for (const LogEntry& entry : std::span(log).last(entries_since_snapshot()))
      if (entry.value || !flaws.omit_deletes) snapshot.rows[entry.key] = entry.value;
  }
  snapshot.checksum = snapshot.compute_checksum();
  return snapshot;
}

Recovery Archive::recover(core::Time moment, const Flaws& flaws) const {
  Recovery recovery{.data = {}, .sources = choose_snapshots(*this, moment, flaws)};
  const std::set<std::uint64_t>& used = recovery.sources.used;
  if (used.empty()) return recovery;
  for (const std::uint64_t number : used)
    for (const auto& [key, value] : snapshots.at(number).rows)
      apply_change(recovery.data, initial, key, value);
  const std::uint64_t position = snapshots.at(*used.rbegin()).position;
  for (const LogEntry& entry : std::span(log).subspan(position - log_start)) {
    if (entry.at > moment) continue;
    apply_change(recovery.data, initial, entry.key, entry.value);
    ++recovery.sources.replayed;
  }
  return recovery;
}

void Archive::apply(const ArchiveChanges& write) {
  for (const LogEntry& entry : write.entries) {
    log.push_back(entry);
    apply_change(current, initial, entry.key, entry.value);
    latest = std::max(latest, entry.at);
  }
}

void Archive::apply(const Snapshot& write) {
  snapshots[write.number] = write;
  latest = std::max(latest, write.at);
}

void Archive::apply(const ExpireBackups& write) {
  const std::uint64_t position = snapshots.at(write.oldest).position;
  snapshots.erase(snapshots.begin(), snapshots.find(write.oldest));
  log.erase(log.begin(), log.begin() + static_cast<std::ptrdiff_t>(position - log_start));
  log_start = position;
}

void Archive::apply(const RestorePoint& write) {
  constexpr std::size_t kMaxPoints = 100;
  std::erase_if(points, [&](const RestorePoint& point) { return point.name == write.name; });
  if (points.size() == kMaxPoints) points.erase(points.begin());
  points.push_back(write);
}

}  // namespace backup
