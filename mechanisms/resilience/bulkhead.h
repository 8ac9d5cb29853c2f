// The bulkhead: limits concurrent calls to one dependency, so that a slow dependency cannot tie up
// all of the caller's workers. Nygard, Release It!, chapter 5; the two kinds follow resilience4j.
//   semaphore   At most `calls` at once. When full, a call waits up to `wait`, or is rejected
//               immediately if that is 0.
//   pool        Its own `workers` and a queue for `queue` calls. When both are full, a call is
//               rejected.
// Each tenant or user can have such a compartment to itself. It only does the accounting; its owner makes the admitted calls.
//
// Guarantees
//   1. At most `calls` (or `workers`) calls are inside a compartment.
//   2. Waiting calls enter in arrival order, unless their wait has expired.
#pragma once
#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace resilience {

enum class BulkheadType : std::uint8_t { semaphore, pool };
constexpr auto names(BulkheadType) { return std::array<std::string_view, 2>{"semaphore", "pool"}; }

enum class BulkheadScope : std::uint8_t { all, tenant, user };
constexpr auto names(BulkheadScope) {
  return std::array<std::string_view, 3>{"all", "tenant", "user"};
}

class Bulkhead {
 public:
  struct Settings {
    BulkheadType by = BulkheadType::semaphore;
    std::uint32_t calls = 25;
    core::Duration wait{};
    std::uint32_t workers = 4;
    std::uint32_t queue = 100;
    BulkheadScope per = BulkheadScope::all;
    FIELDS(Settings, by, calls, wait, workers, queue, per)
    static constexpr auto kDeclared = std::array{
        core::Setting{"by", "", "", "",
                      "Whether callers make their own calls (semaphore) or hand them to the "
                      "bulkhead's workers (pool)."},
        core::Setting{"calls", "1", "100000", "calls", "semaphore: maximum concurrent calls."},
        core::Setting{"wait", "0", "1h", "",
                      "semaphore: maximum wait for a free slot; 0: reject immediately."},
        core::Setting{"workers", "1", "100000", "workers", "pool: number of workers."},
        core::Setting{"queue", "0", "1000000", "calls",
                      "pool: maximum calls waiting for a worker."},
        core::Setting{
            "per", "", "", "",
            "Whether the limits apply to all calls together, or to each tenant or user."}};
  };
  using Id = std::uint64_t;  // The caller's ID for a call.
  using Compartment = std::uint64_t;
  enum class Admission : std::uint8_t { entered, waits, rejected };

  explicit Bulkhead(const Settings& settings) : settings_(settings) {}

  Admission enter(core::Time now, Id, Compartment = 0);
  // A call inside has finished. Returns the waiting call that takes its place, if any.
  std::optional<Id> leave(core::Time now, Compartment = 0);
  // Removes a waiting call that timed out or was cancelled. Returns false if it is not waiting.
  bool abandon(Id);

  std::uint32_t active_calls() const { return active_calls_; }
  std::uint32_t calls_in_fullest_compartment() const;
  std::size_t waiting_count() const { return queue_.size(); }
  std::uint32_t capacity() const {
    return settings_.by == BulkheadType::pool ? settings_.workers : settings_.calls;
  }

  friend bool operator==(const Bulkhead&, const Bulkhead&) = default;

 private:
  struct QueuedCall {
    Id id = 0;
    Compartment compartment = 0;
    core::Time until{};  // semaphore: the deadline for admission.
    friend bool operator==(const QueuedCall&, const QueuedCall&) = default;
  };

  Settings settings_;
  std::uint32_t active_calls_ = 0;
  std::map<Compartment, std::uint32_t> inside_;  // Only those that are in use.
  std::deque<QueuedCall> queue_;                 // In arrival order.
};

}  // namespace resilience
