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

  // Without a branch, which the processor could not predict.
  bool before(const ScheduledEvent& other) const {
    return at - core::Duration(order < other.order) < other.at;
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
    if (!heap_.empty()) sift_down(0, last);
    return first;
  }

  template <class Predicate>
  void erase_if(const Predicate& predicate) {
    std::erase_if(heap_, predicate);
    for (std::size_t parents = (heap_.size() + 2) / 4; parents > 0; --parents)
      sift_down(parents - 1, heap_[parents - 1]);
  }

 private:
  void sift_down(std::size_t hole, const ScheduledEvent due) {
    const std::size_t size = heap_.size();
    ScheduledEvent* const heap = heap_.data();
    const auto earlier = [heap](std::size_t a, std::size_t b) {
      return a + (b - a) * heap[b].before(heap[a]);
    };
    for (std::size_t first = hole * 4 + 1; first < size; first = hole * 4 + 1) {
      std::size_t least = first;
      if (first + 4 <= size)
        least = earlier(earlier(first, first + 1), earlier(first + 2, first + 3));
      else
        for (std::size_t child = first + 1; child < size; ++child) least = earlier(least, child);
      if (!heap[least].before(due)) break;
      heap[hole] = heap[least];
      hole = least;
    }
    heap[hole] = due;
  }

  std::vector<ScheduledEvent> heap_;
};

}  // namespace world
