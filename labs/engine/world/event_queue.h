// The queue of pending events, ordered by time and then by insertion. A four-way heap of small
// entries: half the depth of a binary heap, and the four children share a cache line or two.
#pragma once
#include <cstdint>
#include <vector>

#include "mechanisms/core/time.h"

namespace world {

struct ScheduledEvent {
  core::Time at;
  std::uint64_t order;  // Breaks ties in scheduling order.
  std::uint32_t what;   // See World::Plan.
  std::uint32_t index;

  bool before(const ScheduledEvent& other) const {
    return at != other.at ? at < other.at : order < other.order;
  }
};

class EventQueue {
 public:
  bool empty() const { return heap_.empty(); }
  std::size_t size() const { return heap_.size(); }
  const ScheduledEvent& top() const { return heap_.front(); }

  void push(ScheduledEvent due) {
    std::size_t hole = heap_.size();
    heap_.push_back(due);
    while (hole > 0) {
      const std::size_t parent = (hole - 1) / 4;
      if (!due.before(heap_[parent])) break;
      heap_[hole] = heap_[parent];
      hole = parent;
    }
    heap_[hole] = due;
  }

  ScheduledEvent pop() {
    const ScheduledEvent first = heap_.front();
    const ScheduledEvent last = heap_.back();
    heap_.pop_back();
    if (!heap_.empty()) sift_down(last);
    return first;
  }

 private:
  // Puts `due` where the root was.
  void sift_down(const ScheduledEvent& due) {
    const std::size_t size = heap_.size();
    ScheduledEvent* const heap = heap_.data();
    std::size_t hole = 0;
    for (;;) {
      const std::size_t first = hole * 4 + 1;
      if (first >= size) break;
      const std::size_t end = first + 4 < size ? first + 4 : size;
      std::size_t least = first;
      for (std::size_t child = first + 1; child < end; ++child)
        if (heap[child].before(heap[least])) least = child;
      if (!heap[least].before(due)) break;
      heap[hole] = heap[least];
      hole = least;
    }
    heap[hole] = due;
  }

  std::vector<ScheduledEvent> heap_;
};

}  // namespace world
