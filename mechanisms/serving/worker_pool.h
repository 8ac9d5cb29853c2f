// A pool of workers with a queue. Overload is real here: a request waits if all workers are busy,
// and is rejected if the queue is full. In Kendall's notation, A/S/c/K with K = workers + queue
// (Kleinrock, Queueing Systems, volume 1, 1975). It handles tickets, not requests; request_queue.h
// connects it to a node. A worker is a thread, and not a core: it limits how many requests are under
// way, and how long their work takes is up to the node's machine.
//
// Guarantees
//   1. No ticket starts while all workers are busy, and none waits while one is free.
//   2. Every started or waiting ticket leaves exactly once: through `release`, or in a list of shed
//      or late tickets.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/resilience/shedding_queue.h"

namespace serving {

using Ticket = std::uint64_t;

class WorkerPool {
 public:
  struct Settings {
    static constexpr bool kFlattenSettings = true;
    std::uint32_t workers = 8;
    core::Distribution time = core::Distribution::exponential(std::chrono::milliseconds(1));
    bool drop_late = true;
    resilience::SheddingQueue::Settings queue;
    FIELDS(Settings, workers, time, drop_late, queue)
    static constexpr auto kDeclared = std::array{
        core::Setting{"workers", "1", "10000", "workers", "How many requests it works on at once."},
        core::Setting{"time", "0", "1h", "", "The CPU time of a request."},
        core::Setting{"drop_late", "", "", "", "Drop queued requests whose deadline has passed."}};
  };

  struct SubmitResult {
    bool begins = false;         // At once.
    std::optional<Ticket> shed;  // Shed for lack of space: the new ticket or a less critical one.
  };
  struct DispatchResult {
    std::optional<Ticket> begins;  // The ticket that gets the free worker.
    core::Duration waited{};       // That one.
    std::vector<Ticket> late;      // Tickets whose deadline passed while waiting.
    std::vector<Ticket> shed;      // Tickets shed from a standing queue.
  };

  explicit WorkerPool(const Settings& settings) : settings_(settings), queue_(settings.queue) {}
  // After adding workers, call begin_next until nothing starts. After removing workers, running
  // work still finishes.
  void set(const Settings& settings) {
    settings_ = settings;
    queue_.set(settings.queue);
  }

  // `until`: the deadline, if any.
  SubmitResult submit(core::Time now, Ticket ticket, std::optional<core::Time> until,
                      resilience::Criticality criticality);
  // Frees a worker, which takes the next ticket.
  DispatchResult release(core::Time now);
  DispatchResult begin_next(core::Time now);

  std::size_t busy_count() const { return busy_; }
  std::size_t waiting_count() const { return queue_.size(); }
  // Total worker busy time. Dividing by `workers` and the elapsed time gives the utilization.
  core::Duration busy_time(core::Time now) const {
    return worked_ + static_cast<core::Duration::rep>(busy_) * (now - since_);
  }
  friend bool operator==(const WorkerPool&, const WorkerPool&) = default;

 private:
  void accumulate_busy_time(core::Time now);

  Settings settings_;
  std::size_t busy_ = 0;
  resilience::SheddingQueue queue_;
  std::map<Ticket, core::Time> until_;  // Deadlines of the waiting tickets that have one.
  core::Duration worked_{};             // Up to
  core::Time since_{};                  // then.
};

}  // namespace serving
