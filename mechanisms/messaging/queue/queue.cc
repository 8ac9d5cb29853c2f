#include "mechanisms/messaging/queue/queue.h"

#include <algorithm>

namespace messaging {

void Queue::Durable::apply(const SaveJobs& save) {
  if (save.last.producer != 0) producers[save.last.producer] = save.last;
  for (const KeptJob& job : save.jobs) {
    jobs[job.id] = job;
    next = std::max(next, job.id + 1);
  }
}

void Queue::Durable::image(core::Step& step) const {
  step.persist(SaveNext{next});
  SaveJobs all;
  for (const auto& [id, job] : jobs) all.jobs.push_back(job);
  step.persist(all);
  for (const auto& [producer, last] : producers) step.persist(SaveJobs{last, {}});
}

Queue::Queue(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self), names_(roster.names), settings_(settings), kept_(std::move(durable)) {}

// Workers may still hold jobs from before the crash, so hide those as if they had just been delivered.
void Queue::start(Step& step) {
  for (const auto& [id, job] : kept_.jobs) {
    if (job.dead) continue;
    if (job.attempts == 0) wait(job);
    else comes_back(step, id, settings_.visibility_timeout);
  }
  sample(step);
}

void Queue::wait(const KeptJob& job) { (job.message.urgent ? urgent_ : waiting_).push_back(job.id); }

void Queue::comes_back(Step& step, JobId job, core::Duration rest) {
  hidden_[job] = step.now + rest;
  if (!settings_.flaws.forget_timeout) step.set_timer(Alarm::back, job, rest);
}

void Queue::on_message(Step& step, core::NodeId from, const AskLeaders&) { step.send(from, Leaders{1, {core::kNobody, id_}}); }

void Queue::on_message(Step& step, core::NodeId from, const Produce& m) {
  const auto answer = [&](Status status, JobId first) {
    if (m.acks != Acks::none) step.send(from, ProduceReply{m.number, status, first});
  };
  const std::uint64_t last = m.sequence + m.messages.size() - 1;
  if (m.messages.empty()) return answer(Status::ok, kept_.next);
  if (const auto known = kept_.producers.find(m.producer); known != kept_.producers.end() && last <= known->second.sequence)
    return answer(Status::ok, known->second.job - std::min(known->second.job, known->second.sequence - m.sequence));
  if (waiting_.size() + urgent_.size() >= settings_.room) {
    step.count(kFull);
    return answer(Status::full, 0);
  }
  const JobId first = kept_.next;
  SaveJobs save{{m.producer, last, first + m.messages.size() - 1}, {}};
  for (const Message& message : m.messages) save.jobs.push_back({first + save.jobs.size(), message, 0, false});
  kept_.apply(save);
  if (!settings_.flaws.keep_in_memory) step.persist(save);
  for (const KeptJob& job : save.jobs) wait(job);
  answer(Status::ok, first);
  hand_out(step);
}

void Queue::on_message(Step& step, core::NodeId from, const Take& m) {
  std::erase_if(idle_, [&](const Worker& one) { return one.node == from && one.number <= m.number; });
  idle_.push_back({from, m.number});
  hand_out(step);
}

void Queue::hand_out(Step& step) {
  while (!idle_.empty() && !(waiting_.empty() && urgent_.empty())) {
    std::deque<JobId>& from = urgent_.empty() ? waiting_ : urgent_;
    KeptJob& job = kept_.jobs.at(from.front());
    from.pop_front();
    if (job.attempts >= settings_.max_attempts && !settings_.flaws.try_for_ever) {
      job.dead = true;
      step.persist(SaveJobs{{}, {job}});
      step.log("job " + std::to_string(job.id) + " is a dead letter after " + std::to_string(job.attempts) + " attempts");
      continue;
    }
    if (++job.attempts > 1) step.count(kAgain);
    step.persist(SaveJobs{{}, {job}});
    const Worker worker = idle_.front();
    idle_.pop_front();
    holders_[job.id] = worker.node;
    step.send(worker.node, Job{worker.number, job.id, job.attempts, job.message});
    comes_back(step, job.id, settings_.visibility_timeout);
  }
  sample(step);
}

void Queue::on_message(Step& step, core::NodeId, const Finish& m) {
  const auto job = kept_.jobs.find(m.job);
  if (job == kept_.jobs.end()) return;  // Another worker finished it first.
  if (m.failed) {
    if (job->second.attempts != m.attempt || !hidden_.contains(m.job)) return;  // It is already with another worker, or waiting.
    holders_.erase(m.job);
    return comes_back(step, m.job, settings_.retry_delay);
  }
  for (auto* line : {&waiting_, &urgent_}) std::erase(*line, m.job);
  hidden_.erase(m.job);
  holders_.erase(m.job);
  step.cancel_timer(Alarm::back, m.job);
  kept_.jobs.erase(job);
  step.persist(RemoveJob{m.job});
  step.count(kFinished);
  ++finished_;
  sample(step);
}

void Queue::on_timer(Step& step, core::Timer<Alarm> timer) {
  if (hidden_.erase(timer.key) == 0) return;
  holders_.erase(timer.key);
  wait(kept_.jobs.at(timer.key));
  hand_out(step);
}

void Queue::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  hand_out(step);
}

std::string Queue::on_admin_command(Step& step, std::string_view words) {
  if (words != "revive") return "expected: revive";
  for (auto& [id, job] : kept_.jobs) {
    if (!job.dead) continue;
    job.dead = false, job.attempts = 0;
    step.persist(SaveJobs{{}, {job}});
    wait(job);
  }
  hand_out(step);
  return "";
}

void Queue::sample(Step& step) {
  step.gauge(kWaiting, static_cast<double>(waiting_.size() + urgent_.size()));
  step.gauge(kOut, static_cast<double>(hidden_.size()));
  step.gauge(kDead, static_cast<double>(kept_.jobs.size() - waiting_.size() - urgent_.size() - hidden_.size()));
}

Queue::Insides Queue::insides() const {
  Insides shown{static_cast<std::uint32_t>(waiting_.size() + urgent_.size()),
                static_cast<std::uint32_t>(urgent_.size()),
                static_cast<std::uint32_t>(hidden_.size()),
                static_cast<std::uint32_t>(idle_.size()),
                settings_.room,
                finished_,
                {}};
  if (shown.waiting + shown.out < kept_.jobs.size())
    for (const auto& [id, job] : kept_.jobs)
      if (job.dead && shown.dead.size() < 8) shown.dead.push_back(id);
  for (const auto& [job, worker] : holders_) {
    if (shown.in_flight.size() == 8) break;
    shown.in_flight.push_back({"job " + std::to_string(job),
                               {names_.in_words(worker) + " attempt " + std::to_string(kept_.jobs.at(job).attempts)},
                               {}});
  }
  return shown;
}

std::string QueueInvariants::after(std::span<const Queue* const> all, std::size_t stepped, const core::GroundTruth& truth) {
  known_.resize(all.size());
  for (std::size_t i = 0; i < all.size(); ++i)
    if (all[i] == nullptr) known_[i].seen = 0;
  if (all[stepped] == nullptr) return "";
  const Queue& node = *all[stepped];
  Known& known = known_[stepped];
  known.finished += node.finished() - known.seen;
  known.seen = node.finished();
  const JobId accepted = std::max(known.accepted, node.accepted());
  known.accepted = accepted;
  if (accepted - known.finished != node.jobs().size())
    return "No job is lost: " + std::to_string(accepted) + " jobs were accepted and " + std::to_string(known.finished) +
           " finished, and there are " + std::to_string(node.jobs().size());
  // Timers measure elapsed time, so a deadline from before the clock was set says nothing about the present clock.
  const std::uint64_t times_set = truth.times_set(node.id());
  if (std::exchange(known.times_set, times_set) != times_set) known.old_deadlines = node.hidden();
  const core::Time now = truth.clock(node.id());
  for (const auto& [job, back] : node.hidden()) {
    const auto old = known.old_deadlines.find(job);
    if (now > back + std::chrono::milliseconds(1) && (old == known.old_deadlines.end() || old->second != back))
      return "Redelivery: job " + std::to_string(job) + " is hidden for longer than the visibility timeout";
  }
  for (const auto& [job, back] : node.hidden())
    if (node.jobs().at(job).attempts > node.max_attempts())
      return "Bounded attempts: job " + std::to_string(job) + " is tried for the " +
             std::to_string(node.jobs().at(job).attempts) + "th time, and " + std::to_string(node.max_attempts()) +
             " are allowed";
  return "";
}

}  // namespace messaging
