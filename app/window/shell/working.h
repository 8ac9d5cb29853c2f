// Runs a long task, such as re-running a run many times, on a background thread with a progress bar and a Cancel button. The
// window applies the result between frames.
#pragma once
#include <atomic>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "labs/analysis/compare/figures.h"

namespace window {

class Working {
 public:
  using Outcome = std::function<void()>;  // Runs on the UI thread.
  // Runs on the background thread. It reports progress through the callback, which also aborts it on cancellation.
  using Work = std::function<Outcome(const compare::Progress& told)>;
  // If the work throws, its outcome calls `failed` with the message, which is empty after cancellation. `wake` requests a frame
  // from any thread.
  Working(std::string title, Work work, std::function<void(const std::string&)> failed, std::function<void()> wake);
  ~Working();  // Cancels.
  Working(const Working&) = delete;
  Working& operator=(const Working&) = delete;

  void cancel() { cancelled_ = true; }
  // Returns the outcome once the work has finished.
  std::optional<Outcome> take();
  // Draw the progress bar and button in the current window, or in a centred dialog.
  void draw_inside(double seconds);
  void draw(double seconds);

 private:
  struct Cancelled {};
  Outcome outcome(const Work& work, const std::function<void(const std::string&)>& failed);

  const std::string title_;
  std::function<void()> wake_;
  std::atomic<bool> cancelled_{false};
  std::atomic<double> part_{0};
  double waited_ = 0;
  std::mutex mutex_;
  std::optional<Outcome> outcome_;
  std::thread thread_;  // Declared last so that it starts after the other members exist.
};

}  // namespace window
