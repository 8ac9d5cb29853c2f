#include "mechanisms/streams/processing/source.h"

namespace streams {

constexpr core::Duration kAppendInterval = 50ms;

void Source::Durable::write_snapshot(Step& step) const {
  step.persist(SaveLogEndTime{until});
  for (const Segment& segment : log.segments) step.persist(segment);
  step.persist(AttemptEpoch{epoch});
}

void Source::start(Step& step) {
  on_settings(step, settings_);
  step.set_timer(SourceTimer::append, kAppendInterval);
}

void Source::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  if (data_.log.segments.empty() || data_.log.segments.back().traffic != settings)
    save(step,
         Segment{
             .first = end(), .seed = step.rng->next(), .start = data_.until, .traffic = settings});
}

void Source::on_timer(Step& step, core::Timer<SourceTimer>) {
  step.gauge(metrics::kLag, static_cast<double>(end() - std::min(end(), position_.offset)));
  step.gauge(metrics::kBackpressure, is_backpressured());
  const std::uint64_t before = end();
  save(step, SaveLogEndTime{std::max(data_.until, to_millis(step.now - core::kStart))});
  step.count(metrics::kArrived, static_cast<double>(end() - before));
  step.set_timer(SourceTimer::append, kAppendInterval);
}

void Source::on_message(Step& step, core::NodeId from, const FetchEvents& m) {
  if (!m.task.valid()) core::throw_malformed("an invalid task");
  // Its disk was wiped.
  if (m.epoch > data_.epoch && m.next > 0) return step.send(from, AttemptFailed{m.epoch});
  if (m.epoch > data_.epoch) rewind(step, m);
  if (m.task.index >= outboxes_.size() && m.epoch == data_.epoch)
    return step.send(from, AttemptFailed{m.epoch});
  if (m.epoch < data_.epoch) return step.send(from, AttemptFailed{data_.epoch - 1});
  auto& outbox = outboxes_[m.task.index];
  outbox.acknowledge(m.next);
  while (position_.offset < end() && !is_backpressured()) read_batch(step);
  if (m.checkpoint > checkpoint_) {
    checkpoint_ = m.checkpoint;
    inject_barrier();
  }
  step.send(
      from,
      Events{.epoch = m.epoch, .first = outbox.first_sequence(), .batches = outbox.peek(m.credit)});
}

void Source::rewind(Step& step, const FetchEvents& m) {
  // After a crash it must not join the same attempt again: its batches would be cut differently.
  save(step, AttemptEpoch{m.epoch});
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
bool Source::is_backpressured() const {
  return std::any_of(outboxes_.begin(), outboxes_.end(),
                     [&](const auto& outbox) { return outbox.credit_cost() >= task_.buffer; });
}

void Source::read_batch(Step& step) {
  const Query& query = task_.query;
  std::vector<std::vector<Event>> routed(outboxes_.size());
  double late = 0;
  for (const std::uint64_t stop = std::min(end(), position_.offset + task_.buffer / 4 + 1);
       position_.offset < stop;) {
    Event event = data_.log.read(position_.offset++);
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

void Source::inject_barrier() {
  const Barrier barrier{position_,
                        data_.log.since(std::exchange(barrier_offset_, position_.offset))};
  for (auto& outbox : outboxes_) outbox.push({position_.watermark, barrier});
}

}  // namespace streams
