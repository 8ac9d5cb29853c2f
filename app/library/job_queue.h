// Runs the library's slow jobs, one at a time and in order, on a thread that starts with the first
// job.
#pragma once
#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "app/library/library.h"

namespace library {

class JobQueue {
 public:
  // `on_error` gets the message of an exception that ended a job, on the queue's thread.
  explicit JobQueue(std::function<void(const std::string&)> on_error)
      : on_error_(std::move(on_error)) {}
  ~JobQueue() { stop(); }

  // Called on the queue's thread when a job makes progress or ends.
  void on_change(std::function<void()> call) { on_change_ = std::move(call); }

  void post(std::function<void()> job);
  bool has_pending() const;  // Jobs that have not started.
  void cancel() { cancelled_ = true; }
  bool cancelled() const { return cancelled_; }
  void wait();  // Blocks until idle.
  void stop();  // Cancels the current job, drops the others, and joins the thread.

  // For the current job. Returns false if it should stop.
  bool report_progress(const std::string& text, double fraction);
  std::optional<Library::JobStatus> current_job_status() const;

 private:
  void run_jobs();

  const std::function<void(const std::string&)> on_error_;
  std::function<void()> on_change_;
  std::atomic<bool> cancelled_{false};
  std::thread thread_;

  mutable std::mutex mutex_;  // Guards everything below.
  std::condition_variable changed_;
  std::deque<std::function<void()>> jobs_;
  bool busy_ = false;
  bool stopping_ = false;
  std::optional<Library::JobStatus> status_;
};

}  // namespace library
