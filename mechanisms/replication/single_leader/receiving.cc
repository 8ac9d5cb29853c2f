// The replica's side: it copies the primary's log, discards its own diverging entries, and rebuilds
// from a snapshot when that is not possible.
#include <algorithm>

#include "mechanisms/consensus/agreement.h"
#include "mechanisms/core/text.h"
#include "mechanisms/replication/single_leader/replica.h"

namespace single_leader {

// Whether to accept `from` as the primary of this epoch.
bool Replica::follow_primary(Step& step, core::NodeId from, Epoch epoch) {
  if (!observe_epoch(step, epoch, "its primary") || is_primary()) return false;
  if (primary_ != from) {
    primary_ = from;
    led_ = 0;  // Entries that the new primary lacks are about to be discarded.
    rebuild_ = false;
    beats_.clear();
    freshness_known_ = false;
    redirect_clients(step);
  }
  last_primary_contact_ = step.now;
  beginning_ = false;
  return true;
}

void Replica::on_message(Step& step, core::NodeId from, const Append& m) {
  if (!follow_primary(step, from, m.epoch)) {
    if (m.epoch < epoch_)
      step.send(from, AppendReply{.epoch = epoch_,
                                  .success = false,
                                  .match = 0,
                                  .history = {},
                                  .rebuild = false,
                                  .applied = applied_,
                                  .at = m.at});
    return;
  }
  // Where two logs have the same epoch at an index, they are equal up to it.
  const bool fits = m.prev.index <= log_.last() && log_.epoch(m.prev.index) == m.prev.epoch;
  bool rebuild = false;
  if (fits) {
    Index i = m.prev.index;
    std::size_t duplicates = 0;
    while (duplicates < m.entries.size() && i < log_.last() &&
           log_.epoch(i + 1) == m.entries[duplicates].epoch) {
      ++i;
      ++duplicates;
    }
    // If its data and snapshot already include entries that the primary never had, it cannot roll
    // back.
    rebuild = duplicates < m.entries.size() && i < log_.last() &&
              (i < snapshot_.index || i < log_.base());
    if (duplicates < m.entries.size() && !rebuild) {
      discard_divergent(step, i + 1);
      SaveEntries save{
          .first = i + 1,
          .entries = {m.entries.begin() + static_cast<std::ptrdiff_t>(duplicates), m.entries.end()},
          .acknowledged = acknowledged_};
      for (const auto& entry : save.entries) log_.append(entry);
      step.persist(std::move(save));
    }
  }
  rebuild_ = rebuild_ || rebuild;
  const bool success = fits && !rebuild;
  AppendReply reply{.epoch = epoch_,
                    .success = success,
                    .match = m.prev.index + m.entries.size(),
                    .history = {},
                    .rebuild = rebuild,
                    .applied = applied_,
                    .at = m.at};
  if (!success) {
    reply.match = log_.last();
    reply.history = log_.epoch_starts();
  }
  step.send(from, std::move(reply));
  primary_last_ = m.last;
  primary_bytes_ = m.bytes;
  if (success && (beats_.empty() || beats_.back().last < m.last)) beats_.push_back({m.at, m.last});
  else if (success && beats_.back().last == m.last)
    beats_.back().at = std::max(beats_.back().at, m.at);
  run_apply_workers(step);
  answer_parked(step);
  trim_log(step);
}

// The entries from `from` on are not in the current primary's log, so they were never guaranteed to
// survive.
void Replica::discard_divergent(Step& step, Index from) {
  if (from > log_.last()) return;
  std::uint64_t lost = 0;
  for (Index i = from; i <= log_.last() && i <= acknowledged_; ++i)
    lost += std::holds_alternative<Command>(log_.at(i).payload);
  const std::uint64_t entries = log_.last() - from + 1;
  step.log(
      "throws away " + std::to_string(entries) + " entries, " +
      format_position({log_.epoch(from), from}) + " to " + format_position(log_.end()) +
      ": the primary of epoch " + std::to_string(epoch_) + " does not have them" +
      (lost == 0 ? "" : ". " + std::to_string(lost) + " writes that it had acknowledged are lost"));
  step.count(kTruncated, static_cast<double>(entries));
  if (lost > 0) step.count(kLost, static_cast<double>(lost));
  acknowledged_ = std::min(acknowledged_, from - 1);
  // The rollback comes after all that it undoes, and before all writes of later epochs.
  const Position end_of_lost_epoch{.epoch = log_.epoch(applied_), .index = ~Index{0}};
  log_.truncate(from);
  reset_apply_queue(step);
  if (applied_ >= from) {
    const Store before = std::move(store_);
    roll_back(from - 1);
    on_store_replaced(step, before, end_of_lost_epoch);
  }
  next_ = applied_ + 1;
}

// Rebuilds the data as of an earlier entry, from the snapshot and the log after it.
void Replica::roll_back(Index to) {
  CHECK(to >= snapshot_.index);
  store_ = snapshot_.store.empty() ? Store(initial_data_) : core::decode<Store>(snapshot_.store);
  for (applied_ = snapshot_.index; applied_ < to; ++applied_)
    store_.apply(applied_ + 1, log_.at(applied_ + 1));
  next_ = applied_ + 1;
}

void Replica::on_message(Step& step, core::NodeId from, const Snapshot& m) {
  if (!follow_primary(step, from, m.epoch)) {
    if (m.epoch < epoch_)
      step.send(
          from,
          SnapshotReply{
              .epoch = epoch_, .index = m.index, .wanted = 0, .installed = false, .at = m.at});
    return;
  }
  auto& incoming = std::get<FollowerState>(role_).incoming;
  bool installed = false;
  if (!incoming || incoming->index != m.index || incoming->epoch != m.epoch) {
    incoming = m;
    incoming->data.clear();
  }
  if (m.offset == incoming->data.size()) {
    incoming->data.insert(incoming->data.end(), m.data.begin(), m.data.end());
    if (m.done) {
      const Snapshot whole = std::move(*incoming);
      incoming.reset();
      try {
        install_snapshot(step, whole);
        installed = true;
      } catch (const core::Malformed& error) {
        // The step goes on: it may have adopted a new epoch.
        step.refuse(std::string("drops an unreadable snapshot: ") + error.what());
      }
    }
  }
  // A duplicate of a snapshot that is already installed.
  installed = installed || covers_snapshot(m);
  const std::uint64_t wanted = incoming ? incoming->data.size() : 0;
  step.send(
      from,
      SnapshotReply{
          .epoch = epoch_, .index = m.index, .wanted = wanted, .installed = installed, .at = m.at});
  if (installed) incoming.reset();
}

// Whether it already has everything in the snapshot. A delayed old snapshot must not roll it back.
bool Replica::covers_snapshot(const Snapshot& whole) const {
  return !rebuild_ && applied_ >= whole.index &&
         log_.last_common_index(whole.history, whole.index) == whole.index;
}

void Replica::install_snapshot(Step& step, const Snapshot& whole) {
  if (covers_snapshot(whole)) return;
  const Index common = log_.last_common_index(whole.history, whole.index);
  Store fresh = core::decode<Store>(whole.data);
  // Entries after the last common one are discarded. Only those still in the log can be counted.
  if (common < log_.last()) {
    std::uint64_t lost = 0;
    for (Index i = std::max(common, log_.base()) + 1; i <= std::min(log_.last(), acknowledged_);
         ++i)
      lost += std::holds_alternative<Command>(log_.at(i).payload);
    step.log("gives up its log after " + format_position({log_.epoch(common), common}) +
             " for a snapshot" +
             (lost == 0
                  ? ""
                  : ". " + std::to_string(lost) + " writes that it had acknowledged are lost"));
    step.count(kTruncated, static_cast<double>(log_.last() - common));
    if (lost > 0) step.count(kLost, static_cast<double>(lost));
  }
  acknowledged_ = 0;
  reset_apply_queue(step);
  log_.reset_to_base(whole.index, whole.log_bytes, whole.history);
  applied_ = whole.index;
  const Store before = std::exchange(store_, std::move(fresh));
  on_store_replaced(step, before, applied_position());
  next_ = applied_ + 1;
  by_hand_ = whole.by_hand;
  rebuild_ = false;
  snapshot_ = {whole.index, whole.index, whole.log_bytes, whole.history, whole.data,
               by_hand_,    true};
  step.persist(snapshot_);
  snapshot_.replaces = false;
  step.count(kSnapshotsInstalled);
  step.log("rebuilt from a snapshot at " + format_position(log_.end()));
  answer_parked(step);
}

// MySQL's Seconds_Behind_Master is the age of the entry being applied, and reads 0 while nothing
// arrives. This measures how long the primary has been ahead of this replica, so it also grows
// while the replica is cut off.
void Replica::measure_lag(Step& step) {
  step.gauge(kLogEntries, static_cast<double>(log_.last() - log_.base()));
  step.gauge(kAppliedIndex, static_cast<double>(applied_));
  step.gauge(kReceivedIndex, static_cast<double>(log_.last()));
  if (is_primary()) {
    step.gauge(kLagEntries, 0);
    step.gauge(kLagBytes, 0);
    if (freshness_known_) step.gauge(kLagMs, 0);  // It was a replica before.
    return;
  }
  step.gauge(kQueue, static_cast<double>(log_.last() - applied_));
  step.gauge(kWorkersBusy, static_cast<double>(at_work_.size()));
  const std::uint64_t here = applied_ >= log_.base() ? log_.bytes(applied_) : 0;
  step.gauge(kLagEntries,
             static_cast<double>(primary_last_ > applied_ ? primary_last_ - applied_ : 0));
  step.gauge(kLagBytes, static_cast<double>(primary_bytes_ > here ? primary_bytes_ - here : 0));
  std::size_t reached = 0;
  while (reached < beats_.size() && beats_[reached].last <= applied_) ++reached;
  if (reached > 0) {
    fresh_at_ = beats_[reached - 1].at;
    freshness_known_ = true;
    beats_.erase(beats_.begin(), beats_.begin() + static_cast<std::ptrdiff_t>(reached));
  }
  if (freshness_known_) step.gauge(kLagMs, std::max(0.0, core::to_ms(step.now - fresh_at_)));
}

constexpr std::uint64_t kKeepBytes = 8u << 20;

// The log retains between `keep_entries` and twice that many entries, or fewer if they are large.
// Beside a large store it retains more, since each trim takes a snapshot.
void Replica::trim_log(Step& step) {
  const std::uint64_t keep_bytes = std::max<std::uint64_t>(kKeepBytes, snapshot_.store.size());
  const bool is_long = log_.last() - log_.base() >= 2 * std::uint64_t{settings_.keep_entries};
  if (!is_long && log_.bytes() - log_.bytes(log_.base()) < 2 * keep_bytes) return;
  Index base = std::min(applied_, is_long ? log_.last() - settings_.keep_entries : log_.base());
  while (base < applied_ && log_.bytes() - log_.bytes(base) > keep_bytes) ++base;
  if (base <= log_.base()) return;
  const std::uint64_t trimmed_bytes = log_.bytes(base) - log_.bytes(log_.base());
  if (base < log_.base() + settings_.keep_entries && trimmed_bytes < keep_bytes) return;
  if (!consensus::is_snapshot_affordable(trimmed_bytes, snapshot_.store.size())) return;
  take_snapshot(base);
  step.persist_in_background(snapshot_);
}

void Replica::take_snapshot(Index base) {
  std::vector<EpochStart> history = log_.epoch_starts();
  std::erase_if(history, [&](const auto& start) { return start.first > base; });
  snapshot_ = {applied_, base, log_.bytes(base), std::move(history), core::encode(store_),
               by_hand_, false};
  log_.discard_through(base);
}

}  // namespace single_leader
