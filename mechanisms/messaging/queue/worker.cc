#include "mechanisms/messaging/queue/worker.h"

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace messaging {

Worker::Worker(const core::Roster& roster, const Settings& settings, Durable)
    : id_(roster.self), queues_(roster.servers()), settings_(settings) {}

void Worker::start(Step& step) {
  number_ = step.numbers->take() << 32;  // Answers to what it asked before a crash are not for it.
  job_.number = number_;
  request_job(step);
}

void Worker::request_job(Step& step) {
  job_ = {job_.number, 0, 0, {}};
  if (queues_.empty()) return;
  ++number_;
  step.send(queues_[number_ % queues_.size()], TakeJob{number_});
  step.set_timer(TimerKind::attempt, settings_.timeout);
}

void Worker::on_message(Step& step, core::NodeId from, const Job& m) {
  // It has one. The queue will give this to somebody else.
  if (job_.job != 0 || m.job == 0) return;
  // Any request since the last job counts, or a job that crosses the next request would use up an
  // attempt for nothing.
  if (m.number <= job_.number || m.number > number_) return;
  step.cancel_timer(TimerKind::attempt);
  queue_ = from;
  job_ = m;
  // Jobs finish in any order, so each is a separate process in the history.
  const std::uint64_t process = std::uint64_t{id_} << 24 | step.numbers->take();
  operation_ = clients::make_operation_id(process, 1);
  step.invoke({operation_, process, core::Function::poll, "p1", "workers", "unordered"});
  if (settings_.acknowledge_first)
    step.send(queue_, FinishJob{.job = job_.job, .attempt = job_.attempt, .failed = false});
  step.set_timer(TimerKind::done, settings_.work);
}

void Worker::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::attempt) return request_job(step);
  if (job_.job != 0) finish_job(step);
}

void Worker::finish_job(Step& step) {
  const double drawn =
      static_cast<double>(core::fingerprint(0, job_.message.value) >> 11) * 0x1p-53;
  const bool failed = drawn < settings_.poison || step.rng->chance(settings_.failure_rate);
  if (failed) {
    ++failed_;
    step.complete({operation_, core::Outcome::failed, {}, {}, ""});
    step.count(clients::kFailed);
  } else {
    ++done_;
    step.complete({operation_,
                   core::Outcome::ok,
                   std::to_string(job_.job) + "=" + job_.message.value,
                   {},
                   ""});
    step.count(clients::kOperations);
  }
  if (!settings_.acknowledge_first)
    step.send(queue_, FinishJob{.job = job_.job, .attempt = job_.attempt, .failed = failed});
  request_job(step);
}

}  // namespace messaging
