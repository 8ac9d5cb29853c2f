#include "mechanisms/messaging/fanout/fork_join.h"

namespace fanout {
namespace {

core::Duration share_of(core::Duration work, double share) {
  return std::chrono::round<core::Duration>(work * share);
}

}  // namespace

void ForkJoin::start(core::Step& step) {
  if (!is_coordinator()) return;
  job_ = {};
  job_.number = step.rng->next();
  job_.began = step.now;
  step.cancel_timer(TimerKind::backup);
  step.work(TimerKind::fork, 0, share_of(settings_.work.draw(*step.rng), settings_.serial));
}

// The job starts over, so that each measurement belongs to one set of settings.
void ForkJoin::on_settings(core::Step& step, const Settings& settings) {
  settings_ = settings;
  start(step);
}

void ForkJoin::on_timer(core::Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::fork:
      return fork(step);
    case TimerKind::backup:
      return send_backup_tasks(step);
    case TimerKind::done:
      return finish_task(step);
  }
}

void ForkJoin::fork(core::Step& step) {
  job_.tasks = std::min(settings_.workers, static_cast<std::uint32_t>(roster_.peers.size()));
  for (std::uint32_t i = 0; i < job_.tasks; ++i) {
    job_.missing.insert(i);
    step.send(roster_.peers[i], Task{.job = job_.number, .index = i, .count = job_.tasks});
  }
  await_replies(step);
}

void ForkJoin::await_replies(core::Step& step) const {
  if (job_.missing.empty()) return;
  step.set_timer(
      TimerKind::backup,
      std::max<core::Duration>(std::chrono::milliseconds(1),
                               share_of(settings_.work.mean(), (1 - settings_.serial) / job_.tasks *
                                                                   settings_.backup_after)));
}

// Without an idle worker, a task goes to its first worker again: it may have been lost on the way.
void ForkJoin::send_backup_tasks(core::Step& step) {
  job_.retried = true;
  for (const std::uint32_t i : job_.missing) {
    step.send(job_.idle.empty() ? roster_.peers[i] : job_.idle.back(),
              Task{.job = job_.number, .index = i, .count = job_.tasks});
    if (!job_.idle.empty()) job_.idle.pop_back();
    step.count(kBackups);
  }
  await_replies(step);
}

// A task of another job cancels the one in progress.
void ForkJoin::on_message(core::Step& step, core::NodeId, const Task& m) {
  if (m.index >= m.count || (task_ && task_->job == m.job)) return;
  task_ = m;
  const double slowdown = step.rng->chance(settings_.stragglers) ? settings_.slowdown : 1;
  step.work(TimerKind::done, 0,
            share_of(settings_.work.draw(*step.rng), (1 - settings_.serial) / m.count * slowdown));
}

void ForkJoin::finish_task(core::Step& step) {
  if (!task_) return;
  TaskReply reply{*task_};
  for (std::uint64_t number = task_->index; number < kNumbers; number += task_->count)
    reply.sum += number;
  step.send(roster_.peers.front(), reply);
  task_.reset();
}

void ForkJoin::on_message(core::Step& step, core::NodeId from, const TaskReply& m) {
  if (m.task.job != job_.number || job_.missing.empty()) return;
  job_.idle.push_back(from);
  if (job_.missing.erase(m.task.index) == 0 && !settings_.flaws.count_replies) return;
  job_.sum += m.sum;
  if (++job_.replies < job_.tasks) return;
  result_ = job_.sum;
  step.count(kJobs);
  if (const double took = core::to_ms(step.now - job_.began); took > 0) {
    step.timing(kJobTime, took);
    step.gauge(kSpeedup, core::to_ms(settings_.work.mean()) / took);
  }
  step.gauge(kAmdahl, 1 / (settings_.serial + (1 - settings_.serial) / job_.tasks));
  start(step);
}

ForkJoin::Insides ForkJoin::insides() const {
  if (job_.tasks > 0) return {{static_cast<std::uint32_t>(job_.missing.size()), job_.tasks}};
  return {{task_ || is_coordinator() ? 1u : 0u, 1}};
}

std::string ForkJoin::Invariants::after(std::span<const ForkJoin* const> nodes,
                                        std::size_t stepped) {
  constexpr std::uint64_t kExpected = kNumbers * (kNumbers - 1) / 2;
  if (nodes[stepped] == nullptr || nodes[stepped]->result_.value_or(kExpected) == kExpected)
    return "";
  return "Every task counts once: the result is " + std::to_string(*nodes[stepped]->result_) +
         " instead of " + std::to_string(kExpected);
}

}  // namespace fanout
