#include "mechanisms/storage/backup/server.h"

#include "mechanisms/core/text.h"

namespace backup {
namespace {

constexpr core::Duration kTick = std::chrono::seconds(1);
// The log is cut only at snapshots, so a long interval must not let it grow without bound.
constexpr std::uint64_t kMaxEntriesPerSnapshot = 10'000;

}  // namespace

core::Contract Settings::contract(const core::GroupContext& group) const {
  if (group.connections.size() > 1)
    return {.error = "it backs up one store. Connect it to that store, and to nothing else"};
  return {.error = feed::store_error(group.connections)};
}

Server::Server(const core::Roster& roster, const Settings& settings, Archive archive)
    : self_(roster.self),
      settings_(settings),
      upstreams_(roster, {}),
      reader_(roster.servers(), std::exchange(archive.feed, {})),
      archive_(std::move(archive)),
      unrestored_(archive_.plan.rows) {}

void Server::start(Step& step) {
  upstreams_.start(step);
  if (archive_.snapshots.empty()) {
    archive_.initial = upstreams_.connections().at(0).offer.initial_data;
    step.persist(archive_);
    take_snapshot(step);
  }
  reader_.read_until(step, std::nullopt);
  step.set_timer(TimerKind::snapshot, settings_.snapshot_every);
  step.set_timer(TimerKind::tick, core::Duration{});
}

// The changes first: after a torn write, they are read again.
void Server::on_message(Step& step, core::NodeId from, const storage::ChangeBatch& m) {
  auto news = reader_.on_batch(step, from, m);
  if (!news) return;
  ArchiveChanges write;
  for (storage::FeedEntry& entry : news->entries) {
    step.report_stored(entry.change.key, entry.change.value.value_or(""));
    // A store whose clock is ahead must not move all later marks into the future.
    write.entries.push_back({.at = std::min(entry.at, archive_.timestamp(step.now)),
                             .key = std::move(entry.change.key),
                             .value = std::move(entry.change.value)});
  }
  if (!write.entries.empty()) archive_.save(step, write);
  restore_late_changes(step, write.entries);
  reader_.save(step, news->progress);
  report_metrics(step);
}

void Server::on_settings(Step& step, const Settings& settings) {
  if (settings.snapshot_every != settings_.snapshot_every)
    step.set_timer(TimerKind::snapshot, settings.snapshot_every);
  settings_ = settings;
}

void Server::on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                                   std::string_view value) {
  upstreams_.set(step, connection, setting, value);
  drain_results(step);
}

void Server::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::snapshot) {
    if (archive_.entries_since_snapshot() > 0) take_snapshot(step);
    return step.set_timer(TimerKind::snapshot, settings_.snapshot_every);
  }
  if (archive_.entries_since_snapshot() >= kMaxEntriesPerSnapshot) take_snapshot(step);
  continue_restore(step);
  drain_results(step);
  report_metrics(step);
  step.set_timer(TimerKind::tick, kTick);
}

void Server::on_timer(Step& step, core::Timer<serving::UpstreamTimer> timer) {
  upstreams_.on_timer(step, timer);
  drain_results(step);
}

void Server::drain_results(Step& step) {
  while (const auto result = upstreams_.take_result()) on_row_restored(step, *result);
}

std::string Server::on_admin_command(Step& step, std::string_view line) {
  std::vector<std::string> words = core::split_words(line);
  const std::size_t count = words.size();
  words.resize(3);
  if (words[0] == "restore" && (count == 2 || count == 3))
    return begin_restore(step, words[1], words[2]);
  if (words[0] == "corrupt" && count <= 2) return corrupt_snapshot(step, words[1]);
  if (words[0] == "mark" && count == 2) {
    archive_.save(step, RestorePoint{.name = words[1], .at = archive_.timestamp(step.now)});
    step.log("marks this moment as " + words[1]);
  } else if (words[0] == "snapshot" && count == 1) {
    take_snapshot(step);
  } else {
    return "expected one of: snapshot, mark NAME, restore MOMENT [PREFIX], corrupt [NUMBER]";
  }
  return "";
}

void Server::report_metrics(Step& step) {
  constexpr std::uint64_t kSnapshotsShown = 6;
  step.gauge(kKeys, static_cast<double>(archive_.current.size()));
  shown_.log_entries = archive_.log.size();
  shown_.snapshots.clear();
  for (const auto& [number, snapshot] : archive_.snapshots)
    if (!archive_.snapshots.contains(number + kSnapshotsShown))
      shown_.snapshots.push_back(
          {.number = number, .is_full = snapshot.is_full, .keys = snapshot.rows.size()});
}

}  // namespace backup
