// How many bytes of large requests and replies may be in the cluster at once. One thread runs the
// gateways and all nodes, so every small request waits for the copying that large ones cause. The
// window therefore shrinks while that thread is busy for more than half of the time, and grows
// again when it is not (additive increase, multiplicative decrease: Chiu and Jain, 1989).
#pragma once
#include <time.h>

#include <algorithm>
#include <chrono>

namespace gateways {

class BulkWindow {
 public:
  // Must be called on the world's thread.
  std::size_t current_limit_bytes() {
    const Clock::time_point now = Clock::now();
    if (now - measured_at_ < kPeriod) return bytes_;
    const Clock::duration busy = thread_cpu_time();
    bytes_ = 2 * (busy - busy_) > now - measured_at_ ? bytes_ / 2 : std::min(bytes_ + kStep, kMax);
    measured_at_ = now;
    busy_ = busy;
    return bytes_;
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr std::size_t kMax = 2u << 20;
  static constexpr std::size_t kStep = 64 * 1024;
  static constexpr auto kPeriod = std::chrono::milliseconds(10);

  static Clock::duration thread_cpu_time() {
    timespec used{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
  }

  std::size_t bytes_ = 4 * kStep;
  Clock::time_point measured_at_{};
  Clock::duration busy_{};
};

}  // namespace gateways
