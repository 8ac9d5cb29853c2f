#include "mechanisms/messaging/queue/queue_library.h"

#include <algorithm>

namespace messaging {

QueueLibrary::QueueLibrary(const core::Roster& roster, const Settings& settings, Durable)
    : id_(roster.self),
      servers_(roster.servers()),
      queue_(servers_.front()),
      settings_(settings),
      publisher_(roster.self, roster.servers(), Acks::all, settings.linger),
      history_(roster.self) {
  publisher_.record_history(settings.history);
}

void QueueLibrary::start(Step& step) {
  number_ = step.numbers->take() << 32;  // Its requests replace those from before a crash.
  publisher_.start(step);
}

void QueueLibrary::on_message(Step& step, core::NodeId, const interfaces::Subscribe& m) {
  topic_ = m.topic;
  group_ = m.group;
  wants_more_ = true;
  take_jobs(step);
}

void QueueLibrary::take_jobs(Step& step) {
  if (!topic_.empty())
    step.gauge(kInboxUtilization,
               100.0 * static_cast<double>(jobs_.size()) / settings_.concurrency);
  if (!wants_more_ || is_taking_ || jobs_.size() >= settings_.concurrency) return;
  is_taking_ = true;
  const auto room = static_cast<std::uint32_t>(settings_.concurrency - jobs_.size());
  // That node may be down. Any other passes the request on.
  step.send(silences_ == 0 ? queue_ : servers_[silences_ % servers_.size()],
            TakeJob{.number = ++number_, .most = room});
  step.set_timer(TimerKind::take, std::chrono::milliseconds(500));
}

void QueueLibrary::on_timer(Step& step, core::Timer<TimerKind>) {
  silences_ += std::exchange(is_taking_, false);
  take_jobs(step);
}

// The answer to an earlier Take counts too, within a limit: each job that is ignored has used up an
// attempt for nothing.
void QueueLibrary::on_message(Step& step, core::NodeId from, const Job& m) {
  if (topic_.empty()) return;
  queue_ = from;
  silences_ = 0;
  if (const auto running = jobs_.find(m.job); running != jobs_.end()) {
    // It has outlasted its timeout.
    running->second.attempt = std::max(running->second.attempt, m.attempt);
  } else if (jobs_.size() < 2 * std::size_t{settings_.concurrency}) {
    start_job(step, m);
  }
  if (m.number == number_ && !m.more) is_taking_ = false;
  take_jobs(step);
}

void QueueLibrary::start_job(Step& step, const Job& m) {
  OpenJob& job = jobs_[m.job] = {.attempt = m.attempt};
  if (settings_.history) {
    job.operation = history_.next_id(step);
    job.value = m.message.value;
    // Jobs finish in any order, so each is a process of its own.
    step.invoke({job.operation, job.operation, core::Function::poll, "p1", group_, "unordered"});
  }
  step.send(id_, interfaces::Delivery{.id = m.job,
                                      .trace = m.message.trace,
                                      .topic = topic_,
                                      .key = m.message.key,
                                      .value = m.message.value});
}

void QueueLibrary::on_message(Step& step, core::NodeId, const interfaces::Acknowledge& m) {
  const auto job = jobs_.extract(m.id);
  if (!job) return;
  const OpenJob& open = job.mapped();
  if (open.operation != 0 && m.processed)
    step.complete({open.operation, core::Outcome::ok, std::to_string(m.id) + "=" + open.value});
  else if (open.operation != 0) step.complete({open.operation, core::Outcome::failed});
  FinishJob finish{.job = job.key(), .attempt = open.attempt, .failed = !m.processed};
  // The pause doubles, so that a short outage does not turn jobs into dead letters.
  if (finish.failed) finish.pause = settings_.retry_pause * (1 << std::min(finish.attempt - 1, 5u));
  step.send(queue_, finish);
  take_jobs(step);
}

void QueueLibrary::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  publisher_.record_history(settings.history);
  publisher_.configure(step, Acks::all, settings.linger);
  take_jobs(step);
}

}  // namespace messaging
