#include "mechanisms/messaging/clients/consumer.h"

#include <algorithm>

#include "mechanisms/core/text.h"

namespace messaging {
using namespace std::chrono_literals;

// Out of range in any log, so the broker says where its log ends.
constexpr Offset kLatestOffset = ~Offset{0};

Consumer::Consumer(const core::Roster& roster, const Settings& settings, Durable)
    : id_(roster.self), names_(roster.names), settings_(settings), leaders_(roster.servers()) {}

void Consumer::start(Step& step) {
  // Ignore replies to requests from before a crash.
  last_number_ = beat_ = step.numbers->take() << 32;
  idle_since_ = answered_at_ = step.now;
  leaders_.request_metadata(step);
  step.set_timer(TimerKind::heartbeat, kAskAgain);
}

void Consumer::on_timer(Step& step, core::Timer<TimerKind> timer) {
  const auto partition = static_cast<Partition>(timer.key);
  switch (timer.kind) {
    case TimerKind::heartbeat:
      return heartbeat(step);
    case TimerKind::attempt:
      if (!readings_.contains(partition)) return;
      leaders_.request_metadata(step);
      if (readings_[partition].state == State::writing) return drive_writer(step, partition);
      return readings_[partition].state == State::committing ? commit(step, partition)
                                                             : poll(step, partition);
    case TimerKind::work:
      return on_batch_processed(step, partition);
  }
}

// --- The group.

void Consumer::heartbeat(Step& step) {
  if (is_session_expired(step.now)) drop_all_partitions(step);
  const core::NodeId coordinator = coordinator_ = leaders_.leader_of(kOffsets);
  step.set_timer(TimerKind::heartbeat,
                 coordinator == core::kNobody ? kAskAgain : settings_.heartbeat);
  // No reply for a while: another broker may be the coordinator now.
  if (coordinator == core::kNobody || step.now - answered_at_ > 2 * settings_.heartbeat)
    leaders_.request_metadata(step);
  if (readings_.empty() && settings_.active) {
    step.count(kPaused, core::to_ms(std::max(step.now - idle_since_, core::Duration{})));
    idle_since_ = step.now;
  }
  if (coordinator == core::kNobody || (!settings_.active && !member_)) return;
  // A new heartbeat would invalidate the reply to this one.
  if (beat_open_ && step.now - beat_at_ < settings_.timeout && beat_at_ <= step.now) return;
  const bool leaves = !settings_.active && readings_.empty();
  step.send(coordinator, GroupHeartbeat{.number = ++beat_,
                                        .group = settings_.group,
                                        .owned = partitions(),
                                        .leaves = leaves,
                                        .topic = settings_.topic});
  beat_at_ = step.now;
  beat_open_ = member_ = !leaves;
}

void Consumer::on_message(Step& step, core::NodeId, const GroupReply& m) {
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
    if (!may_have(partition) || !settings_.active) revoke_partition(step, partition);
  if (settings_.active)
    for (const AssignedPartition& item : m.assigned)
      if (!readings_.contains(item.partition)) assign_partition(step, item);
  step.gauge(kAssigned, static_cast<double>(readings_.size()));
}

// One heartbeat early, so that it stops before the coordinator reassigns its partitions.
bool Consumer::is_session_expired(core::Time now) const {
  const core::Duration silent = now - answered_at_ + settings_.heartbeat;
  return session_ > core::Duration{} && (now < answered_at_ || silent > session_) &&
         !settings_.flaws.outlive_session;
}

// Other members may own its partitions by now. It cannot undo what it is already processing.
void Consumer::drop_all_partitions(Step& step) {
  if (readings_.empty()) return;
  step.log("the coordinator has not answered for " + core::text(session_) +
           ": gives up its partitions");
  for (const Partition partition : partitions()) drop_partition(step, partition);
}

void Consumer::assign_partition(Step& step, const AssignedPartition& partition) {
  PartitionReader& reading = readings_[partition.partition];
  seek_to_committed(reading, partition.committed);
  reading.committed_at = step.now;
  reading.session = std::uint64_t{id_} << 24 | step.numbers->take();
  if (settings_.results != ResultMode::none)
    reading.writer.emplace(settings_.group, partition.partition,
                           std::uint64_t{id_} << 24 | step.numbers->take(),
                           settings_.results == ResultMode::transactional);
  if (reading.transactional()) drive_writer(step, partition.partition);
  else poll(step, partition.partition);
}

void Consumer::seek_to_committed(PartitionReader& reading,
                                 const std::optional<Position>& committed) const {
  reading.next = reading.committed = committed.value_or(Position{});
  if (!committed && settings_.reset == OffsetReset::latest) reading.next.offset = kLatestOffset;
  if (settings_.flaws.ignore_committed) reading.next.offset = 0;
}

void Consumer::revoke_partition(Step& step, Partition partition) {
  PartitionReader& reading = readings_[partition];
  reading.leaving = true;
  // Otherwise after its current work.
  if (reading.state == State::polling) commit_or_poll(step, partition);
}

void Consumer::drop_partition(Step& step, Partition partition) {
  step.cancel_timer(TimerKind::attempt, partition);
  step.cancel_timer(TimerKind::work, partition);
  if (auto& writer = readings_[partition].writer) writer->abandon(step);
  readings_.erase(partition);
  if (readings_.empty()) {
    idle_since_ = step.now;
    if (settings_.active) step.count(kStops);
  }
  step.gauge(kAssigned, static_cast<double>(readings_.size()));
  step.set_timer(TimerKind::heartbeat, 0ms);  // Another member is waiting for it.
}

// --- Messages.

void Consumer::poll(Step& step, Partition partition) {
  PartitionReader& reading = readings_[partition];
  reading.state = State::polling;
  const core::NodeId leader = leaders_.leader_of(partition);
  step.set_timer(TimerKind::attempt, partition,
                 leader == core::kNobody ? kAskAgain : settings_.timeout);
  reading.number = ++last_number_;
  reading.asked = leader;
  if (leader != core::kNobody)
    step.send(leader, Poll{.number = reading.number,
                           .partition = partition,
                           .offset = reading.next.offset,
                           .most = settings_.batch,
                           .read_committed = settings_.read_committed,
                           .since = reading.rewind_to});
}

Partition Consumer::partition_of(std::uint64_t number) const {
  for (const auto& [partition, reading] : readings_)
    if (reading.number == number) return partition;
  return 0;
}

void Consumer::on_message(Step& step, core::NodeId, const PollReply& m) {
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
    seek(step, reading, settings_.reset == OffsetReset::earliest ? m.start : m.watermark);
    return poll(step, partition);
  }
  if (m.status != Status::ok) {
    leaders_.request_metadata(step);
    return step.set_timer(TimerKind::attempt, partition, kAskAgain);
  }
  if (std::exchange(reading.rewind_to, std::nullopt)) seek(step, reading, m.next);
  reading.next.offset = m.next;
  // The last messages before a pause must be committed, too.
  if (m.records.empty()) return commit_or_poll(step, partition);
  if (settings_.flaws.skip_to_watermark) reading.next.offset = m.watermark;
  reading.batch = m.records;
  if (settings_.commit == CommitTiming::before && !reading.transactional()) commit(step, partition);
  else process_batch(step, partition);
}

void Consumer::seek(Step& step, PartitionReader& reading, Offset offset) {
  if (offset < reading.committed.offset) ++reading.next.rewinds;
  reading.next.offset = offset;
  // The history treats it as a new reader.
  reading.session = std::uint64_t{id_} << 24 | step.numbers->take();
  reading.serial = 0;
}

void Consumer::commit(Step& step, Partition partition) {
  PartitionReader& reading = readings_[partition];
  reading.state = State::committing;
  const core::NodeId coordinator = leaders_.leader_of(kOffsets);
  step.set_timer(TimerKind::attempt, partition,
                 coordinator == core::kNobody ? kAskAgain : settings_.timeout);
  reading.number = ++last_number_;
  reading.asked = coordinator;
  if (coordinator != core::kNobody)
    step.send(coordinator, Commit{.number = reading.number,
                                  .group = settings_.group,
                                  .partition = partition,
                                  .position = reading.next});
}

void Consumer::on_message(Step& step, core::NodeId, const CommitReply& m) {
  const Partition partition = partition_of(m.number);
  if (partition == 0 || readings_[partition].state != State::committing) return;
  PartitionReader& reading = readings_[partition];
  if (m.status == Status::not_a_member) return drop_partition(step, partition);
  if (m.status != Status::ok) {
    leaders_.request_metadata(step);
    return step.set_timer(TimerKind::attempt, partition, kAskAgain);
  }
  reading.committed = reading.next;
  reading.committed_at = step.now;
  if (!reading.batch.empty()) return process_batch(step, partition);
  if (reading.leaving) return drop_partition(step, partition);
  poll(step, partition);
}

void Consumer::process_batch(Step& step, Partition partition) {
  PartitionReader& reading = readings_[partition];
  reading.state = State::working;
  step.cancel_timer(TimerKind::attempt, partition);
  ++reading.serial;
  step.invoke({clients::make_operation_id(reading.session, reading.serial), reading.session,
               core::Function::poll, partition_name(settings_.topic, partition), settings_.group,
               reading.transactional() ? "transactional" : ""});
  const core::Duration needed =
      settings_.work * static_cast<core::Duration::rep>(reading.batch.size());
  if (needed > core::Duration{}) step.set_timer(TimerKind::work, partition, needed);
  else on_batch_processed(step, partition);
}

void Consumer::on_batch_processed(Step& step, Partition partition) {
  const auto it = readings_.find(partition);
  if (it == readings_.end() || it->second.state != State::working) return;
  PartitionReader& reading = it->second;
  std::string values;
  for (const Record& record : reading.batch) {
    values += (values.empty() ? "" : " ") + std::to_string(record.offset) + "=" + record.value;
    step.timing(kAge, core::to_ms(std::max(step.now - record.at, core::Duration{})));
  }
  step.complete({clients::make_operation_id(reading.session, reading.serial),
                 core::Outcome::ok,
                 std::move(values),
                 {},
                 ""});
  step.count(kConsumed, static_cast<double>(reading.batch.size()));
  step.count(clients::kOperations);
  processed_ += reading.batch.size();
  const auto batch = std::exchange(reading.batch, {});
  if (reading.writer) write_results(step, partition, batch);
  else commit_or_poll(step, partition);
}

// Everything it has fetched is processed.
void Consumer::commit_or_poll(Step& step, Partition partition) {
  PartitionReader& reading = readings_[partition];
  const bool due = reading.leaving || step.now < reading.committed_at ||
                   step.now - reading.committed_at >= settings_.commit_every;
  if (due && reading.transactional() && reading.writer->is_open()) {
    reading.writer->commit(reading.next);
    return drive_writer(step, partition);
  }
  const bool moved = reading.next > reading.committed && reading.next.offset != kLatestOffset;
  if (due && moved && !reading.transactional() && settings_.commit == CommitTiming::after)
    commit(step, partition);
  else if (reading.leaving) drop_partition(step, partition);
  else poll(step, partition);
}

// Ask new leaders immediately.
void Consumer::on_message(Step& step, core::NodeId, const Leaders& m) {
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

void Consumer::on_settings(Step& step, const Settings& settings) {
  if (settings.group != settings_.group || settings.topic != settings_.topic)
    for (const Partition partition : partitions()) drop_partition(step, partition);
  if (settings.results != settings_.results)
    for (const Partition partition : partitions()) revoke_partition(step, partition);
  settings_ = settings;
  step.set_timer(TimerKind::heartbeat, 0ms);
}

void Consumer::rewind(Step& step, core::Duration back) {
  for (auto& [partition, reading] : readings_) {
    reading.rewind_to = step.now - back;
    if (reading.state == State::polling) poll(step, partition);
  }
}

std::string Consumer::on_admin_command(Step& step, std::string_view command_line) {
  const auto tokens = core::split_words(std::string(command_line));
  if (!tokens.empty() && tokens[0] == "rewind") {
    core::Duration back{};
    if (tokens.size() != 2 || !core::parse(tokens[1], back) || back < 0ms)
      return "expected: rewind DURATION";
    rewind(step, back);
    return readings_.empty() ? "this consumer has no partitions" : "";
  }
  std::uint32_t partition = 0;
  Offset offset = 0;
  if (tokens.size() != 3 || tokens[0] != "seek" || !core::parse(tokens[1], partition) ||
      !core::parse(tokens[2], offset))
    return "expected: seek PARTITION OFFSET";
  const auto it = readings_.find(partition);
  if (it == readings_.end()) return "this consumer does not have partition " + tokens[1];
  if (it->second.state != State::polling)
    return "it is busy with messages of this partition: try again";
  seek(step, it->second, offset);
  poll(step, partition);
  return "";
}

bool Consumer::is_consuming(Partition partition, core::Time now) const {
  return readings_.contains(partition) && !is_session_expired(now);
}

std::vector<Partition> Consumer::partitions() const {
  std::vector<Partition> result;
  for (const auto& [partition, reading] : readings_) result.push_back(partition);
  return result;
}

Consumer::Insides Consumer::insides() const {
  Insides shown{generation_, {}, processed_};
  for (const auto& [partition, reading] : readings_)
    shown.partitions[partition] = {reading.next.offset, reading.committed.offset, reading.watermark,
                                   reading.start};
  return shown;
}

std::string ConsumerInvariants::after(std::span<const Consumer* const> consumers,
                                      std::size_t stepped, const core::GroundTruth& truth) const {
  const Consumer* const consumer = consumers[stepped];
  if (consumer == nullptr) return "";
  for (const Consumer* other : consumers) {
    if (other == nullptr || other == consumer || other->group() != consumer->group()) continue;
    for (const Partition partition : consumer->partitions())
      if (consumer->is_consuming(partition, truth.clock(consumer->id())) &&
          other->is_consuming(partition, truth.clock(other->id())))
        return "One reader: " + consumer->names().display_name(consumer->id()) + " and " +
               consumer->names().display_name(other->id()) + " both read partition " +
               std::to_string(partition) + " in group " + consumer->group();
  }
  return "";
}

}  // namespace messaging
