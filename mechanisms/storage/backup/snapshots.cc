// When snapshots are full, how long they are kept, and whether they can be restored.
#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/storage/backup/server.h"

namespace backup {

void Server::take_snapshot(Step& step) {
  // A new chain begins when the last one is long enough, or broken.
  std::uint32_t chain_length = 0;
  for (const auto& [number, snapshot] : archive_.snapshots) {
    if (!snapshot.is_intact()) chain_length = 0;
    else if (snapshot.is_full) chain_length = 1;
    else if (chain_length > 0) ++chain_length;
  }
  const bool is_full = chain_length == 0 || chain_length >= settings_.full_every;
  const Snapshot snapshot = archive_.next_snapshot(step.now, is_full, settings_.flaws);
  archive_.save(step, snapshot);
  ++snapshot_changes_;
  step.count(kSnapshots);
  step.log(std::string("takes ") + (is_full ? "full" : "incremental") + " snapshot " +
           std::to_string(snapshot.number) + " with " + core::counted(snapshot.rows.size(), "key"));
  if (is_full) expire_backups(step);
  report_metrics(step);
}

// Damaged snapshots do not count, or they could displace the last good one.
void Server::expire_backups(Step& step) {
  std::vector<std::uint64_t> full;
  for (const auto& [number, snapshot] : archive_.snapshots)
    if (snapshot.is_full && snapshot.is_intact()) full.push_back(number);
  if (full.size() >= settings_.keep)
    archive_.save(step, ExpireBackups{.oldest = full[full.size() - settings_.keep]});
}

std::string Server::corrupt_snapshot(Step& step, const std::string& which) {
  const std::uint64_t latest = archive_.snapshots.rbegin()->first;
  std::uint64_t number = latest;
  if (!which.empty() && !(core::parse(which, number) && archive_.snapshots.contains(number)))
    return "there is no snapshot " + which + ". Choose one from " +
           std::to_string(archive_.snapshots.begin()->first) + " to " + std::to_string(latest);
  Snapshot snapshot = archive_.snapshots.at(number);
  auto& value = snapshot.rows.empty() ? snapshot.rows["?"] : snapshot.rows.begin()->second;
  value = "?" + value.value_or("");
  archive_.save(step, snapshot);
  ++snapshot_changes_;
  return "";
}

std::string Server::Invariants::after(std::span<const Server* const> servers, std::size_t stepped) {
  const Server* const server = servers[stepped];
  if (server == nullptr || server->snapshot_changes_ == snapshot_changes_) return "";
  snapshot_changes_ = server->snapshot_changes_;
  const Recovery drill = server->archive_.recover(core::Time::max(), server->settings_.flaws);
  Changes differences;
  std::ranges::set_symmetric_difference(drill.data, server->archive_.current,
                                        std::inserter(differences, differences.end()));
  if (drill.sources.used.empty() || differences.empty()) return "";
  return "A restore returns the data as it was: from snapshot " +
         std::to_string(*drill.sources.used.rbegin()) + ", " + differences.begin()->first +
         " would be wrong";
}

}  // namespace backup
