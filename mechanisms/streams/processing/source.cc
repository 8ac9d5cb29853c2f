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
  reader_.report_metrics(step, end());
  const std::uint64_t before = end();
  save(step, SaveLogEndTime{std::max(data_.until, to_millis(step.now - core::kStart))});
  step.count(metrics::kArrived, static_cast<double>(end() - before));
  step.set_timer(SourceTimer::append, kAppendInterval);
}

void Source::on_message(Step& step, core::NodeId from, const FetchEvents& m) {
  if (!m.task.valid()) core::throw_malformed("an invalid task");
  // Its disk was wiped.
  if (m.epoch > data_.epoch && m.next > 0) return step.send(from, AttemptFailed{m.epoch});
  if (m.epoch > data_.epoch) {
    // After a crash it must not join the same attempt again: its batches would be cut differently.
    save(step, AttemptEpoch{m.epoch});
    reader_.rewind(step, m);
  }
  if (!reader_.has_task(m.task.index) && m.epoch == data_.epoch)
    return step.send(from, AttemptFailed{m.epoch});
  if (m.epoch < data_.epoch) return step.send(from, AttemptFailed{data_.epoch - 1});
  step.send(from, reader_.serve(step, m, data_.log, end()));
}

}  // namespace streams
