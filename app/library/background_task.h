// Runs one function on its own thread, with progress and cancellation, and keeps its result or its
// error.
#pragma once
#include <atomic>
#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <thread>
#include <utility>

namespace library {

// The state that a running function shares with its owner. Any thread may use it.
class Task {
 public:
  // `wake` is called on the task's thread when there is something new to show.
  explicit Task(std::function<void()> wake = {}) : wake_(std::move(wake)) {}

  void cancel() { cancelled_ = true; }
  const std::atomic<bool>& cancelled() const { return cancelled_; }
  void throw_if_cancelled() const {
    if (cancelled_) throw CancelledException{};
  }

  // From 0 to 1.
  double progress() const { return progress_; }
  // Wakes the owner once per percent, so it may be called often.
  void set_progress(double fraction) {
    const double previous = progress_.exchange(fraction);
    if (static_cast<int>(previous * 100) != static_cast<int>(fraction * 100)) notify_owner();
  }
  // For analyses that are cancelled by an exception from their progress callback.
  std::function<void(double)> progress_callback() {
    return [this](double fraction) {
      throw_if_cancelled();
      set_progress(fraction);
    };
  }

  void notify_owner() const {
    if (wake_) wake_();
  }

 protected:
  // Not a std::exception, so that it passes the function's own error handlers.
  struct CancelledException {};

 private:
  const std::function<void()> wake_;
  std::atomic<bool> cancelled_{false};
  std::atomic<double> progress_{0};
};

template <class T>
class BackgroundTask : public Task {
 public:
  using Function = std::function<T(Task&)>;

  explicit BackgroundTask(Function function, std::function<void()> on_change = {})
      : Task(std::move(on_change)), thread_(&BackgroundTask::run, this, std::move(function)) {}
  ~BackgroundTask() {
    cancel();
    wait();
  }

  bool done() const { return done_; }
  // Only for the owner.
  void wait() {
    if (thread_.joinable()) thread_.join();
  }
  // Null until the function has returned, and if it threw.
  T* result() { return done_ && result_ ? &*result_ : nullptr; }
  // The message of the exception that ended the function. Empty if there was none, or if
  // throw_if_cancelled() threw it.
  std::string error() const { return done_ ? error_ : ""; }

 private:
  void run(const Function& function) {
    try {
      result_ = function(*this);
    } catch (const CancelledException&) {
      // There is neither a result nor an error.
    } catch (const std::exception& exception) {
      error_ = exception.what();
    }
    done_ = true;
    notify_owner();
  }

  std::optional<T> result_;  // This and error_ belong to the thread until done_ is set.
  std::string error_;
  std::atomic<bool> done_{false};
  std::thread thread_;  // Declared last so that it starts after the other members exist.
};

}  // namespace library
