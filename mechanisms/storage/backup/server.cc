#include "mechanisms/storage/backup/server.h"

#include "mechanisms/core/text.h"
#include "mechanisms/serving/routing.h"
#include "mechanisms/serving/shadow_writes.h"

namespace backup {
namespace {

constexpr core::Duration kRecheckEvery = std::chrono::seconds(1);
// The log is cut only at snapshots, so a long interval must not let it grow without bound.
constexpr std::uint64_t kMaxEntriesPerSnapshot = 10'000;

}  // namespace

core::Contract Settings::contract(const core::GroupContext& group) const {
  core::Contract result = serving::RoutingSettings().forwarding_contract(group);
  serving::offer_interchangeable_nodes(result.offer, group);
  if (group.connections.size() != 1 || !group.connections[0].offer.is_store())
    result.error = "it backs up one store. Connect it to that store, and to nothing else";
  return result;
}

Server::Server(const core::Roster& roster, const Settings& settings, Archive archive)
    : settings_(settings),
      queue_(settings.requests),
      upstreams_(roster, {}),
      archive_(std::move(archive)),
      archiver_(roster.self, archive_),
      unrestored_(archive_.plan.rows) {}

void Server::start(Step& step) {
  queue_.start(step);
  upstreams_.start(step);
  if (archive_.snapshots.empty()) take_snapshot(step);
  step.set_timer(TimerKind::snapshot, settings_.snapshot_every);
  step.set_timer(TimerKind::recheck, core::Duration{});
}

void Server::on_settings(Step& step, const Settings& settings) {
  if (settings.snapshot_every != settings_.snapshot_every)
    step.set_timer(TimerKind::snapshot, settings.snapshot_every);
  settings_ = settings;
  queue_.set(step, settings.requests);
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
  archiver_.recheck_unresolved(context(step));
  continue_restore(step);
  drain_results(step);
  step.set_timer(TimerKind::recheck, kRecheckEvery);
}

void Server::on_timer(Step& step, core::Timer<serving::QueueTimer> timer) {
  switch (timer.kind) {
    case serving::QueueTimer::served:
      forward_request(step, timer.key);
      return drain_results(step);
    case serving::QueueTimer::turn:
      return queue_.on_delay_elapsed(step, timer.key);
    case serving::QueueTimer::measure:
      queue_.report_metrics(step);
      return report_metrics(step);
  }
}

void Server::on_timer(Step& step, core::Timer<serving::UpstreamTimer> timer) {
  upstreams_.on_timer(step, timer);
  drain_results(step);
}

void Server::forward_request(Step& step, serving::Ticket ticket) {
  if (queue_.try_answer_probe(step, ticket)) return;
  if (try_skip_shadow_write(step, queue_, ticket, upstreams_.connections()[0])) return;
  const serving::RequestQueue::OpenRequest open = *queue_.find(ticket);
  queue_.release_worker(step, ticket);
  if (keys_written_by(open.request).empty())
    return upstreams_[0].call(step, ticket, open.request, open.until);
  if (archiver_.is_full())
    return queue_.answer(step, ticket, serving::make_reply(serving::Status::overloaded));
  archiver_.submit(context(step),
                   {.ticket = ticket, .request = open.request, .deadline = open.until});
}

void Server::drain_results(Step& step) {
  for (;;) {
    for (Archiver::Write& write : archiver_.take_finished()) {
      if (write.ticket == 0) on_row_restored(step, write);
      else queue_.answer(step, write.ticket, std::move(write.reply));
    }
    auto result = upstreams_.take_result();
    if (!result) return;
    if ((result->tag & Archiver::kTagBit) != 0) archiver_.on_result(context(step), *result);
    else queue_.answer(step, result->tag, std::move(result->reply));
  }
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
  shown_.work = queue_.worker_stats();
  shown_.log_entries = archive_.log.size();
  shown_.unresolved_keys = archive_.unresolved.size();
  shown_.snapshots.clear();
  for (const auto& [number, snapshot] : archive_.snapshots)
    if (!archive_.snapshots.contains(number + kSnapshotsShown))
      shown_.snapshots.push_back(
          {.number = number, .is_full = snapshot.is_full, .keys = snapshot.rows.size()});
}

}  // namespace backup
