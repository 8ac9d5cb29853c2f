#include "app/library/comparison.h"

#include <algorithm>

namespace library {

Comparison::Comparison(std::vector<Wanted> runs, std::function<void()> on_change, std::string alignment)
    : on_change_(std::move(on_change)), alignment_(std::move(alignment)) {
  start(std::move(runs));
}

// Reads the runs, then aligns all that have been read.
void Comparison::start(std::vector<Wanted> runs) {
  task_.reset();
  task_will_align_ = true;
  const auto compare_runs = [this, runs = std::move(runs)](Task& task) {
    const double share = 0.8 / static_cast<double>(std::max<std::size_t>(1, runs.size()));
    for (std::size_t i = 0; i < runs.size(); ++i) read(runs[i], share * static_cast<double>(i), share, task);
    while (align_runs(task)) {}
    return std::monostate{};
  };
  task_ = std::make_unique<BackgroundTask<std::monostate>>(compare_runs, on_change_);
}

std::shared_ptr<const Compared> Comparison::known() const {
  const std::lock_guard lock(mutex_);
  return known_;
}

std::optional<Comparison::Work> Comparison::work() const {
  if (task_->done()) return std::nullopt;
  const std::lock_guard lock(mutex_);
  return Work{status_, task_->progress()};
}

void Comparison::align(const std::string& alignment) {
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
  task.wake();
}

void Comparison::publish(const std::function<void(Compared&)>& change) {
  {
    const std::lock_guard lock(mutex_);
    auto next = std::make_shared<Compared>(*known_);
    change(*next);
    known_ = std::move(next);
  }
  if (on_change_) on_change_();
}

void Comparison::read(const Wanted& wanted, double from, double share, Task& task) {
  task.set_progress(from);
  set_status("Reading " + wanted.name, task);
  const auto report = task.progress_callback();
  const auto run = compare::read_run(
      wanted.path, wanted.name, &task.cancelled(), [&](double part) { report(from + share * part); }, wanted.recording);
  task.throw_if_cancelled();
  publish([&](Compared& all) { all.runs.push_back(run); });
}

// Returns false if there was nothing to do.
bool Comparison::align_runs(Task& task) {
  std::unique_lock lock(mutex_);
  task_will_align_ = std::exchange(needs_alignment_, false) && baseline_ < known_->runs.size();
  if (!task_will_align_) return false;
  const std::string alignment = alignment_;
  const std::size_t baseline = baseline_;
  const auto runs = known_->runs;
  lock.unlock();
  task.set_progress(0.8);
  set_status("Aligning runs and finding where they diverge", task);
  const auto report = task.progress_callback();
  Compared all = compare::compared(runs, baseline, alignment, [&](double part) { report(0.8 + 0.2 * part); });
  publish([&](Compared& known) { known = std::move(all); });
  return true;
}

}  // namespace library
