#include "mechanisms/streams/processing/worker.h"

namespace streams {

void Worker::on_message(Step& step, core::NodeId from, const PollResults& m) {
  if (m.task && !m.task->valid()) core::throw_malformed("an invalid task");
  if (m.epoch > epoch_ && m.deployed) failed_ = std::max(failed_, m.epoch);  // Its disk was wiped.
  if (m.epoch <= failed_) return step.send(from, AttemptFailed{failed_});
  if (m.epoch > epoch_) start_task(step, from, m);
  outbox_.acknowledge(m.next);
  process_inputs(step);
  report_metrics(step);
  step.send(
      from,
      WindowResults{.epoch = epoch_, .first = outbox_.first_sequence(), .batches = outbox_.peek()});
  for (InputChannel& input : inputs_) {
    const std::size_t credit = task_.buffer - std::min<std::size_t>(task_.buffer, input.load);
    if (input.receiver.try_request(step.now))
      step.send(input.source, FetchEvents{.epoch = epoch_,
                                          .next = input.receiver.next_sequence(),
                                          .credit = credit,
                                          .checkpoint = m.checkpoint,
                                          .task = task_,
                                          .start = input.start});
  }
}

void Worker::start_task(Step& step, core::NodeId job, const PollResults& m) {
  step.persist(AttemptEpoch{m.epoch});
  epoch_ = m.epoch;
  failed_ = epoch_ - 1;
  task_ = m.task.value_or(TaskAssignment{});
  state_ = m.restore.state;
  outbox_ = {};
  closed_ = {};
  inputs_.clear();
  std::vector<core::NodeId> sources = sources_;
  std::erase(sources, job);
  if (task_.reads_topics) sources.push_back(job);
  for (std::size_t i = 0; m.task && i < sources.size(); ++i)
    inputs_.push_back({.source = sources[i],
                       .start = m.restore.position(i),
                       .watermark = m.restore.position(i).watermark});
}

void Worker::on_message(Step&, core::NodeId from, const Events& m) {
  const auto found = std::ranges::find(inputs_, from, &InputChannel::source);
  if (m.epoch != epoch_ || found == inputs_.end()) return;
  InputChannel& input = *found;
  for (const EventBatch& batch : input.receiver.accept(m.first, m.batches)) {
    input.queue.push_back(batch);
    input.load += batch.credit_cost();
  }
}

void Worker::on_timer(Step& step, core::Timer<WorkerTimer>) {
  is_working_ = false;
  process_inputs(step);
}

// Takes batches for one turn on a core, and no more until that has ended.
void Worker::process_inputs(Step& step) {
  constexpr core::Duration kTurn = 10ms;
  if (is_working_ || inputs_.empty()) return;
  double processed = 0;
  core::Duration cpu{};
  for (auto source = next_input(); source && cpu < kTurn; source = next_input()) {
    InputChannel& input = inputs_[*source];
    const EventBatch& batch = input.queue.front();
    for (const Event& event : batch.events) {
      add_to_windows(state_, task_.query, *source, event);
      cpu += settings_.time.draw(*step.rng);
    }
    processed += static_cast<double>(batch.events.size());
    input.watermark = batch.watermark;
    if (batch.barrier) input.barrier = batch.barrier;
    input.load -= batch.credit_cost();
    input.queue.pop_front();
    if (barrier_count() == inputs_.size()) take_snapshot();
  }
  is_working_ = cpu > core::Duration{};
  if (is_working_) step.work(WorkerTimer::processed, 0, cpu);
  if (processed > 0) step.count(metrics::kProcessed, processed);
  emit_closed_windows();
}

// Prefers the input that holds the watermark back.
std::optional<std::size_t> Worker::next_input() const {
  std::optional<std::size_t> next;
  for (std::size_t i = 0; i < inputs_.size(); ++i) {
    // Events after a barrier are replayed on recovery, so the snapshot must not contain them
    // (section 4.2).
    if (inputs_[i].barrier && !settings_.flaws.skip_alignment) continue;
    if (!inputs_[i].queue.empty() && (!next || inputs_[i].watermark < inputs_[*next].watermark))
      next = i;
  }
  return next;
}

std::size_t Worker::barrier_count() const {
  return std::count_if(inputs_.begin(), inputs_.end(),
                       [](const InputChannel& input) { return input.barrier.has_value(); });
}

Millis Worker::watermark() const {
  const auto [oldest, newest] = std::minmax_element(
      inputs_.begin(), inputs_.end(),
      [](const InputChannel& a, const InputChannel& b) { return a.watermark < b.watermark; });
  if (settings_.flaws.fastest_watermark) return newest->watermark;
  return oldest->watermark;
}

void Worker::emit_closed_windows() {
  const Millis now = watermark();
  closed_.watermark = now * 1ms;
  for (const auto& [window, contents] : state_)
    if (window.until <= now) add_window_to_picture(closed_, window, contents.event_count());
  if (auto rows = close_windows(state_, task_.query, now); !rows.empty())
    outbox_.push({std::move(rows)});
}

void Worker::take_snapshot() {
  emit_closed_windows();
  Snapshot snapshot{.barriers = {}, .state = state_};
  for (InputChannel& input : inputs_)
    snapshot.barriers.push_back(*std::exchange(input.barrier, std::nullopt));
  outbox_.push({{}, std::move(snapshot)});
}

void Worker::report_metrics(Step& step) {
  shown_ = closed_;
  for (const auto& [window, contents] : state_)
    add_window_to_picture(shown_, window, contents.event_count());
  std::size_t buffered = 0;
  for (const InputChannel& input : inputs_) buffered += input.load;
  step.gauge(metrics::kBuffered, static_cast<double>(buffered));
  step.gauge(metrics::kOpenWindows, static_cast<double>(state_.size()));
  step.gauge(metrics::kWatermarkLag,
             inputs_.empty() ? 0 : core::to_ms(step.now - core::kStart - shown_.watermark));
}

}  // namespace streams
