#include "mechanisms/messaging/clients/consumer.h"

#include "mechanisms/core/text.h"

namespace messaging {
using namespace std::chrono_literals;

Consumer::Consumer(const core::Roster& roster, const Settings& settings, Durable)
    : GroupMember(roster.servers(), options_of(settings)),
      id_(roster.self),
      names_(roster.names),
      settings_(settings) {}

Consumer::Options Consumer::options_of(const Settings& settings) {
  return {.active = settings.active,
          .group = settings.group,
          .topics = {std::string(core::name_of(settings.topic))},
          .commit = settings.commit,
          .commit_every = settings.commit_every,
          .batch = settings.batch,
          .reset = settings.reset,
          .heartbeat = settings.heartbeat,
          .timeout = settings.timeout,
          .read_committed = settings.read_committed,
          .flaws = settings.flaws};
}

void Consumer::on_timer(Step& step, core::Timer<TimerKind> timer) {
  on_batch_processed(step, static_cast<Partition>(timer.key));
}

void Consumer::on_timer(Step& step, core::Timer<MemberTimer> timer) {
  const auto reading = readings_.find(static_cast<Partition>(timer.key));
  if (timer.kind != MemberTimer::attempt || reading == readings_.end() ||
      reading->second.state != State::writing)
    return GroupMember::on_timer(step, timer);
  leaders_.request_metadata(step);
  drive_writer(step, reading->first);
}

std::uint64_t Consumer::new_session(Step& step) const {
  return std::uint64_t{id_} << clients::kSessionBits | step.numbers->take();
}

void Consumer::on_assigned(Step& step, Partition partition) {
  Processor& processor = processors_[partition];
  processor.session = new_session(step);
  if (settings_.results != ResultMode::none)
    processor.writer.emplace(settings_.group, partition, new_session(step),
                             settings_.results == ResultMode::transactional);
  if (is_transactional(partition)) drive_writer(step, partition);
  else poll(step, partition);
}

void Consumer::on_dropped(Step& step, Partition partition) {
  step.cancel_timer(TimerKind::work, partition);
  if (auto& writer = processors_[partition].writer) writer->abandon(step);
  processors_.erase(partition);
}

// The history treats it as a new reader.
void Consumer::on_seek(Step& step, Partition partition) {
  processors_[partition].session = new_session(step);
  processors_[partition].serial = 0;
}

void Consumer::process_batch(Step& step, Partition partition) {
  Processor& processor = processors_[partition];
  ++processor.serial;
  step.invoke({processor.operation(), processor.session, core::Function::poll,
               partition_name(core::name_of(settings_.topic), partition), settings_.group,
               is_transactional(partition) ? "transactional" : ""});
  core::Duration needed{};
  for (std::size_t i = 0; i < readings_[partition].batch.size(); ++i)
    needed += settings_.work.draw(*step.rng);
  if (needed > core::Duration{}) step.work(TimerKind::work, partition, needed);
  else on_batch_processed(step, partition);
}

void Consumer::on_batch_processed(Step& step, Partition partition) {
  const auto it = readings_.find(partition);
  if (it == readings_.end() || it->second.state != State::working) return;
  const std::vector<Record> batch = finish_batch(step, partition);
  std::string values;
  for (const Record& record : batch)
    values += (values.empty() ? "" : " ") + std::to_string(record.offset) + "=" + record.value;
  const Processor& processor = processors_[partition];
  step.complete(
      {.id = processor.operation(), .outcome = core::Outcome::ok, .value = std::move(values)});
  step.count(clients::kOperations);
  processed_ += batch.size();
  if (processor.writer) write_results(step, partition, batch);
  else commit_or_poll(step, partition);
}

void Consumer::on_settings(Step& step, const Settings& settings) {
  if (settings.group != settings_.group || settings.topic != settings_.topic)
    for (const Partition partition : partitions()) drop_partition(step, partition);
  if (settings.results != settings_.results)
    for (const Partition partition : partitions()) revoke_partition(step, partition);
  settings_ = settings;
  options_ = options_of(settings);
  step.set_timer(MemberTimer::heartbeat, 0ms);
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
  seek(step, partition, offset);
  poll(step, partition);
  return "";
}

Consumer::Insides Consumer::insides() const {
  Insides shown{generation(), {}, processed_};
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
