#include "mechanisms/storage/backup/insides.h"

namespace backup {
namespace {

using FileState = core::FileView::State;

core::FileView snapshot_view(const SnapshotSummary& snapshot, const RecoverySources& restore) {
  const std::string name = "snapshot " + std::to_string(snapshot.number);
  if (restore.damaged.contains(snapshot.number))
    return {.name = name, .contents = "damaged", .state = FileState::damaged};
  if (restore.used.contains(snapshot.number))
    return {.name = name, .contents = "restored", .state = FileState::recovered};
  return {.name = name, .contents = core::counted(snapshot.keys, "key")};
}

}  // namespace

core::Picture picture(const Insides& shown) {
  core::FileGroup full{.name = "Full"}, incremental{.name = "Incremental"}, log{.name = "Log"};
  for (const SnapshotSummary& snapshot : shown.snapshots)
    (snapshot.is_full ? full : incremental)
        .files.push_back(snapshot_view(snapshot, shown.last_restore));
  log.files.push_back({.name = "archived", .contents = core::counted(shown.log_entries, "write")});
  if (!shown.last_restore.used.empty())
    log.files.push_back({.name = "replayed",
                         .contents = core::counted(shown.last_restore.replayed, "write"),
                         .state = FileState::recovered});
  return {.files = {full, incremental, log}};
}

}  // namespace backup
