// The leader side: it appends, tracks the followers' progress, and replies once the watermark has
// passed a write.
#include <algorithm>

#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/messaging/log/replica.h"

namespace messaging {
void Replica::become_leader(Step& step) {
  leads_ = true;
  step.log("leads epoch " + std::to_string(epoch_) +
           (state_.unclean ? ", though it was not in sync" : ""));
  if (log_.last_epoch() < epoch_) save(step, {false, {{epoch_, log_.end()}}, {}});
  // Also after a restart within its own epoch: the watermark on disk is stale.
  begins_ = log_.end();
  followers_.clear();
  joining_.clear();
  for (const core::NodeId other : state_.replicas)
    if (other != id_) followers_[other] = {0, step.now, step.now, log_.end(), false};
  answered_ = served_ = 0;
  step.cancel_timer(ReplicaTimer::fetch);
  step.set_timer(ReplicaTimer::follow, settings_.replica_lag / 2);
  // Some followers learned of the new epoch before it did.
  for (const auto& [from, open] : std::exchange(fetches_, {})) on_message(step, from, open.fetch);
  advance_high_watermark(step);
}

Status Replica::validate(const Produce& m) const {
  for (const Message& message : m.messages)
    if (settings_.max_message_bytes > 0 &&
        core::full_size(message.value) > settings_.max_message_bytes)
      return Status::too_large;
  if (!m.transaction) return Status::ok;
  if (!indexed_) return Status::not_leader;  // The writer retries until the segment is repaired.
  const bool late = m.transaction->marker == Marker::none &&
                    transactions_.find_end_marker(*m.transaction) != nullptr;
  if (late && !settings_.flaws.accept_late_writes) return Status::fenced;
  return Status::ok;
}

void Replica::handle_produce(Step& step, core::NodeId client, const Produce& m) {
  const auto answer = [&](Status status, Offset offset) {
    if (m.acks != Acks::none)
      answers_.push_back(
          {client, ProduceReply{.number = m.number, .status = status, .offset = offset}});
  };
  if (!leads_) return answer(Status::not_leader, 0);
  if (m.messages.empty()) return answer(Status::ok, log_.end());
  Offset offset = log_.end();
  const auto producer = producers_.find(m.producer);
  const bool numbered =
      m.producer != 0 && producer != producers_.end() && !settings_.flaws.forget_sequences;
  const std::uint64_t last = m.sequence + m.messages.size() - 1;
  const bool marks = m.transaction && m.transaction->marker != Marker::none;
  if (const Status status = validate(m); status != Status::ok) {
    step.count(kRefused);
    return answer(status, offset);
  }
  if (const auto* ending = marks ? transactions_.find_end_marker(*m.transaction) : nullptr) {
    offset = ending->offset;  // A repeated marker must not end the writer's next transaction.
  } else if (numbered && last <= producer->second.sequence) {
    step.count(kRepeated);
    offset = producer->second.offset -
             std::min(producer->second.offset, producer->second.sequence - m.sequence);
  } else if (numbered && m.sequence != producer->second.sequence + 1) {
    step.count(kRefused);
    return answer(Status::out_of_order, 0);
  } else if (m.acks == Acks::all && state_.in_sync.size() < settings_.min_in_sync) {
    step.count(kRefused);
    return answer(Status::too_few_replicas, 0);
  } else {
    append(step, m);
  }
  const Offset end = offset + m.messages.size();
  if (m.acks == Acks::all && end > marks_.watermark && !settings_.flaws.acknowledge_early) {
    writes_.push_back({client, {m.number, Status::ok, offset}, end});
  } else {
    if (m.acks == Acks::all) {
      answered_ = std::max(answered_, end);
      ++changes_;
    }
    answer(Status::ok, offset);
  }
  advance_high_watermark(step);
  complete_delayed_requests(step);
}

void Replica::append(Step& step, const Produce& m) {
  SaveRecords batch;
  batch.new_segment = log_.segments().back().bytes() >= settings_.segment_bytes;
  for (std::size_t i = 0; i < m.messages.size(); ++i)
    batch.records.push_back({.offset = log_.end() + i,
                             .at = step.now,
                             .producer = m.producer,
                             .sequence = m.producer == 0 ? 0 : m.sequence + i,
                             .key = m.messages[i].key,
                             .value = m.messages[i].value,
                             .more = static_cast<std::uint32_t>(m.messages.size() - i - 1),
                             .transaction = m.transaction,
                             .trace = m.messages[i].trace});
  step.count(kAppended, static_cast<double>(batch.records.size()));
  save(step, std::move(batch));
}

// Includes followers whose in-sync status is still undecided.
std::set<core::NodeId> Replica::maximal_isr() const {
  std::set<core::NodeId> isr = joining_;
  isr.insert(state_.in_sync.begin(), state_.in_sync.end());
  isr.erase(id_);
  return isr;
}

void Replica::advance_high_watermark(Step& step) {
  if (!leads_) return;
  Offset reached = log_.end();
  for (const core::NodeId other : maximal_isr()) reached = std::min(reached, followers_[other].end);
  if (reached <= marks_.watermark) return;
  marks_.watermark = reached;
  ++changes_;
  for (const auto& write : writes_)
    if (write.end <= reached) {
      answers_.push_back({write.client, write.reply});
      answered_ = std::max(answered_, write.end);
    }
  std::erase_if(writes_, [&](const auto& write) { return write.end <= reached; });
  complete_delayed_requests(step);
}

void Replica::on_message(Step& step, core::NodeId from, const Fetch& m) {
  // The controller's update has not arrived yet.
  if (m.epoch > epoch_ || (m.epoch == epoch_ && !leads_)) {
    fetches_[from] = {m, step.now};
    return;
  }
  fetches_.erase(from);
  if (!leads_ || m.epoch < epoch_ || !followers_.contains(from)) return;
  const EpochStart common = log_.end_of_epoch(m.last_epoch);
  if (common.epoch != m.last_epoch || m.offset > common.first) {
    step.send(from, FetchReply{.number = m.number,
                               .epoch = epoch_,
                               .parted = common,
                               .start = log_.start(),
                               .watermark = marks_.watermark,
                               .epochs = {},
                               .records = {}});
    return;
  }
  update_follower(step, from, m.offset);
  if (answer_fetch(step, from, m, false)) return;
  fetches_[from] = {m, step.now};
  arm_delay_timer(step);
}

void Replica::update_follower(Step& step, core::NodeId from, Offset offset) {
  Progress& progress = followers_[from];
  if (offset >= log_.end()) progress.caught_up = step.now;
  else if (offset >= progress.end_then) progress.caught_up = progress.asked;
  progress.asked = step.now;
  progress.end_then = log_.end();
  if (progress.end != offset) ++changes_;
  progress.end = offset;
  progress.heard = true;
  if (!contains_node(state_.in_sync, from) && !joining_.contains(from)) update_isr(step);
  advance_high_watermark(step);
}

// False if there is nothing new and the request can wait.
bool Replica::answer_fetch(Step& step, core::NodeId to, const Fetch& m, bool anyway) {
  std::optional<Offset> damaged;
  const Offset from = std::max(m.offset, log_.start());
  FetchReply reply{.number = m.number,
                   .epoch = epoch_,
                   .parted = {},
                   .start = log_.start(),
                   .watermark = marks_.watermark,
                   .epochs = {},
                   .records = {}};
  reply.records = log_.read(from, log_.end(), settings_.fetch_bytes, damaged);
  if (damaged) mark_corrupt(step, *damaged);
  if (reply.records.empty() && marks_.watermark <= m.watermark && m.offset >= log_.start() &&
      !anyway)
    return false;
  if (!reply.records.empty())
    for (const auto& start : log_.epochs())
      if (start.epoch > m.last_epoch && start.first <= reply.records.back().offset)
        reply.epochs.push_back(start);
  step.send(to, reply);
  return true;
}

void Replica::handle_poll(Step& step, core::NodeId client, const Poll& m) {
  if (answer_poll(step, client, m, false)) return;
  polls_.push_back({client, m, step.now});
  arm_delay_timer(step);
}

Offset Replica::read_limit(const Poll& m) const {
  if (settings_.flaws.serve_uncommitted) return log_.end();
  if (m.read_committed && !settings_.flaws.serve_open_transactions) return last_stable_offset();
  return marks_.watermark;
}

bool Replica::answer_poll(Step& step, core::NodeId client, const Poll& m, bool anyway) {
  PollReply reply{.number = m.number,
                  .status = Status::ok,
                  .next = m.offset,
                  .start = log_.start(),
                  .watermark = marks_.watermark,
                  .records = {}};
  if (!leads_) reply.status = Status::not_leader;
  else if (m.since) reply.next = std::min(log_.offset_at(*m.since), read_limit(m));
  else if (m.offset < log_.start() || m.offset > log_.end()) reply.status = Status::out_of_range;
  if (reply.status == Status::ok && !m.since) {
    const Offset until = read_limit(m);
    std::optional<Offset> damaged;
    reply.records = log_.read(m.offset, until, settings_.fetch_bytes, damaged);
    if (damaged) mark_corrupt(step, *damaged);
    if (reply.records.size() > m.most) reply.records.resize(m.most);
    if (!reply.records.empty()) reply.next = reply.records.back().offset + 1;
    else if (!damaged)
      reply.next = std::max(m.offset, until);  // Those records were compacted away.
    if (reply.next == m.offset && !anyway) return false;
    if (!reply.records.empty() && reply.next > served_) {
      served_ = reply.next;
      ++changes_;
    }
    std::erase_if(reply.records, [&](const Record& r) {
      return r.transaction && (r.transaction->marker != Marker::none ||
                               (m.read_committed && transactions_.is_aborted(r)));
    });
  }
  answers_.push_back({client, std::move(reply)});
  return true;
}

// Answers all requests that now have data or have waited long enough.
void Replica::complete_delayed_requests(Step& step) {
  const auto over = [&](core::Time since) {
    return step.now < since || step.now - since >= settings_.fetch_wait;
  };
  std::erase_if(fetches_, [&](const auto& entry) {
    const auto& [fetch, since] = entry.second;
    return leads_ && fetch.epoch == epoch_ && answer_fetch(step, entry.first, fetch, over(since));
  });
  std::erase_if(polls_, [&](const auto& poll) {
    return answer_poll(step, poll.client, poll.poll, over(poll.since));
  });
  arm_delay_timer(step);
}

// Timed for the oldest request: newer ones must not delay its reply.
void Replica::arm_delay_timer(Step& step) {
  if (polls_.empty() && (fetches_.empty() || !leads_)) return;
  core::Time oldest = step.now;
  for (const auto& poll : polls_) oldest = std::min(oldest, poll.since);
  for (const auto& [follower, open] : fetches_)
    if (const auto& [fetch, since] = open; leads_ && fetch.epoch == epoch_)
      oldest = std::min(oldest, since);
  step.set_timer(ReplicaTimer::wait,
                 std::max<core::Duration>(oldest + settings_.fetch_wait - step.now,
                                          std::chrono::milliseconds(1)));
}

// KIP-497: the controller decides, so that a deposed leader cannot change anything. Until it
// replies, replicas that are being added or removed must also have every record.
void Replica::update_isr(Step& step) {
  if (!leads_) return;
  std::vector<core::NodeId> wanted{id_};
  for (const core::NodeId other : state_.replicas) {
    if (other == id_) continue;
    const Progress& progress = followers_[other];
    const bool fresh =
        step.now < progress.caught_up || step.now - progress.caught_up <= settings_.replica_lag;
    // A new leader's watermark may be stale: everything in its log when it took over may be
    // committed.
    const Offset enough =
        settings_.flaws.join_early ? marks_.watermark : std::max(marks_.watermark, begins_);
    if (contains_node(state_.in_sync, other) ? fresh
                                             : progress.heard && fresh && progress.end >= enough)
      wanted.push_back(other);
  }
  std::sort(wanted.begin(), wanted.end());
  std::vector<core::NodeId> now = state_.in_sync;
  std::sort(now.begin(), now.end());
  if (wanted == now && joining_.empty()) return;
  for (const core::NodeId node : wanted)
    if (!contains_node(now, node)) joining_.insert(node);
  change_ = ChangeIsr{.partition = 0, .version = state_.version, .in_sync = std::move(wanted)};
}

}  // namespace messaging
