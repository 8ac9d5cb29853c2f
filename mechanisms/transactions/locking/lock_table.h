// The lock table for two-phase locking (Gray and others, Granularity of Locks, 1976): shared and
// exclusive locks, and intention locks, which mark a whole whose parts are locked. Queues are first
// come, first served, so that a stream of readers cannot starve a writer.
//
// Deadlocked transactions wait forever unless one aborts. There are three ways to pick the victim:
// detect the cycle in the wait-for graph, or prevent cycles by age with wound-wait or wait-die
// (Rosenkrantz, Stearns and Lewis, System Level Concurrency Control for Distributed Database
// Systems, 1978). A retried transaction keeps its age, so it eventually becomes the oldest and
// succeeds.
#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/picture.h"

namespace transactions {

enum class LockMode : std::uint8_t { intend_read, intend_write, read, write };
constexpr auto names(LockMode) { return std::array<std::string_view, 4>{"IS", "IX", "S", "X"}; }

enum class DeadlockPolicy : std::uint8_t {
  ignore,      // They wait until one times out.
  detect,      // The youngest in the cycle aborts.
  wound_wait,  // An older transaction preempts a younger one; a younger one waits.
  wait_die,    // An older transaction waits for a younger one; a younger one aborts.
};
constexpr auto names(DeadlockPolicy) {
  return std::array<std::string_view, 4>{"ignore", "detect", "wound-wait", "wait-die"};
}

class LockTable {
 public:
  using Id = std::uint64_t;
  struct Request {
    Id id = 0;
    LockMode mode{};
    friend bool operator==(const Request&, const Request&) = default;
  };
  struct Queue {
    std::vector<Request> held, waiting;  // A holder's upgrade goes to the front of the queue.
    friend bool operator==(const Queue&, const Queue&) = default;
  };

  // `fair`: requests are granted in order of arrival.
  explicit LockTable(bool fair = true) : fair_(fair) {}

  void set_fair(bool fair) { fair_ = fair; }

  // Higher numbers are younger. A retry after an abort has a new id, but should keep its age.
  void begin(Id id, std::uint64_t age) { ages_[id] = age; }
  // False if it has to wait in the queue. A transaction waits for one lock at a time.
  bool lock(Id id, const std::string& resource, LockMode mode);
  // Releases all its locks and leaves the queue. Returns the transactions whose requests are now
  // granted.
  std::vector<Id> release(Id id);

  // The transactions it waits for: the holders, and those ahead of it in the queue, up to `most`.
  std::vector<Id> waits_for(Id id, std::size_t most = SIZE_MAX) const;
  // The transactions that it waits for, directly or not, each with the one before it on a shortest path. No path leads to
  // an age above `youngest`. Waiters that are only a detour to a holder are left out.
  std::map<Id, Id> trace_waits(Id id, std::uint64_t youngest = UINT64_MAX) const;
  bool is_waiting(Id id) const { return waits_at_.contains(id); }
  // A wait cycle that includes this transaction; empty if there is none.
  std::vector<Id> find_cycle(Id id) const;
  // The transactions that must abort now that this one waits.
  std::vector<Id> choose_victims(Id id, DeadlockPolicy way) const;

  // Adds its first rows, and its wait-for graph, to a picture.
  void add_to_picture(std::vector<core::LockRow>& locks, std::vector<core::WaitEdge>& waits) const;
  // The low bits only tell nodes apart.
  static std::string name_of(Id id) { return "T" + std::to_string(id >> 10); }

  const std::map<std::string, Queue>& queues() const { return queues_; }
  std::size_t waiting_count() const { return waits_at_.size(); }
  friend bool operator==(const LockTable&, const LockTable&) = default;

 private:
  static bool is_compatible(const std::vector<Request>& others, const Request& wanted);
  std::uint64_t age(Id id) const;
  void grant_waiters(Queue& queue, std::vector<Id>& served);

  bool fair_;
  std::map<std::string, Queue> queues_;
  std::map<Id, std::uint64_t> ages_;
  std::map<Id, std::string> waits_at_;
};

}  // namespace transactions
