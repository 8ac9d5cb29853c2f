// A replacement policy's view of the cache: one small node per entry, without key or value, in up
// to three queues. All nodes live in one slab and are linked by 32-bit slots. Entries therefore
// need no allocations of their own, copying the cache copies a few vectors, and ghost queues use
// the same structure.
//
// A queue's front is its newest end, and its back the oldest. Its load is in the unit of the
// cache's limit: entries or bytes.
#pragma once
#include <array>
#include <cstdint>
#include <vector>

namespace caching {

using Slot = std::uint32_t;
inline constexpr Slot kNoSlot = ~Slot{0};
using QueueId = std::uint8_t;

enum class CapacityUnit : std::uint8_t { entries, bytes };

class Slab {
 public:
  explicit Slab(CapacityUnit measure = CapacityUnit::entries) : measure_(measure) {}

  // Returns a free slot that is in no queue, most recently released first.
  Slot allocate(std::uint64_t hash, std::uint64_t bytes);
  void release(Slot at);  // The slot must not be in a queue.
  bool is_allocated(Slot at) const { return nodes_[at].state != kFree; }
  Slot slot_count() const { return static_cast<Slot>(nodes_.size()); }
  void reserve(std::size_t slots) { nodes_.reserve(slots); }

  void push_front(QueueId queue, Slot at) { link(queue, at, kNoSlot, queues_[queue].front); }
  void push_back(QueueId queue, Slot at) { link(queue, at, queues_[queue].back, kNoSlot); }
  // Inserts `at` as the newer neighbor of `older`, in the same queue.
  void push_before(Slot older, Slot at) {
    link(nodes_[older].state, at, nodes_[older].newer, older);
  }
  void unlink(Slot at);
  // Moves it from whichever queue it is in.
  void move_to_front(QueueId queue, Slot at) {
    if (queues_[queue].front == at) return;
    unlink(at);
    push_front(queue, at);
  }
  // The CLOCK hand: starting at the oldest node, decrements each nonzero mark and moves that node
  // to the front. Returns the first unmarked node, which is then the oldest. The queue must not be
  // empty.
  Slot clock_sweep(QueueId queue);
  Slot front(QueueId queue) const { return queues_[queue].front; }
  Slot back(QueueId queue) const { return queues_[queue].back; }
  Slot newer(Slot at) const { return nodes_[at].newer; }
  Slot older(Slot at) const { return nodes_[at].older; }
  QueueId queue_of(Slot at) const { return nodes_[at].state; }
  bool empty(QueueId queue) const { return queues_[queue].count == 0; }
  std::uint64_t used_capacity(QueueId queue) const {
    return measure_ == CapacityUnit::bytes ? queues_[queue].bytes : queues_[queue].count;
  }

  std::uint64_t hash(Slot at) const { return nodes_[at].hash; }
  std::uint64_t bytes(Slot at) const {
    return nodes_[at].bytes_low | std::uint64_t{nodes_[at].bytes_high} << 32;
  }
  void resize(Slot at, std::uint64_t bytes);  // The slot must be in a queue.
  // Prefetches a node. Most of a policy's cost is memory latency.
  void prefetch(Slot at) const {
    if (at != kNoSlot) __builtin_prefetch(&nodes_[at]);
  }
  // One byte for the policy, such as a visited bit or a hit count.
  std::uint8_t& policy_byte(Slot at) { return nodes_[at].mark; }

  // Totals over all queues.
  std::uint64_t count() const { return queues_[0].count + queues_[1].count + queues_[2].count; }
  std::uint64_t bytes() const { return queues_[0].bytes + queues_[1].bytes + queues_[2].bytes; }
  void set_capacity_unit(CapacityUnit measure) { measure_ = measure; }
  std::size_t memory_usage() const { return nodes_.capacity() * sizeof(Node); }

  static constexpr std::uint64_t kMaxBytes = (std::uint64_t{1} << 48) - 1;  // Per entry.
  static constexpr QueueId kQueues = 3;
  friend bool operator==(const Slab&, const Slab&) = default;

 private:
  static constexpr QueueId kUnlinked = 254, kFree = 255;
  struct Node {
    std::uint64_t hash = 0;
    // Queue neighbors; in a free node, `older` is the next free one.
    Slot newer = kNoSlot, older = kNoSlot;
    std::uint32_t bytes_low = 0;
    std::uint16_t bytes_high = 0;
    std::uint8_t mark = 0;
    QueueId state = kFree;  // Its queue, or one of the two states above.
    friend bool operator==(const Node&, const Node&) = default;
  };
  struct Queue {
    Slot front = kNoSlot, back = kNoSlot;
    std::uint64_t count = 0, bytes = 0;
    friend bool operator==(const Queue&, const Queue&) = default;
  };
  void link(QueueId queue, Slot at, Slot newer, Slot older);
  void set_bytes(Node& node, std::uint64_t bytes) {
    node.bytes_low = static_cast<std::uint32_t>(bytes);
    node.bytes_high = static_cast<std::uint16_t>(bytes >> 32);
  }

  std::vector<Node> nodes_;
  std::array<Queue, kQueues> queues_;
  Slot free_ = kNoSlot;  // The most recently released slot.
  CapacityUnit measure_;
};

inline void Slab::link(QueueId queue, Slot at, Slot newer, Slot older) {
  Queue& q = queues_[queue];
  Node& node = nodes_[at];
  node.newer = newer;
  node.older = older;
  node.state = queue;
  (newer == kNoSlot ? q.front : nodes_[newer].older) = at;
  (older == kNoSlot ? q.back : nodes_[older].newer) = at;
  ++q.count;
  q.bytes += bytes(at);
}

inline void Slab::unlink(Slot at) {
  Node& node = nodes_[at];
  Queue& q = queues_[node.state];
  (node.newer == kNoSlot ? q.front : nodes_[node.newer].older) = node.older;
  (node.older == kNoSlot ? q.back : nodes_[node.older].newer) = node.newer;
  node.newer = node.older = kNoSlot;
  node.state = kUnlinked;
  --q.count;
  q.bytes -= bytes(at);
}

// Moving the skipped nodes to the front one by one equals rotating the queue, which takes four link
// updates in total.
inline Slot Slab::clock_sweep(QueueId queue) {
  Queue& q = queues_[queue];
  Slot at = q.back;
  for (; nodes_[at].mark != 0; at = nodes_[at].newer == kNoSlot ? q.back : nodes_[at].newer)
    --nodes_[at].mark;
  if (at == q.back) return at;
  nodes_[q.front].newer = q.back;
  nodes_[q.back].older = q.front;
  q.front = nodes_[at].older;
  q.back = at;
  nodes_[q.front].newer = kNoSlot;
  nodes_[at].older = kNoSlot;
  return at;
}

inline Slot Slab::allocate(std::uint64_t hash, std::uint64_t bytes) {
  Slot at = free_;
  if (at == kNoSlot) {
    at = slot_count();
    nodes_.emplace_back();
  } else free_ = nodes_[at].older;
  Node& node = nodes_[at];
  node = Node{hash};
  node.state = kUnlinked;
  set_bytes(node, bytes);
  return at;
}

inline void Slab::release(Slot at) {
  nodes_[at] = Node{};
  nodes_[at].older = free_;
  free_ = at;
}

inline void Slab::resize(Slot at, std::uint64_t size) {
  Queue& q = queues_[nodes_[at].state];
  q.bytes += size - bytes(at);
  set_bytes(nodes_[at], size);
}

}  // namespace caching
