// Ctrl-C handling for long commands: the first press stops and reports progress so far; the second
// exits immediately. So does a command that is still computing after 700 ms: run files and results
// are made to survive that. One that only waits, for a disk or another program, may finish.
#pragma once
#include <atomic>

namespace cli {

// Also read by worker threads.
inline std::atomic<bool> interrupted{false};
static_assert(std::atomic<bool>::is_always_lock_free, "a signal handler must not block");

class InterruptGuard {
 public:
  InterruptGuard();
  ~InterruptGuard();
  InterruptGuard(const InterruptGuard&) = delete;
  InterruptGuard& operator=(const InterruptGuard&) = delete;
};

}  // namespace cli
