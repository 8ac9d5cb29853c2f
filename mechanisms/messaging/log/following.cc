// A replica's life cycle, and the follower side: it copies the leader's log and truncates what the
// leader does not have.
#include <algorithm>

#include "mechanisms/messaging/log/replica.h"

namespace messaging {

Replica::Replica(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self),
      names_(roster.names),
      settings_(settings),
      log_(std::move(durable.log)),
      marks_(durable.marks) {
  marks_.watermark = std::min(marks_.watermark, log_.end());
  rebuild_producer_state();
}

void Replica::start(Step& step) {
  last_fetch_number_ = step.rng->next() >> 16;  // Ignore replies to requests from before a crash.
  step.set_timer(ReplicaTimer::clean, settings_.clean_every);
}

void Replica::on_timer(Step& step, core::Timer<ReplicaTimer> timer) {
  switch (timer.kind) {
    case ReplicaTimer::fetch:
      return fetch(step);
    case ReplicaTimer::wait:
      return complete_delayed_requests(step);
    case ReplicaTimer::follow:
      if (!leads_) return;
      step.set_timer(ReplicaTimer::follow, settings_.replica_lag / 2);
      return update_isr(step);
    case ReplicaTimer::clean:
      step.set_timer(ReplicaTimer::clean, settings_.clean_every);
      return clean_log(step);
  }
}

void Replica::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  step.set_timer(ReplicaTimer::clean, settings_.clean_every);
  if (leads_) step.set_timer(ReplicaTimer::follow, settings_.replica_lag / 2);
}

void Replica::apply_partition_state(Step& step, const PartitionState& state) {
  if (state.epoch < marks_.epoch || (epoch_ != 0 && state.version <= state_.version)) return;
  const bool begins = state.epoch != epoch_;
  state_ = state;
  joining_.clear();
  ++changes_;
  if (begins) {
    epoch_ = state.epoch;
    if (marks_.epoch != epoch_) save_watermark(step);
    if (state.leader == id_) become_leader(step);
    else become_follower(step);
  } else {
    advance_high_watermark(step);
  }
  report_metrics(step);
}

void Replica::become_follower(Step& step) {
  leads_ = false;
  followers_.clear();
  fail_delayed_requests();
  step.cancel_timer(ReplicaTimer::follow);
  if (settings_.flaws.truncate_to_watermark) truncate_to(step, marks_.watermark);
  fetch(step);
}

// Waiting clients can retry with the new leader immediately. What they sent may still be committed.
void Replica::fail_delayed_requests() {
  for (auto& write : std::exchange(writes_, {})) {
    write.reply.status = Status::not_leader;
    answers_.push_back({write.client, write.reply});
  }
  for (const auto& open : std::exchange(polls_, {}))
    answers_.push_back({open.client, PollReply{.number = open.poll.number,
                                               .status = Status::not_leader,
                                               .next = open.poll.offset,
                                               .start = 0,
                                               .watermark = 0,
                                               .records = {}}});
}

void Replica::fetch(Step& step) {
  if (leads_ || state_.leader == core::kNobody) return;
  step.send(state_.leader, Fetch{.number = ++last_fetch_number_,
                                 .epoch = epoch_,
                                 .offset = log_.end(),
                                 .last_epoch = log_.last_epoch(),
                                 .watermark = marks_.watermark});
  step.set_timer(ReplicaTimer::fetch, 2 * settings_.fetch_wait);
}

void Replica::on_message(Step& step, core::NodeId from, const FetchReply& m) {
  if (leads_ || from != state_.leader || m.epoch != epoch_ || m.number != last_fetch_number_)
    return;
  if (m.parted) {
    const auto before = std::pair(log_.end(), log_.last_epoch());
    truncate_to(step, std::min(m.parted->first, log_.end_of_epoch(m.parted->epoch).first));
    if (before == std::pair(log_.end(), log_.last_epoch())) return;  // No progress: retry later.
  } else {
    append_fetched(step, m);
  }
  fetch(step);
}

void Replica::truncate_to(Step& step, Offset end) {
  if (end < log_.end()) {
    step.count(kTruncated, static_cast<double>(log_.end() - end));
    const Offset lost = marks_.watermark > end ? marks_.watermark - end : 0;
    if (lost > 0) step.count(kLost, static_cast<double>(lost));
    step.log("throws away " + std::to_string(log_.end() - end) + " records from offset " +
             std::to_string(end) +
             (lost == 0 ? "" : "; " + std::to_string(lost) + " of them were committed"));
  }
  log_.truncate(end);
  // A damaged segment is cut at the damage, which may be earlier.
  marks_.watermark = std::min(marks_.watermark, log_.end());
  step.persist(DeleteLogSuffix{end});
  rebuild_producer_state();
  ++changes_;
  report_metrics(step);
}

void Replica::append_fetched(Step& step, const FetchReply& m) {
  Offset next = std::max(log_.end(), m.start);
  for (const Record& record : m.records) {
    if (record.offset < next) return step.refuse("records that do not follow its own");
    next = record.offset + 1;
  }
  Epoch last = log_.last_epoch();
  for (const EpochStart& start : m.epochs) {
    if (start.epoch <= last || start.first >= next)
      return step.refuse("epochs that do not follow its own");
    last = start.epoch;
  }
  if (m.start > log_.start() && m.start >= log_.end()) {
    log_.restart(m.start);
    step.persist(DeleteLogPrefix{.start = m.start, .anew = true});
    rebuild_producer_state();
  } else if (m.start > log_.start()) {
    log_.drop_before(m.start);
    step.persist(DeleteLogPrefix{.start = m.start, .anew = false});
  }
  if (!m.records.empty())
    save(step, {log_.segments().back().bytes() >= settings_.segment_bytes, m.epochs, m.records});
  const Offset reached = std::min(m.watermark, log_.end());
  if (reached > marks_.watermark) {
    marks_.watermark = reached;
    ++changes_;
  }
  report_metrics(step);
}

void Replica::save(Step& step, SaveRecords records) {
  if (records.new_segment) log_.roll();
  for (const auto& epoch : records.epochs) log_.begin(epoch);
  for (const auto& record : records.records) {
    log_.append(record);
    transactions_.add(record);
    if (record.producer != 0) producers_[record.producer] = {record.sequence, record.offset};
  }
  step.persist(records);
  ++changes_;
}

void Replica::save_watermark(Step& step) {
  marks_.epoch = std::max(marks_.epoch, epoch_);
  step.persist(marks_);
}

void Replica::report_metrics(Step& step) {
  step.gauge(kEnd, static_cast<double>(log_.end()));
  step.gauge(kWatermark, static_cast<double>(marks_.watermark));
  if (leads_) step.gauge(kInSync, static_cast<double>(state_.in_sync.size()));
}

core::CopyRole Replica::copy_role() const {
  if (leads_) return core::CopyRole::leader;
  if (state_.leader == core::kNobody) return core::CopyRole::leaderless;
  const bool is_in_sync = std::ranges::count(state_.in_sync, id_) > 0;
  return is_in_sync ? core::CopyRole::follower : core::CopyRole::lagging;
}

ReplicaInsides Replica::insides() const {
  ReplicaInsides shown{epoch_,
                       state_.leader,
                       state_.in_sync,
                       log_.start(),
                       marks_.watermark,
                       log_.end(),
                       {},
                       0,
                       log_.bytes(),
                       damaged_,
                       {},
                       0};
  shown.segments = static_cast<std::uint32_t>(log_.segments().size());
  shown.waiting = static_cast<std::uint32_t>(writes_.size());
  for (Offset i = log_.end() - std::min<Offset>(8, log_.end() - log_.start()); i < log_.end(); ++i)
    shown.newest.push_back(log_.epoch_of(i));
  for (const auto& [node, progress] : followers_) shown.followers[node] = progress.end;
  return shown;
}

}  // namespace messaging
