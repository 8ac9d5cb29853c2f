// The bulkhead: limits concurrent calls to one dependency, so that a slow dependency cannot tie up
// all of the caller's workers. Nygard, Release It!, chapter 5; the two kinds follow resilience4j.
//   semaphore   At most `calls` at once. When full, a call waits up to `wait`, or is rejected
//               immediately if that is 0.
//   pool        Its own `workers` and a queue for `queue` calls. When both are full, a call is
//               rejected.
// It only does the accounting; its owner makes the admitted calls.
//
// Guarantees
//   1. At most `calls` (or `workers`) calls are inside.
//   2. Waiting calls enter in arrival order, unless their wait has expired.
#pragma once
#include <array>
#include <cstdint>
#include <deque>
#include <optional>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace resilience {

enum class BulkheadType : std::uint8_t { semaphore, pool };
constexpr auto names(BulkheadType) { return std::array<std::string_view, 2>{"semaphore", "pool"}; }

class Bulkhead {
 public:
  struct Settings {
    BulkheadType by = BulkheadType::semaphore;
    std::uint32_t calls = 25;
    core::Duration wait{};
    std::uint32_t workers = 4;
    std::uint32_t queue = 100;
    FIELDS(Settings, by, calls, wait, workers, queue)
    static constexpr auto kDeclared = std::array{
        core::Setting{"by", "", "", "",
                      "Whether callers make their own calls (semaphore) or hand them to the "
                      "bulkhead's workers (pool)."},
        core::Setting{"calls", "1", "100000", "calls", "semaphore: maximum concurrent calls."},
        core::Setting{"wait", "0", "1h", "",
                      "semaphore: maximum wait for a free slot; 0: reject immediately."},
        core::Setting{"workers", "1", "100000", "workers", "pool: number of workers."},
        core::Setting{"queue", "0", "1000000", "calls",
                      "pool: maximum calls waiting for a worker."}};
  };
  using Id = std::uint64_t;  // The caller's ID for a call.
  enum class Admission : std::uint8_t { entered, waits, rejected };

  explicit Bulkhead(const Settings& settings) : settings_(settings) {}

  Admission enter(core::Time now, Id);
  // A call inside has finished. Returns the waiting call that takes its place, if any.
  std::optional<Id> leave(core::Time now);
  // Removes a waiting call that timed out or was cancelled. Returns false if it is not waiting.
  bool abandon(Id);

  std::uint32_t active_calls() const { return active_calls_; }
  std::size_t waiting_count() const { return queue_.size(); }
  std::uint32_t capacity() const {
    return settings_.by == BulkheadType::pool ? settings_.workers : settings_.calls;
  }

  friend bool operator==(const Bulkhead&, const Bulkhead&) = default;

 private:
  struct QueuedCall {
    Id id = 0;
    core::Time until{};  // semaphore: the deadline for admission.
    friend bool operator==(const QueuedCall&, const QueuedCall&) = default;
  };

  Settings settings_;
  std::uint32_t active_calls_ = 0;
  std::deque<QueuedCall> queue_;  // In arrival order.
};

}  // namespace resilience
