// The primary's side: it ships its log to the replicas, and their acknowledgements determine which
// clients get a reply.
#include <algorithm>
#include <utility>

#include "mechanisms/core/text.h"
#include "mechanisms/replication/single_leader/replica.h"

namespace single_leader {
namespace {

// Whether the message being answered was sent after `then`. A slow reply never triggers a resend,
// because on a thin link duplicates only add delay. Instead, since messages are rarely reordered, a
// message that had no effect although a later one was answered is considered lost. (A clock that
// was set back proves nothing.)
bool sent_after(core::Time then, core::Time at, core::Time now) { return at > then || now < then; }

}  // namespace

Index Replica::propose(Step& step, Entry entry) {
  log_.append(std::move(entry));
  const Index index = log_.last();
  // Asynchronous writes are acknowledged in the step that logs them, so the same disk write records
  // that.
  if (required_acks() == 0) acknowledged_ = std::max(acknowledged_, index);
  SaveEntries save{.first = index, .entries = {}, .acknowledged = acknowledged_};
  save.entries.push_back(log_.at(index));
  step.persist(std::move(save));
  auto& leading = std::get<PrimaryState>(role_);
  for (auto& [to, progress] : leading.others) ship_log(step, to, progress);
  advance_commit(step);
  return index;
}

void Replica::heartbeat(Step& step) {
  step.set_timer(TimerKind::heartbeat, settings_.heartbeat);
  auto* leading = std::get_if<PrimaryState>(&role_);
  if (leading == nullptr) {
    if (beginning_ && epoch_ <= 1 && log_.last() == 0)
      for (const core::NodeId to : nodes_)
        if (to != id_) step.send(to, Fence{1});
    return measure_lag(step);
  }
  for (auto& [to, progress] : leading->others) send_append(step, to, progress, false);
  leading->settled = log_.last();
  check_lease(step);
  measure_lag(step);
}

// Pipelined: several messages with entries may be in flight.
void Replica::ship_log(Step& step, core::NodeId to, Progress& progress) {
  while (!progress.probing && !progress.copying && progress.next <= log_.last() &&
         progress.in_flight.size() < settings_.max_in_flight) {
    if (progress.next <= log_.base()) return begin_snapshot_transfer(step, to, progress);
    send_append(step, to, progress, true);
  }
}

void Replica::send_append(Step& step, core::NodeId to, Progress& progress, bool with_entries) {
  const Index prev = progress.next - 1;
  Append append{.epoch = epoch_,
                .prev = {log_.epoch(prev), prev},
                .last = log_.last(),
                .bytes = log_.bytes(),
                .at = step.now,
                .entries = {}};
  if (with_entries) {
    std::uint64_t bytes = 0;
    while (progress.next <= log_.last() && append.entries.size() < settings_.max_batch_entries &&
           (append.entries.empty() || bytes < settings_.max_batch_bytes)) {
      bytes += size_of(log_.at(progress.next));
      append.entries.push_back(log_.at(progress.next++));
    }
    progress.in_flight.push_back(progress.next - 1);
  }
  step.send(to, std::move(append));
}

PrimaryState* Replica::primary_state_for(Step& step, Epoch epoch) {
  if (!observe_epoch(step, epoch, "a replica")) return nullptr;
  return std::get_if<PrimaryState>(&role_);
}

void Replica::record_lease_ack(Progress& progress, core::Time sent) {
  progress.vouched = progress.vouches ? std::max(progress.vouched, sent) : sent;
  progress.vouches = true;
}

void Replica::on_message(Step& step, core::NodeId from, const AppendReply& m) {
  PrimaryState* leading = primary_state_for(step, m.epoch);
  if (leading == nullptr || leading->others.count(from) == 0) return;
  Progress& progress = leading->others.at(from);
  record_lease_ack(progress, m.at);
  progress.applied = m.applied;
  if (m.success) {
    // It acknowledges entries that this log lost in a torn write.
    if (m.match > log_.last()) return;
    progress.match = std::max(progress.match, m.match);
    progress.next = std::max(progress.next, progress.match + 1);
    std::erase_if(progress.in_flight, [&](Index end) { return end <= progress.match; });
    progress.probing = false;
  } else if (!progress.copying &&
             (progress.probing || m.rebuild || sent_after(progress.anew, m.at, step.now))) {
    // A rebuild request does not indicate loss: it answers the message sent at `anew`, never a
    // later one. Comparing where the logs' epochs begin finds the last common entry in one round
    // trip.
    const Index common = log_.last_common_index(m.history, m.match);
    progress.match = std::max(progress.match, common);
    progress.next = common + 1;
    progress.anew = step.now;
    progress.in_flight.clear();
    progress.probing = false;
    if (m.rebuild) return begin_snapshot_transfer(step, from, progress);
  }
  // It answers heartbeats but not the earlier chunk, so the chunk was lost or the replica crashed.
  if (progress.copying && sent_after(progress.chunk_sent, m.at, step.now))
    send_chunk(step, from, progress);
  ship_log(step, from, progress);
  check_lease(step);
  advance_commit(step);
  maybe_finish_handover(step);
}

// --- Snapshots, for a replica that needs discarded entries, or cannot roll back to where the logs
// diverge.

void Replica::begin_snapshot_transfer(Step& step, core::NodeId to, Progress& progress) {
  auto& leading = std::get<PrimaryState>(role_);
  // Entries that the replica already has may count as acknowledged, so the image must include them.
  if (applied_ < progress.match) return;
  const bool in_use = std::any_of(leading.others.begin(), leading.others.end(),
                                  [](const auto& o) { return o.second.copying; });
  if (!in_use || leading.image.index < std::max(log_.base(), progress.match)) {
    leading.image = {applied_, log_.bytes(applied_), core::encode(store_)};
    // Transfers of the old image start over.
    for (auto& [id, other] : leading.others) other.offset = 0;
  }
  progress.copying = true;
  progress.offset = 0;
  progress.in_flight.clear();
  step.count(kSnapshotsSent);
  step.log("sends " + names_.display_name(to) + " a snapshot of " +
           std::to_string(leading.image.data.size()) + " bytes: it cannot catch up from the log");
  send_chunk(step, to, progress);
}

void Replica::send_chunk(Step& step, core::NodeId to, Progress& progress) {
  progress.chunk_sent = step.now;
  const OutgoingSnapshot& image = std::get<PrimaryState>(role_).image;
  CHECK(progress.offset <= image.data.size());
  const auto begin = image.data.begin() + static_cast<std::ptrdiff_t>(progress.offset);
  const auto size =
      std::min<std::uint64_t>(settings_.snapshot_chunk, image.data.size() - progress.offset);
  std::vector<EpochStart> history = log_.epoch_starts();
  std::erase_if(history, [&](const auto& start) { return start.first > image.index; });
  step.send(to, Snapshot{.epoch = epoch_,
                         .index = image.index,
                         .log_bytes = image.log_bytes,
                         .history = std::move(history),
                         .offset = progress.offset,
                         .done = progress.offset + size == image.data.size(),
                         .by_hand = by_hand_,
                         .at = step.now,
                         .data = core::Bytes(begin, begin + static_cast<std::ptrdiff_t>(size))});
}

void Replica::on_message(Step& step, core::NodeId from, const SnapshotReply& m) {
  PrimaryState* leading = primary_state_for(step, m.epoch);
  if (leading == nullptr || leading->others.count(from) == 0) return;
  Progress& progress = leading->others.at(from);
  record_lease_ack(progress, m.at);
  if (!progress.copying) return;
  if (m.index != leading->image.index) {
    // The image has been rebuilt since.
    progress.offset = 0;
    return send_chunk(step, from, progress);
  }
  if (!m.installed) {
    if (m.wanted <= progress.offset && m.wanted != 0) return;  // A duplicate.
    progress.offset = std::min<std::uint64_t>(m.wanted, leading->image.data.size());
    return send_chunk(step, from, progress);
  }
  progress.copying = false;
  progress.match = std::max(progress.match, m.index);
  progress.next = progress.match + 1;
  progress.probing = false;
  ship_log(step, from, progress);
  advance_commit(step);
  maybe_finish_handover(step);
}

// --- Acknowledgements.

// How many replicas must have a write before it is acknowledged.
std::size_t Replica::required_acks() const {
  if (const auto* leading = std::get_if<PrimaryState>(&role_);
      leading != nullptr && leading->fallen_back)
    return 0;
  switch (settings_.mode) {
    case ReplicationMode::async:
      return 0;
    case ReplicationMode::semi_sync:
      return settings_.acks;
    case ReplicationMode::sync:
      return nodes_.size() - 1;
  }
  return 0;
}

// The last entry that this many replicas have.
Index Replica::acknowledged_by(std::size_t replicas) const {
  if (replicas == 0) return log_.last();
  std::vector<Index> matches;
  for (const auto& [id, other] : std::get<PrimaryState>(role_).others)
    matches.push_back(other.match);
  if (matches.size() < replicas) return 0;
  std::sort(matches.rbegin(), matches.rend());
  return matches[replicas - 1];
}

void Replica::advance_commit(Step& step) {
  auto* leading = std::get_if<PrimaryState>(&role_);
  if (leading == nullptr) return;
  maybe_resume_sync(step);
  std::size_t replicas = required_acks();
  if (settings_.flaws.acknowledge_before_replicas) replicas = 0;
  if (const Index reached = acknowledged_by(replicas); reached >= leading->begins)
    commit_to(step, reached);
  check_ack_timeout(step);
}

void Replica::commit_to(Step& step, Index reached) {
  if (reached <= commit_) return;
  commit_ = reached;
  run_apply_workers(step);
  answer_parked(step);
  propose_maintenance(step);
  trim_log(step);
}

// With on_timeout = async: arms the timeout for the oldest waiting write.
void Replica::check_ack_timeout(Step& step) {
  const auto& leading = std::get<PrimaryState>(role_);
  step.gauge(kWaitingAcks, static_cast<double>(leading.waiting.size()));
  if (settings_.on_timeout != AckTimeoutPolicy::async || settings_.mode == ReplicationMode::async)
    return;
  if (leading.waiting.empty()) return step.cancel_timer(TimerKind::ack);
  const core::Time due = leading.waiting.begin()->second.began + settings_.ack_timeout;
  // Enforce a minimum: with a fast clock, the timer could otherwise keep firing at the same
  // instant, just before `due`.
  step.set_timer(TimerKind::ack,
                 std::max<core::Duration>(std::chrono::milliseconds(1), due - step.now));
}

void Replica::fall_back_to_async(Step& step) {
  auto* leading = std::get_if<PrimaryState>(&role_);
  if (leading == nullptr || leading->waiting.empty() ||
      settings_.on_timeout != AckTimeoutPolicy::async || required_acks() == 0)
    return;
  if (step.now < leading->waiting.begin()->second.began + settings_.ack_timeout)
    return check_ack_timeout(step);
  step.log("falls back to asynchronous: " + std::to_string(required_acks()) +
           (required_acks() == 1 ? " replica has" : " replicas have") +
           " not acknowledged within " + core::text(settings_.ack_timeout) +
           ". Writes acknowledged from now on are on its own disk only");
  leading->fallen_back = true;
  leading->settled = log_.last();
  step.count(kFallbacks);
  step.gauge(kSynchronous, 0);
  commit_to(step, log_.last());
}

// Leaves asynchronous mode once enough replicas have the log as of the last heartbeat.
void Replica::maybe_resume_sync(Step& step) {
  auto& leading = std::get<PrimaryState>(role_);
  if (!std::exchange(leading.fallen_back, false)) return;
  const std::size_t replicas = required_acks();
  leading.fallen_back = settings_.on_timeout == AckTimeoutPolicy::async && replicas > 0 &&
                        acknowledged_by(replicas) < leading.settled;
  if (leading.fallen_back) return;
  step.log("waits for replicas again: they have caught up");
  step.gauge(kSynchronous, replicas > 0);
}

}  // namespace single_leader
