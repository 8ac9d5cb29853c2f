#include "app/library/comparison.h"

#include <algorithm>

namespace library {

Comparison::Comparison(std::vector<RunSource> runs, std::function<void()> on_change,
                       std::string alignment)
    : on_change_(std::move(on_change)), alignment_(std::move(alignment)) {
  start(std::move(runs));
}

// Reads the runs, then aligns all that have been read.
void Comparison::start(std::vector<RunSource> runs) {
  task_.reset();
  task_will_align_ = true;
  const auto compare_runs = [this, runs = std::move(runs)](Task& task) {
    const double share = 0.8 / static_cast<double>(std::max<std::size_t>(1, runs.size()));
    for (std::size_t i = 0; i < runs.size(); ++i)
      load_run(runs[i], share * static_cast<double>(i), share, task);
    if (!runs.empty()) make_overview();
    while (align_runs(task)) {}
    return std::monostate{};
  };
  task_ = std::make_unique<BackgroundTask<std::monostate>>(compare_runs, on_change_);
}

std::shared_ptr<const RunComparison> Comparison::latest_result() const {
  const std::lock_guard lock(mutex_);
  return latest_result_;
}

std::shared_ptr<const overview::Overview> Comparison::overview() const {
  const std::lock_guard lock(mutex_);
  return overview_;
}

overview::Runs Comparison::readable_runs() const {
  overview::Runs runs = latest_result()->runs;
  std::erase_if(runs, [](const auto& run) { return !run->line; });
  return runs;
}

void Comparison::make_overview() {
  const overview::Runs runs = readable_runs();
  if (runs.empty()) return;
  auto made = std::make_shared<const overview::Overview>(overview::make_overview(runs));
  const std::lock_guard lock(mutex_);
  overview_ = std::move(made);
}

std::optional<Comparison::JobStatus> Comparison::job_status() const {
  if (task_->done()) return std::nullopt;
  const std::lock_guard lock(mutex_);
  return JobStatus{status_, task_->progress()};
}

void Comparison::set_alignment(const std::string& alignment) {
  {
    const std::lock_guard lock(mutex_);
    alignment_ = alignment;
  }
  realign();
}

void Comparison::set_baseline(std::size_t which) {
  {
    const std::lock_guard lock(mutex_);
    baseline_ = which;
  }
  realign();
}

void Comparison::realign() {
  {
    const std::lock_guard lock(mutex_);
    needs_alignment_ = true;
    if (task_will_align_ && !task_->cancelled() && !task_->done()) return;
  }
  start({});  // A cancelled read is not resumed.
}

void Comparison::set_status(const std::string& status, const Task& task) {
  task.throw_if_cancelled();
  {
    const std::lock_guard lock(mutex_);
    status_ = status;
  }
  task.notify_owner();
}

void Comparison::update_result(const std::function<void(RunComparison&)>& change) {
  {
    const std::lock_guard lock(mutex_);
    auto next = std::make_shared<RunComparison>(*latest_result_);
    change(*next);
    latest_result_ = std::move(next);
  }
  if (on_change_) on_change_();
}

void Comparison::load_run(const RunSource& wanted, double from, double share, Task& task) {
  task.set_progress(from);
  set_status("Reading " + wanted.name, task);
  const auto report = task.progress_callback();
  const auto run = compare::read_run(
      wanted.path, wanted.name, &task.cancelled(),
      [&](double part) { report(from + share * part); }, wanted.recording);
  task.throw_if_cancelled();
  update_result([&](RunComparison& all) { all.runs.push_back(run); });
}

// Returns false if there was nothing to do.
bool Comparison::align_runs(Task& task) {
  std::unique_lock lock(mutex_);
  task_will_align_ =
      std::exchange(needs_alignment_, false) && baseline_ < latest_result_->runs.size();
  if (!task_will_align_) return false;
  const std::string alignment = alignment_;
  const std::size_t baseline = baseline_;
  const auto runs = latest_result_->runs;
  lock.unlock();
  task.set_progress(0.8);
  set_status("Aligning runs and finding where they diverge", task);
  const auto report = task.progress_callback();
  RunComparison comparison = compare::compare_runs(runs, baseline, alignment,
                                                   [&](double part) { report(0.8 + 0.2 * part); });
  update_result([&](RunComparison& known) { known = std::move(comparison); });
  return true;
}

}  // namespace library
