// A background task whose result can be shown while it grows.
#pragma once
#include <mutex>

#include "app/library/background_task.h"

namespace window {

template <class T>
class StreamingTask {
 public:
  using Publish = std::function<void(const T&)>;
  using GoOn = std::function<bool()>;
  using Function = std::function<T(const Publish&, const GoOn&)>;

  StreamingTask(const Function& function, const std::function<void()>& wake)
      : task_([this, function](library::Task& task) { return run(function, task); }, wake) {}

  // Nothing below changes except here. Returns true if the result has.
  bool poll() {
    is_running_ = !task_.done();
    const std::lock_guard lock(mutex_);
    if (!published_) return false;
    latest_ = std::exchange(published_, std::nullopt);
    return true;
  }
  const T* latest() const { return latest_ ? &*latest_ : nullptr; }
  bool is_running() const { return is_running_; }
  std::string error() const { return is_running_ ? "" : task_.error(); }
  void cancel() { task_.cancel(); }

 private:
  bool run(const Function& function, library::Task& task) {
    const Publish publish = [&](const T& so_far) {
      const std::lock_guard lock(mutex_);
      published_ = so_far;
      task.notify_owner();
    };
    publish(function(publish, [&] { return !task.cancelled(); }));
    return true;
  }

  std::mutex mutex_;
  std::optional<T> published_, latest_;  // The mutex guards the first.
  bool is_running_ = true;
  library::BackgroundTask<bool> task_;  // Last, so that it ends first.
};

}  // namespace window
