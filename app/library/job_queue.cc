#include "app/library/job_queue.h"

#include <exception>

namespace library {

void JobQueue::post(std::function<void()> job) {
  {
    const std::lock_guard lock(mutex_);
    cancelled_ = false;
    jobs_.push_back(std::move(job));
  }
  changed_.notify_all();
  if (!thread_.joinable()) thread_ = std::thread([this] { run_jobs(); });
}

void JobQueue::run_jobs() {
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [&] { return stopping_ || !jobs_.empty(); });
    if (stopping_) return;
    const auto job = std::move(jobs_.front());
    jobs_.pop_front();
    busy_ = true;
    lock.unlock();
    try {
      job();
    } catch (const std::exception& why) {
      on_error_(why.what());
    }
    if (on_change_) on_change_();
    lock.lock();
    busy_ = false;
    status_.reset();
    changed_.notify_all();
  }
}

bool JobQueue::report_progress(const std::string& text, double fraction) {
  {
    const std::lock_guard lock(mutex_);
    status_ = Library::JobStatus{text, fraction};
  }
  if (on_change_) on_change_();
  return !cancelled_;
}

std::optional<Library::JobStatus> JobQueue::current_job_status() const {
  const std::lock_guard lock(mutex_);
  return status_;
}

bool JobQueue::has_pending() const {
  const std::lock_guard lock(mutex_);
  return !jobs_.empty();
}

void JobQueue::wait() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [&] { return jobs_.empty() && !busy_; });
}

void JobQueue::stop() {
  cancelled_ = true;
  {
    const std::lock_guard lock(mutex_);
    jobs_.clear();
    stopping_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

}  // namespace library
