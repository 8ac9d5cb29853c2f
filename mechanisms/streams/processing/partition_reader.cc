#include "mechanisms/streams/processing/partition_reader.h"

namespace streams {

Events PartitionReader::serve(core::Step& step, const FetchEvents& m, const EventLog& log,
                              std::uint64_t end) {
  auto& outbox = outboxes_[m.task.index];
  outbox.acknowledge(m.next);
  while (position_.offset < end && !is_backpressured()) read_batch(step, log, end);
  if (m.checkpoint > checkpoint_) {
    checkpoint_ = m.checkpoint;
    inject_barrier(log);
  }
  return {.epoch = m.epoch, .first = outbox.first_sequence(), .batches = outbox.peek(m.credit)};
}

void PartitionReader::report_metrics(core::Step& step, std::uint64_t end) const {
  step.gauge(metrics::kLag, static_cast<double>(end - std::min(end, position_.offset)));
  step.gauge(metrics::kBackpressure, is_backpressured());
}

void PartitionReader::rewind(core::Step& step, const FetchEvents& m) {
  if (position_.offset > m.start.offset) {
    step.count(metrics::kReplayed, static_cast<double>(position_.offset - m.start.offset));
    step.log("rewinds from offset " + std::to_string(position_.offset) + " to " +
             std::to_string(m.start.offset));
  }
  task_ = m.task;
  outboxes_.assign(task_.count, {});
  position_ = m.start;
  checkpoint_ = 0;
  barrier_offset_ = position_.offset;
}

// The next event may be for any worker, so one full buffer stops them all.
bool PartitionReader::is_backpressured() const {
  return std::any_of(outboxes_.begin(), outboxes_.end(),
                     [&](const auto& outbox) { return outbox.credit_cost() >= task_.buffer; });
}

void PartitionReader::read_batch(core::Step& step, const EventLog& log, std::uint64_t end) {
  const Query& query = task_.query;
  std::vector<std::vector<Event>> routed(outboxes_.size());
  double late = 0;
  for (const std::uint64_t stop = std::min(end, position_.offset + task_.buffer / 4 + 1);
       position_.offset < stop;) {
    Event event = log.read(position_.offset++);
    if (event.time < position_.watermark) {
      ++late;
      continue;
    }
    position_.watermark = std::max(position_.watermark,
                                   event.time - std::min(event.time, to_millis(query.tolerance)));
    if (event.amount < query.min_amount) continue;
    event.amount *= query.multiply;
    routed[task_of(event.key, routed.size())].push_back(event);
  }
  if (late > 0) step.count(metrics::kLate, late);
  for (std::size_t i = 0; i < routed.size(); ++i)
    outboxes_[i].push({position_.watermark, std::nullopt, std::move(routed[i])});
}

void PartitionReader::inject_barrier(const EventLog& log) {
  const Barrier barrier{
      position_, log.slice(std::exchange(barrier_offset_, position_.offset), position_.offset)};
  for (auto& outbox : outboxes_) outbox.push({position_.watermark, barrier});
}

}  // namespace streams
