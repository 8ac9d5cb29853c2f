#include "mechanisms/messaging/clients/group_member.h"

#include <algorithm>

#include "mechanisms/core/text.h"

namespace messaging {
using namespace std::chrono_literals;

// Out of range in any log, so the broker says where its log ends.
constexpr Offset kLatestOffset = ~Offset{0};

void GroupMember::start(Step& step) {
  // Ignore replies to requests from before a crash.
  last_number_ = beat_ = step.numbers->take() << 32;
  idle_since_ = answered_at_ = step.now;
  leaders_.request_metadata(step);
  step.set_timer(MemberTimer::heartbeat, kAskAgain);
}

void GroupMember::on_timer(Step& step, core::Timer<MemberTimer> timer) {
  if (timer.kind == MemberTimer::heartbeat) return heartbeat(step);
  const auto partition = static_cast<Partition>(timer.key);
  if (!readings_.contains(partition)) return;
  leaders_.request_metadata(step);
  if (readings_[partition].state == State::committing) commit(step, partition);
  else poll(step, partition);
}

// --- The group.

void GroupMember::heartbeat(Step& step) {
  if (is_session_expired(step.now)) drop_all_partitions(step);
  const core::NodeId coordinator = coordinator_ = leaders_.leader_of(kOffsets);
  step.set_timer(MemberTimer::heartbeat,
                 coordinator == core::kNobody ? kAskAgain : options_.heartbeat);
  // No reply for a while: another broker may be the coordinator now.
  if (coordinator == core::kNobody || step.now - answered_at_ > 2 * options_.heartbeat)
    leaders_.request_metadata(step);
  if (readings_.empty() && options_.active) {
    step.count(kPaused, core::to_ms(std::max(step.now - idle_since_, core::Duration{})));
    idle_since_ = step.now;
  }
  if (coordinator == core::kNobody || (!options_.active && !member_)) return;
  // A new heartbeat would invalidate the reply to this one.
  if (beat_open_ && step.now - beat_at_ < options_.timeout && beat_at_ <= step.now) return;
  const bool leaves = !options_.active && readings_.empty();
  step.send(coordinator, GroupHeartbeat{.number = ++beat_,
                                        .group = options_.group,
                                        .owned = partitions(),
                                        .leaves = leaves,
                                        .topics = options_.topics});
  beat_at_ = step.now;
  beat_open_ = member_ = !leaves;
}

void GroupMember::on_message(Step& step, core::NodeId, const GroupReply& m) {
  if (m.number != beat_ || !beat_open_) return;
  beat_open_ = false;
  if (m.status != Status::ok) return leaders_.request_metadata(step);
  answered_at_ = beat_at_;
  session_ = m.session;
  generation_ = m.generation;
  const auto may_have = [&](Partition partition) {
    return std::any_of(m.assigned.begin(), m.assigned.end(),
                       [&](const auto& item) { return item.partition == partition; });
  };
  for (const Partition partition : partitions())
    if (!may_have(partition) || !options_.active) revoke_partition(step, partition);
  if (options_.active)
    for (const AssignedPartition& item : m.assigned)
      if (!readings_.contains(item.partition)) assign_partition(step, item);
  step.gauge(kAssigned, static_cast<double>(readings_.size()));
}

// One heartbeat early, so that it stops before the coordinator reassigns its partitions.
bool GroupMember::is_session_expired(core::Time now) const {
  const core::Duration silent = now - answered_at_ + options_.heartbeat;
  return session_ > core::Duration{} && (now < answered_at_ || silent > session_) &&
         !options_.flaws.outlive_session;
}

// Other members may own its partitions by now. It cannot undo what it is already processing.
void GroupMember::drop_all_partitions(Step& step) {
  if (readings_.empty()) return;
  step.log("the coordinator has not answered for " + core::text(session_) +
           ": gives up its partitions");
  for (const Partition partition : partitions()) drop_partition(step, partition);
}

void GroupMember::assign_partition(Step& step, const AssignedPartition& partition) {
  PartitionReader& reading = readings_[partition.partition];
  seek_to_committed(reading, partition.committed);
  reading.committed_at = step.now;
  on_assigned(step, partition.partition);
}

void GroupMember::seek_to_committed(PartitionReader& reading,
                                    const std::optional<Position>& committed) const {
  reading.next = reading.committed = committed.value_or(Position{});
  if (!committed && options_.reset == OffsetReset::latest) reading.next.offset = kLatestOffset;
  if (options_.flaws.ignore_committed) reading.next.offset = 0;
}

void GroupMember::revoke_partition(Step& step, Partition partition) {
  PartitionReader& reading = readings_[partition];
  reading.leaving = true;
  // Otherwise after its current work.
  if (reading.state == State::polling) commit_or_poll(step, partition);
}

void GroupMember::drop_partition(Step& step, Partition partition) {
  step.cancel_timer(MemberTimer::attempt, partition);
  on_dropped(step, partition);
  readings_.erase(partition);
  if (readings_.empty()) {
    idle_since_ = step.now;
    if (options_.active) step.count(kStops);
  }
  step.gauge(kAssigned, static_cast<double>(readings_.size()));
  step.set_timer(MemberTimer::heartbeat, 0ms);  // Another member is waiting for it.
}

// --- Messages.

void GroupMember::poll(Step& step, Partition partition) {
  PartitionReader& reading = readings_[partition];
  reading.state = State::polling;
  const core::NodeId leader = leaders_.leader_of(partition);
  step.set_timer(MemberTimer::attempt, partition,
                 leader == core::kNobody ? kAskAgain : options_.timeout);
  reading.number = ++last_number_;
  reading.asked = leader;
  if (leader != core::kNobody)
    step.send(leader, Poll{.number = reading.number,
                           .partition = partition,
                           .offset = reading.next.offset,
                           .most = options_.batch,
                           .read_committed = options_.read_committed,
                           .since = reading.rewind_to});
}

Partition GroupMember::partition_of(std::uint64_t number) const {
  for (const auto& [partition, reading] : readings_)
    if (reading.number == number) return partition;
  return 0;
}

void GroupMember::on_message(Step& step, core::NodeId, const PollReply& m) {
  const Partition partition = partition_of(m.number);
  if (partition == 0 || readings_[partition].state != State::polling) return;
  if (is_session_expired(step.now)) return drop_all_partitions(step);
  PartitionReader& reading = readings_[partition];
  if (m.status != Status::not_leader) {
    reading.start = m.start;
    reading.watermark = m.watermark;
  }
  if (m.status == Status::out_of_range) {
    const bool first = reading.next.offset == kLatestOffset;
    if (!first) step.count(kResets);
    seek(step, partition, options_.reset == OffsetReset::earliest ? m.start : m.watermark);
    return poll(step, partition);
  }
  if (m.status != Status::ok) {
    leaders_.request_metadata(step);
    return step.set_timer(MemberTimer::attempt, partition, kAskAgain);
  }
  if (std::exchange(reading.rewind_to, std::nullopt)) seek(step, partition, m.next);
  reading.next.offset = m.next;
  // The last messages before a pause must be committed, too.
  if (m.records.empty()) return commit_or_poll(step, partition);
  if (options_.flaws.skip_to_watermark) reading.next.offset = m.watermark;
  reading.batch = m.records;
  if (options_.commit == CommitTiming::before && !is_transactional(partition))
    commit(step, partition);
  else start_batch(step, partition);
}

void GroupMember::seek(Step& step, Partition partition, Offset offset) {
  PartitionReader& reading = readings_[partition];
  if (offset < reading.committed.offset) ++reading.next.rewinds;
  reading.next.offset = offset;
  on_seek(step, partition);
}

void GroupMember::commit(Step& step, Partition partition) {
  PartitionReader& reading = readings_[partition];
  reading.state = State::committing;
  const core::NodeId coordinator = leaders_.leader_of(kOffsets);
  step.set_timer(MemberTimer::attempt, partition,
                 coordinator == core::kNobody ? kAskAgain : options_.timeout);
  reading.number = ++last_number_;
  reading.asked = coordinator;
  if (coordinator != core::kNobody)
    step.send(coordinator, Commit{.number = reading.number,
                                  .group = options_.group,
                                  .partition = partition,
                                  .position = reading.next});
}

void GroupMember::on_message(Step& step, core::NodeId, const CommitReply& m) {
  const Partition partition = partition_of(m.number);
  if (partition == 0 || readings_[partition].state != State::committing) return;
  PartitionReader& reading = readings_[partition];
  if (m.status == Status::not_a_member) return drop_partition(step, partition);
  if (m.status != Status::ok) {
    leaders_.request_metadata(step);
    return step.set_timer(MemberTimer::attempt, partition, kAskAgain);
  }
  reading.committed = reading.next;
  reading.committed_at = step.now;
  if (!reading.batch.empty()) return start_batch(step, partition);
  if (reading.leaving) return drop_partition(step, partition);
  poll(step, partition);
}

void GroupMember::start_batch(Step& step, Partition partition) {
  readings_[partition].state = State::working;
  step.cancel_timer(MemberTimer::attempt, partition);
  process_batch(step, partition);
}

std::vector<Record> GroupMember::finish_batch(Step& step, Partition partition) {
  std::vector<Record> batch = std::exchange(readings_[partition].batch, {});
  for (const Record& record : batch)
    step.timing(kAge, core::to_ms(std::max(step.now - record.at, core::Duration{})));
  step.count(kConsumed, static_cast<double>(batch.size()));
  return batch;
}

bool GroupMember::is_commit_due(const PartitionReader& reading, core::Time now) const {
  return reading.leaving || now < reading.committed_at ||
         now - reading.committed_at >= options_.commit_every;
}

// Everything it has fetched is processed.
void GroupMember::commit_or_poll(Step& step, Partition partition) {
  const PartitionReader& reading = readings_[partition];
  const bool moved = reading.next > reading.committed && reading.next.offset != kLatestOffset;
  if (moved && is_commit_due(reading, step.now) && !is_transactional(partition) &&
      options_.commit == CommitTiming::after)
    commit(step, partition);
  else if (reading.leaving) drop_partition(step, partition);
  else poll(step, partition);
}

// Ask new leaders immediately.
void GroupMember::on_message(Step& step, core::NodeId, const Leaders& m) {
  leaders_.on_metadata(m);
  const auto is_new = [&](Partition of, core::NodeId asked) {
    return leaders_.leader_of(of) != core::kNobody && leaders_.leader_of(of) != asked;
  };
  for (const Partition partition : partitions()) {
    const PartitionReader& reading = readings_[partition];
    if (reading.state == State::polling && is_new(partition, reading.asked)) poll(step, partition);
    if (reading.state == State::committing && is_new(kOffsets, reading.asked))
      commit(step, partition);
  }
  if (!is_new(kOffsets, coordinator_)) return;
  beat_open_ = false;
  heartbeat(step);
}

bool GroupMember::is_consuming(Partition partition, core::Time now) const {
  return readings_.contains(partition) && !is_session_expired(now);
}

std::vector<Partition> GroupMember::partitions() const {
  std::vector<Partition> result;
  for (const auto& [partition, reading] : readings_) result.push_back(partition);
  return result;
}

}  // namespace messaging
