#include "mechanisms/streams/processing/job.h"

#include "mechanisms/streams/processing/batch_reference.h"

namespace streams {

void Job::Durable::apply(const Checkpoint& write) {
  checkpoint = write;
  output = write.output;
  if (!write.snapshot.barriers.empty())
    input.truncate(write.snapshot.barriers.back().position.offset, write.snapshot.state);
}

void Job::Durable::write_snapshot(Step& step) const {
  step.persist(AttemptEpoch{epoch});
  step.persist(checkpoint);
  step.persist(output);
  step.persist(input);
  DurableOutbox::write_snapshot(step);
}

Job::Job(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self),
      identity_(roster.identity),
      group_(roster.group),
      names_(roster.names),
      settings_(settings),
      upstreams_(roster, {}),
      results_({std::exchange(durable.entries, {})}),
      data_(std::move(durable)) {
  if (roster.self != roster.peers.front()) return;
  for (const core::Connection& connection : roster.upstream)
    if (!connection.calls && !connection.subscribes)
      for (const core::NodeId worker : connection.nodes) workers_[worker] = {};
}

void Job::start(Step& step) {
  if (workers_.empty()) return;
  polled_at_ = step.now;
  start_new_attempt(step, "the job was down");
  upstreams_.start(step);
  if (identity_ != core::kNobody)
    step.send(identity_, interfaces::StartChecking{.needs_own_token = true});
  results_.start(step);
  subscribe(step);
  send_results(step);
  step.set_timer(JobTimer::poll, settings_.poll);
}

void Job::on_settings(Step& step, const Settings& settings) {
  const Settings old = std::exchange(settings_, settings);
  if (old.query != settings.query || old.buffer != settings.buffer)
    start_new_attempt(step, "the job was changed");
  else if (old.checkpoint_every > 0s && settings.checkpoint_every == 0s)
    start_new_attempt(step, "checkpoints were switched off");
}

void Job::on_timer(Step& step, core::Timer<JobTimer>) {
  step.set_timer(JobTimer::poll, settings_.poll);
  if (results_.is_full()) return;  // Backpressure from a store or topic that takes nothing.
  advance_input(step);
  if (const std::string reason = reason_to_restart(); !reason.empty())
    start_new_attempt(step, reason);
  since_trigger_ += std::max(settings_.poll, step.now - std::exchange(polled_at_, step.now));
  if (settings_.checkpoint_every > 0s && since_trigger_ >= settings_.checkpoint_every &&
      triggered_ == completed_) {
    ++triggered_;
    since_trigger_ = {};
  }
  for (auto& [id, worker] : workers_) {
    worker.silent += settings_.poll;
    if (worker.receiver.try_request(step.now)) step.send(id, make_poll_request(worker));
  }
}

std::string Job::reason_to_restart() const {
  std::uint32_t available = 0;
  for (const auto& [id, worker] : workers_) {
    if (worker.task && !alive(worker)) return names_.display_name(id) + " does not answer";
    available += alive(worker);
  }
  return tasks_ == std::min(available, settings_.parallelism) ? "" : "rescaling";
}

void Job::on_message(Step& step, core::NodeId from, const AttemptFailed& m) {
  const auto worker = workers_.find(from);
  if (worker == workers_.end()) return;
  worker->second.silent = {};
  if (m.epoch < data_.epoch || !worker->second.task) return;
  // After a wiped disk, skip the epoch that the worker is in.
  data_.epoch = m.epoch + (m.epoch > data_.epoch);
  start_new_attempt(step, names_.display_name(from) + " or one of its sources lost its state");
}

void Job::start_new_attempt(Step& step, const std::string& reason) {
  save(step, AttemptEpoch{data_.epoch + 1});
  reader_.stop();
  tasks_ = 0;
  for (auto& [id, worker] : workers_) {
    worker = {worker.silent};
    if (alive(worker) && tasks_ < settings_.parallelism) worker.task = tasks_++;
  }
  triggered_ = completed_ = 0;
  since_trigger_ = {};
  before_barrier_.clear();
  after_barrier_.clear();
  if (data_.epoch == 1) return;
  step.count(metrics::kRestarts);
  step.log("restarts from checkpoint " + std::to_string(data_.checkpoint.number) +
           " with parallelism " + std::to_string(tasks_) + ": " + reason);
}

PollResults Job::make_poll_request(const WorkerState& worker) const {
  PollResults poll{.epoch = data_.epoch,
                   .next = worker.receiver.next_sequence(),
                   .checkpoint = triggered_,
                   .deployed = worker.deployed};
  if (worker.deployed || !worker.task) return poll;
  poll.task =
      TaskAssignment{settings_.query, *worker.task, tasks_, settings_.buffer, reads_topics()};
  poll.restore = {data_.checkpoint.snapshot.barriers,
                  data_.checkpoint.window_state_for(settings_.query)};
  std::size_t tasks = tasks_;
  if (settings_.flaws.skip_state_migration) tasks = data_.checkpoint.tasks;
  std::erase_if(poll.restore.state,
                [&](const auto& open) { return task_of(open.first.key, tasks) != *worker.task; });
  return poll;
}

void Job::on_message(Step& step, core::NodeId from, const WindowResults& m) {
  if (!workers_.contains(from)) return;
  WorkerState& worker = workers_[from];
  worker.silent = {};
  if (m.epoch != data_.epoch) return;
  if (m.first > worker.receiver.next_sequence())
    return start_new_attempt(step, "the job lost its disk");
  worker.deployed = true;
  for (const RowBatch& batch : worker.receiver.accept(m.first, m.batches)) {
    if (!batch.rows.empty()) receive_rows(step, worker, batch.rows);
    if (!batch.snapshot || !worker.task || triggered_ == completed_) continue;
    worker.snapshot = batch.snapshot;
    commit_if_complete(step);
  }
  send_results(step);
}

void Job::receive_rows(Step& step, const WorkerState& worker, const std::vector<ResultRow>& rows) {
  if (settings_.checkpoint_every == 0s || settings_.flaws.publish_early)
    return save(step, publish(step, rows));
  auto& waiting = worker.snapshot ? after_barrier_ : before_barrier_;
  waiting.insert(waiting.end(), rows.begin(), rows.end());
}

void Job::commit_if_complete(Step& step) {
  for (const auto& [id, worker] : workers_)
    if (worker.task && !worker.snapshot) return;
  Checkpoint checkpoint{.number = data_.checkpoint.number + 1,
                        .tasks = tasks_,
                        .query = settings_.query,
                        .snapshot = {},
                        .output = publish(step, before_barrier_)};
  for (auto& [id, worker] : workers_) {
    if (!worker.snapshot) continue;
    // The same for all workers.
    checkpoint.snapshot.barriers = std::move(worker.snapshot->barriers);
    checkpoint.snapshot.state.merge(worker.snapshot->state);
    worker.snapshot.reset();
  }
  save(step, checkpoint);
  before_barrier_ = std::exchange(after_barrier_, {});
  completed_ = triggered_;
  step.count(metrics::kCheckpoints);
  step.gauge(metrics::kCheckpointTime, core::to_ms(since_trigger_));
}

// Returns the output with these rows added. They become visible when it is saved.
OutputSummary Job::publish(Step& step, const std::vector<ResultRow>& rows) {
  OutputSummary output = data_.output;
  if (rows.empty()) return output;
  Millis oldest = rows.front().window.until;
  for (const ResultRow& row : rows) {
    output.add(row);
    oldest = std::min(oldest, row.window.until);
  }
  queue_results(step, rows);
  update_sketches(step, rows, output);
  step.count(metrics::kRows, static_cast<double>(rows.size()));
  step.timing(metrics::kLatency, std::max(0.0, core::to_ms(step.now - core::kStart) - oldest));
  return output;
}

Job::Insides Job::insides() const {
  const OutputSummary& output = data_.output;
  return {.attempt = data_.epoch,
          .checkpoint = data_.checkpoint.number,
          .uncommitted = before_barrier_.size() + after_barrier_.size(),
          // The sketches themselves are too large to record after every step.
          .published = {output.rows, output.count, output.sum, output.checksum, output.windows},
          .sketches = sketch_report_};
}

core::RoleInfo Job::role_info() const {
  if (workers_.empty()) return {"idle", 0};
  if (triggered_ > completed_ && since_trigger_ > settings_.timeout) return {"lagging", 0};
  return {completed_ == 0 && data_.epoch > 1 && settings_.checkpoint_every > 0s ? "recovering"
                                                                                : "running",
          0};
}

// By induction: each checkpoint follows from the previous one, and the first from an empty state.
std::string Job::Invariants::after(std::span<const Job* const> nodes, std::size_t) {
  const Job* const job = nodes.front();
  if (job == nullptr || job->data_.checkpoint.number == previous_.number) return "";
  const Checkpoint& latest = job->data_.checkpoint;
  const Checkpoint before = std::exchange(previous_, latest);
  if (!job->settings_.verify || latest.number != before.number + 1) return "";
  const std::string difference = compare_with_batch_run(before, latest);
  return difference.empty() ? "" : "Every event counts exactly once: " + difference;
}

}  // namespace streams
