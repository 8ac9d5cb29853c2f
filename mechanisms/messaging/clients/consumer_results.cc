// The consumer as a processor that reads, transforms and writes: the result of the message `x` is
// `done:x`.
#include "mechanisms/messaging/clients/consumer.h"

namespace messaging {

bool Consumer::is_transactional(Partition partition) const {
  const auto& writer = processors_.at(partition).writer;
  return writer && writer->transactional();
}

void Consumer::commit_or_poll(Step& step, Partition partition) {
  const PartitionReader& reading = readings_[partition];
  auto& writer = processors_[partition].writer;
  if (!is_transactional(partition) || !writer->is_open() || !is_commit_due(reading, step.now))
    return GroupMember::commit_or_poll(step, partition);
  writer->commit(reading.next);
  drive_writer(step, partition);
}

void Consumer::write_results(Step& step, Partition partition, const std::vector<Record>& batch) {
  if (leaders_.partitions_of(kResultsTopic).count == 0) {
    step.refuse("cannot write results: set result_partitions on the brokers");
    leaders_.request_metadata(step);
    return drop_partition(step, partition);
  }
  std::vector<Message> results;
  for (const Record& record : batch) results.push_back({record.key, "done:" + record.value});
  processors_[partition].writer->write(step, results, leaders_, id_);
  drive_writer(step, partition);
}

void Consumer::drive_writer(Step& step, Partition partition) {
  readings_[partition].state = State::writing;
  processors_[partition].writer->send(step, leaders_);
  step.set_timer(MemberTimer::attempt, partition, settings_.timeout);
}

void Consumer::on_message(Step& step, core::NodeId, const ProduceReply& m) {
  for (const Partition partition : partitions())
    if (auto& writer = processors_[partition].writer)
      on_progress(step, partition, writer->on_reply(step, m));
}

void Consumer::on_message(Step& step, core::NodeId, const TransactionReply& m) {
  for (const Partition partition : partitions()) {
    auto& writer = processors_[partition].writer;
    if (!writer) continue;
    const auto progress = writer->on_reply(step, m);
    // The offset that came with the assignment may be stale: the previous owner could commit until
    // it was fenced.
    if (progress == ResultWriter::Progress::initialized)
      seek_to_committed(readings_[partition], m.committed);
    on_progress(step, partition, progress);
  }
}

void Consumer::on_progress(Step& step, Partition partition, ResultWriter::Progress progress) {
  using Progress = ResultWriter::Progress;
  PartitionReader& reading = readings_[partition];
  switch (progress) {
    case Progress::none:
      return;
    case Progress::retry:
      leaders_.request_metadata(step);
      return step.set_timer(MemberTimer::attempt, partition, kAskAgain);
    case Progress::begun:
      return drive_writer(step, partition);
    case Progress::committed:
      reading.committed = reading.next;
      reading.committed_at = step.now;
      return commit_or_poll(step, partition);
    case Progress::initialized:
    case Progress::written:
      return commit_or_poll(step, partition);
    case Progress::failed:
      step.log("its results were rejected: partition " + std::to_string(partition) +
               " starts over from the committed offset");
      return drop_partition(step, partition);
  }
}

}  // namespace messaging
