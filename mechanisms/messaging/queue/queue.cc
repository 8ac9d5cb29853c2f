#include "mechanisms/messaging/queue/queue.h"

#include <algorithm>

namespace messaging {

core::Contract QueueSettings::contract(const core::GroupContext& group) const {
  core::Contract result{.offer = group.declared};
  result.offer.has_one_topic = true;
  if (group.nodes > 1)
    result.error = "a plain work queue has one node. For several, set `replicated = true`";
  return result;
}

void Queue::Durable::apply(const SaveJobs& save) {
  if (save.last.producer != 0) producers[save.last.producer] = save.last;
  if (producers.size() > kMaxProducers)
    producers.erase(std::ranges::min_element(producers, {},
                                             [](const auto& entry) { return entry.second.job; }));
  for (const StoredJob& job : save.jobs) {
    jobs[job.id] = job;
    next = std::max(next, job.id + 1);
  }
}

void Queue::Durable::write_snapshot(core::Step& step) const {
  step.persist(SaveCounts{.next = next, .finished = finished});
  SaveJobs record;
  for (const auto& [id, job] : jobs) record.jobs.push_back(job);
  step.persist(record);
  for (const auto& [producer, last] : producers) step.persist(SaveJobs{.last = last, .jobs = {}});
}

Queue::Queue(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self), names_(roster.names), settings_(settings), durable_(std::move(durable)) {}

// Workers may still hold jobs from before the crash, so hide those as if they had just been
// delivered.
void Queue::start(Step& step) {
  for (const auto& [id, job] : durable_.jobs) {
    if (job.dead) continue;
    if (job.attempts == 0) enqueue(job);
    else schedule_redelivery(step, id, settings_.visibility_timeout);
  }
  report_metrics(step);
}

void Queue::enqueue(const StoredJob& job) {
  (job.message.urgent ? urgent_ : waiting_).push_back(job.id);
}

void Queue::schedule_redelivery(Step& step, JobId job, core::Duration rest) {
  hidden_[job] = step.now + rest;
  if (!settings_.flaws.forget_timeout) step.set_timer(TimerKind::back, job, rest);
}

void Queue::on_message(Step& step, core::NodeId from, const AskLeaders&) {
  step.send(from, Leaders{.version = 1,
                          .leaders = {core::kNobody, id_},
                          .topics = {{kEventsTopic, {.first = 1, .count = 1}}}});
}

void Queue::on_message(Step& step, core::NodeId from, const Produce& m) {
  const auto answer = [&](Status status, JobId first) {
    if (m.acks != Acks::none)
      step.send(from, ProduceReply{.number = m.number, .status = status, .offset = first});
  };
  const std::uint64_t last = m.sequence + m.messages.size() - 1;
  if (m.messages.empty()) return answer(Status::ok, durable_.next);
  if (const auto producer = durable_.producers.find(m.producer);
      producer != durable_.producers.end() && last <= producer->second.sequence)
    return answer(Status::ok,
                  producer->second.job -
                      std::min(producer->second.job, producer->second.sequence - m.sequence));
  if (waiting_.size() + urgent_.size() >= settings_.capacity) {
    step.count(kFull);
    return answer(Status::full, 0);
  }
  const JobId first = durable_.next;
  SaveJobs save{.last = {m.producer, last, first + m.messages.size() - 1}, .jobs = {}};
  for (const Message& message : m.messages)
    save.jobs.push_back({first + save.jobs.size(), message, 0, false});
  durable_.apply(save);
  if (!settings_.flaws.keep_in_memory) step.persist(save);
  for (const StoredJob& job : save.jobs) enqueue(job);
  answer(Status::ok, first);
  dispatch_jobs(step);
}

void Queue::on_message(Step& step, core::NodeId from, const TakeJob& m) {
  std::erase_if(idle_, [&](const IdleWorker& idle_worker) {
    return idle_worker.node == from && idle_worker.number <= m.number;
  });
  idle_.push_back({.node = from, .number = m.number, .most = std::max(m.most, 1u)});
  dispatch_jobs(step);
}

// Counts an attempt. Jobs that have none left become dead letters on the way.
std::optional<JobId> Queue::take_next_job(Step& step) {
  while (!waiting_.empty() || !urgent_.empty()) {
    std::deque<JobId>& from = urgent_.empty() ? waiting_ : urgent_;
    StoredJob& job = durable_.jobs.at(from.front());
    from.pop_front();
    job.dead = job.attempts >= settings_.max_attempts && !settings_.flaws.retry_forever;
    if (!job.dead && ++job.attempts > 1) step.count(kAgain);
    step.persist(SaveJobs{.last = {}, .jobs = {job}});
    if (!job.dead) return job.id;
    step.log("job " + std::to_string(job.id) + " is a dead letter after " +
             std::to_string(job.attempts) + " attempts");
  }
  return std::nullopt;
}

void Queue::dispatch_jobs(Step& step) {
  while (!idle_.empty()) {
    std::optional<JobId> next = take_next_job(step);
    if (!next) break;
    const IdleWorker worker = idle_.front();
    idle_.pop_front();
    for (std::uint32_t count = 1; next; ++count) {
      const StoredJob& job = durable_.jobs.at(*next);
      next = count < worker.most ? take_next_job(step) : std::nullopt;
      holders_[job.id] = worker.node;
      step.send(worker.node, Job{.number = worker.number,
                                 .job = job.id,
                                 .attempt = job.attempts,
                                 .message = job.message,
                                 .more = next.has_value()});
      schedule_redelivery(step, job.id, settings_.visibility_timeout);
    }
  }
  report_metrics(step);
}

void Queue::on_message(Step& step, core::NodeId, const FinishJob& m) {
  const auto job = durable_.jobs.find(m.job);
  if (job == durable_.jobs.end()) return;  // Another worker finished it first.
  if (m.failed) {
    // It is already with another worker, or waiting.
    if (job->second.attempts != m.attempt || !hidden_.contains(m.job)) return;
    holders_.erase(m.job);
    return schedule_redelivery(
        step, m.job,
        std::max(settings_.retry_delay, std::min<core::Duration>(m.pause, std::chrono::hours(24))));
  }
  for (auto* line : {&waiting_, &urgent_}) std::erase(*line, m.job);
  hidden_.erase(m.job);
  holders_.erase(m.job);
  step.cancel_timer(TimerKind::back, m.job);
  durable_.apply(DeleteJob{m.job});
  step.persist(DeleteJob{m.job});
  step.count(kFinished);
  report_metrics(step);
}

void Queue::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (hidden_.erase(timer.key) == 0) return;
  if (holders_.erase(timer.key) > 0) step.count(kTimedOut);
  enqueue(durable_.jobs.at(timer.key));
  dispatch_jobs(step);
}

void Queue::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  dispatch_jobs(step);
}

std::string Queue::on_admin_command(Step& step, std::string_view command_line) {
  if (command_line != "revive") return "expected: revive";
  for (auto& [id, job] : durable_.jobs) {
    if (!job.dead) continue;
    job.dead = false;
    job.attempts = 0;
    step.persist(SaveJobs{.last = {}, .jobs = {job}});
    enqueue(job);
  }
  dispatch_jobs(step);
  return "";
}

void Queue::report_metrics(Step& step) {
  step.gauge(kWaiting, static_cast<double>(waiting_.size() + urgent_.size()));
  step.gauge(kOut, static_cast<double>(hidden_.size()));
  step.gauge(kDead, static_cast<double>(durable_.jobs.size() - waiting_.size() - urgent_.size() -
                                        hidden_.size()));
}

Queue::Insides Queue::insides() const {
  Insides shown{static_cast<std::uint32_t>(waiting_.size() + urgent_.size()),
                static_cast<std::uint32_t>(urgent_.size()),
                static_cast<std::uint32_t>(hidden_.size()),
                static_cast<std::uint32_t>(idle_.size()),
                settings_.capacity,
                durable_.finished,
                {}};
  if (shown.waiting + shown.out < durable_.jobs.size())
    for (const auto& [id, job] : durable_.jobs)
      if (job.dead && shown.dead.size() < 8) shown.dead.push_back(id);
  for (const auto& [job, worker] : holders_) {
    if (shown.in_flight.size() == 8) break;
    shown.in_flight.push_back({"job " + std::to_string(job),
                               {names_.display_name(worker) + " attempt " +
                                std::to_string(durable_.jobs.at(job).attempts)},
                               {}});
  }
  return shown;
}

// After a pause, timers wait their turn behind messages, so only time spent working counts.
// An overloaded queue is always late with some job, but not for long with the same.
std::optional<JobId> QueueInvariants::find_forgotten_job(const Queue& node, LastState& last,
                                                         const core::GroundTruth& truth) {
  constexpr core::Duration kLongestStep = std::chrono::milliseconds(100), kGrace = 3 * kLongestStep;
  // Timers measure elapsed time, so a deadline from before the clock was set says nothing about the
  // present clock.
  const std::uint64_t times_set = truth.clock_change_count(node.id());
  if (std::exchange(last.times_set, times_set) != times_set)
    last.old_deadlines = node.hidden_jobs();
  const core::Duration passed = truth.now() - std::exchange(last.checked, truth.now());
  std::optional<JobId> oldest;
  core::Time deadline = truth.clock(node.id());
  for (const auto& [job, back] : node.hidden_jobs()) {
    const auto old = last.old_deadlines.find(job);
    if (back >= deadline || (old != last.old_deadlines.end() && old->second == back)) continue;
    oldest = job;
    deadline = back;
  }
  const bool is_same = oldest && std::exchange(last.oldest_overdue, deadline) == deadline;
  last.overdue_for = is_same ? last.overdue_for + std::min(passed, kLongestStep) : core::Duration{};
  return last.overdue_for > kGrace ? oldest : std::nullopt;
}

std::string QueueInvariants::after(std::span<const Queue* const> nodes, std::size_t stepped,
                                   const core::GroundTruth& truth) {
  last_states_.resize(nodes.size());
  if (nodes[stepped] == nullptr) return "";
  const Queue& node = *nodes[stepped];
  LastState& last = last_states_[stepped];
  last.finished = std::max(last.finished, node.finished_count());
  const JobId accepted = std::max(last.accepted, node.accepted_count());
  last.accepted = accepted;
  if (accepted - last.finished != node.jobs().size())
    return "No job is lost: " + std::to_string(accepted) + " jobs were accepted and " +
           std::to_string(last.finished) + " finished, and there are " +
           std::to_string(node.jobs().size());
  if (const auto job = find_forgotten_job(node, last, truth))
    return "Redelivery: job " + std::to_string(*job) +
           " is hidden for longer than the visibility timeout";
  if (std::exchange(last.max_attempts, node.max_attempts()) != node.max_attempts()) {
    last.old_attempts.clear();
    for (const auto& [job, back] : node.hidden_jobs())
      last.old_attempts.emplace(job, node.jobs().at(job).attempts);
  }
  for (const auto& [job, back] : node.hidden_jobs())
    if (const auto attempts = node.jobs().at(job).attempts;
        attempts > node.max_attempts() && !last.old_attempts.contains({job, attempts}))
      return "Bounded attempts: job " + std::to_string(job) + " has had " +
             std::to_string(attempts) + " attempts, and " + std::to_string(node.max_attempts()) +
             " are allowed";
  return "";
}

}  // namespace messaging
