#include "mechanisms/messaging/clients/batch_producer.h"

#include <algorithm>

#include "mechanisms/core/fingerprint.h"

namespace messaging {
using namespace std::chrono_literals;

void BatchProducer::start(Step& step) {
  if (leaders_.is_known()) return;
  leaders_.request_metadata(step);
  step.set_timer(BatchTimer::attempt, kOffsets, kAskAgain);
}

void BatchProducer::set_options(Step& step, const Options& options) {
  options_ = options;
  for (const auto& [partition, queue] : queues_) start_batch(step, partition);
}

void BatchProducer::on_timer(Step& step, core::Timer<BatchTimer> timer) {
  const auto partition = static_cast<Partition>(timer.key);
  if (timer.kind == BatchTimer::linger) return start_batch(step, partition);
  leaders_.request_metadata(step);
  if (partition != kOffsets) {
    queues_[partition].repeated = true;
    send_batch(step, partition);
  } else if (!leaders_.is_known()) {
    step.set_timer(BatchTimer::attempt, kOffsets, kAskAgain);
  }
}

void BatchProducer::buffer_message(Step& step, Entry entry) {
  const auto drop_for_lack_of_room = [&] {
    step.count(kBufferFull);
    on_message_dropped(step, entry, Status::full);
  };
  if (!leaders_.is_known()) {
    if (early_.size() >= options_.buffer) return drop_for_lack_of_room();
    return early_.push_back(std::move(entry));
  }
  const PartitionRange range = leaders_.partitions_of(entry.topic);
  if (range.count == 0) return on_message_dropped(step, entry, Status::out_of_range);
  const std::string& key = entry.message.key;
  const std::uint64_t where = key.empty() ? turn_++ : core::fingerprint(0, key);
  const auto partition = static_cast<Partition>(range.first + where % range.count);
  PartitionQueue& queue = queues_[partition];
  if (queue.waiting.size() >= options_.buffer) return drop_for_lack_of_room();
  entry.created = step.now;
  queue.waiting.push_back(std::move(entry));
  start_batch(step, partition);
  std::size_t waiting = 0;
  for (const auto& [number, other] : queues_) waiting += other.waiting.size();
  step.gauge(kBuffered, static_cast<double>(waiting));
}

void BatchProducer::start_batch(Step& step, Partition partition) {
  PartitionQueue& queue = queues_[partition];
  if (!queue.batch.empty() || queue.waiting.empty()) return;
  const std::size_t full = queue.halves.empty() ? options_.batch : queue.halves.back();
  // Negative after the clock was set back.
  const core::Duration waited = step.now - queue.waiting.front().created;
  if (queue.waiting.size() < full && waited >= 0ms && waited < options_.linger)
    return step.set_timer(BatchTimer::linger, partition,
                          std::max<core::Duration>(options_.linger - waited, 1us));
  if (!queue.halves.empty()) queue.halves.pop_back();
  const auto count = static_cast<std::ptrdiff_t>(std::min(queue.waiting.size(), full));
  step.gauge(kBatchSize, static_cast<double>(count));
  queue.batch.assign(queue.waiting.begin(), queue.waiting.begin() + count);
  queue.waiting.erase(queue.waiting.begin(), queue.waiting.begin() + count);
  if (queue.session == 0) {
    queue.session = std::uint64_t{id_} << clients::kSessionBits | step.numbers->take();
    queue.serial = 0;
    queue.sequence = 1;
  }
  ++queue.serial;
  queue.began = step.now;
  queue.requests = 0;
  queue.repeated = false;
  on_batch_started(step, partition);
  send_batch(step, partition);
}

void BatchProducer::send_batch(Step& step, Partition partition) {
  PartitionQueue& queue = queues_[partition];
  if (queue.batch.empty()) return;
  const core::NodeId leader = leaders_.leader_of(partition);
  step.set_timer(BatchTimer::attempt, partition,
                 leader == core::kNobody ? kAskAgain : options_.timeout);
  queue.asked = leader;
  if (leader == core::kNobody) return;
  Produce request{.number = queue.operation(),
                  .partition = partition,
                  .acks = options_.acks,
                  .producer = options_.idempotent ? queue.session : 0,
                  .sequence = queue.sequence,
                  .messages = {},
                  .operation = queue.operation()};
  for (const Entry& entry : queue.batch) request.messages.push_back(entry.message);
  send_request(step, leader, request);
  ++queue.requests;
  if (queue.repeated) step.sends.back().traffic = core::TrafficClass::again;
  if (options_.acks == Acks::none) end_batch(step, partition, {.outcome = core::Outcome::ok});
}

std::optional<Partition> BatchProducer::find_batch(std::uint64_t number) const {
  for (const auto& [partition, queue] : queues_)
    if (!queue.batch.empty() && queue.operation() == number) return partition;
  return std::nullopt;
}

void BatchProducer::on_message(Step& step, core::NodeId, const ProduceReply& m) {
  const std::optional<Partition> found = find_batch(m.number);
  if (!found) return;
  const Partition partition = *found;
  switch (m.status) {
    case Status::ok:
      return end_batch(step, partition, {.outcome = core::Outcome::ok, .offset = m.offset});
    // Acknowledged messages are missing after an unclean election. Start a new session.
    case Status::out_of_order:
      step.log("messages before these are missing in partition " + std::to_string(partition) +
               ": begins a new session");
      return end_batch(
          step, partition,
          {.outcome = queues_[partition].repeated ? core::Outcome::unknown : core::Outcome::failed,
           .status = m.status});
    case Status::too_large:
      return on_too_large(step, partition, m.offset);
    default:
      leaders_.request_metadata(step);
      return step.set_timer(BatchTimer::attempt, partition, kAskAgain);
  }
}

// The broker does not say which message is bad. Halving finds it in about 2 log n requests, and
// keeps the others in order.
void BatchProducer::on_too_large(Step& step, Partition partition, Offset offset) {
  PartitionQueue& queue = queues_[partition];
  const std::size_t size = queue.batch.size();
  if (options_.ignore_rejection) {
    queue.sequence -= size;  // The broker still expects these numbers.
    return end_batch(step, partition, {.outcome = core::Outcome::ok, .offset = offset});
  }
  // An earlier attempt may have been appended under a higher limit: sending its halves would
  // duplicate it.
  if (options_.split && size > 1 && !queue.repeated) {
    queue.waiting.insert(queue.waiting.begin(), queue.batch.begin(), queue.batch.end());
    for (Entry& entry : queue.batch) entry.call.reset();  // The calls wait for the halves.
    queue.halves.push_back(size - size / 2);
    queue.halves.push_back(size / 2);
  } else {
    step.count(kRejectedMessages, static_cast<double>(size));
  }
  end_batch(step, partition,
            {.outcome = queue.repeated ? core::Outcome::unknown : core::Outcome::failed,
             .status = Status::too_large});
}

void BatchProducer::end_batch(Step& step, Partition partition, const BatchResult& result) {
  PartitionQueue& queue = queues_[partition];
  if (queue.batch.empty()) return;
  step.cancel_timer(BatchTimer::attempt, partition);
  on_batch_ended(step, partition, result);
  if (result.outcome == core::Outcome::ok) {
    step.count(kSent, static_cast<double>(queue.batch.size()));
    step.timing(kSendLatency,
                core::to_ms(std::max(step.now - queue.batch.front().created, core::Duration{})));
  }
  queue.sequence += queue.batch.size();
  queue.batch.clear();
  constexpr std::uint64_t kMaxSerials = 1 << 20;
  if (result.outcome != core::Outcome::ok || queue.serial + 1 == kMaxSerials) queue.session = 0;
  start_batch(step, partition);
}

void BatchProducer::on_message(Step& step, core::NodeId, const Leaders& m) {
  leaders_.on_metadata(m);
  if (!leaders_.is_known()) return;
  // Ask a new leader immediately.
  for (auto& [partition, queue] : queues_)
    if (const core::NodeId leader = leaders_.leader_of(partition);
        leader != core::kNobody && leader != queue.asked) {
      queue.repeated = queue.repeated || queue.asked != core::kNobody;
      send_batch(step, partition);
    }
  for (Entry& entry : std::exchange(early_, {})) buffer_message(step, std::move(entry));
}

std::map<Partition, std::uint32_t> BatchProducer::unacknowledged() const {
  std::map<Partition, std::uint32_t> counts;
  for (const auto& [partition, queue] : queues_)
    counts[partition] = static_cast<std::uint32_t>(queue.waiting.size() + queue.batch.size());
  return counts;
}

}  // namespace messaging
