// Backpressure: the bytes on each link that were sent but not handled yet.
//
// A node that has filled half of a link waits, as in a blocking write. Its own input then piles up,
// so its senders wait in turn. A receiver that takes nothing for a while must not stop the node for
// good: the write times out, and what the link can no longer hold is dropped, as in etcd's
// transport.
#pragma once
#include <optional>
#include <vector>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/time.h"

namespace world {

class LinkQueues {
 public:
  LinkQueues() = default;  // No limit.
  LinkQueues(std::size_t nodes, std::size_t capacity)
      : capacity_(capacity), senders_(nodes, {.links = std::vector<Link>(nodes)}) {}

  void enqueue(core::NodeId from, core::NodeId to, std::size_t bytes) {
    if (senders_.empty()) return;
    senders_[from - 1].bytes += bytes + kOverhead;
    senders_[from - 1].links[to - 1].bytes += bytes + kOverhead;
  }
  void dequeue(core::NodeId from, core::NodeId to, std::size_t bytes) {
    if (senders_.empty()) return;
    Link& link = senders_[from - 1].links[to - 1];
    senders_[from - 1].bytes -= bytes + kOverhead;
    link = {.bytes = link.bytes - bytes - kOverhead};
  }

  bool is_full(core::NodeId from, core::NodeId to) const {
    return !senders_.empty() && senders_[from - 1].links[to - 1].bytes > capacity_;
  }

  bool is_sender_blocked(core::NodeId sender, core::Time now) {
    if (senders_.empty() || senders_[sender - 1].bytes <= capacity_ / 2) return false;
    bool blocked = false;
    for (Link& link : senders_[sender - 1].links) {
      if (link.bytes <= capacity_ / 2) continue;
      if (!link.deadline) link.deadline = now + kWriteTimeout;
      blocked |= now < *link.deadline;
    }
    return blocked;
  }

 private:
  static constexpr std::size_t kOverhead = 100;  // What a queued message takes besides its bytes.
  // Shorter than the usual election timeouts.
  static constexpr core::Duration kWriteTimeout = std::chrono::milliseconds(100);

  struct Link {
    std::size_t bytes = 0;
    // Of the sender's wait. Every message that leaves resets it.
    std::optional<core::Time> deadline{};
  };
  struct Sender {
    std::size_t bytes = 0;  // Of all its links.
    std::vector<Link> links;
  };

  std::size_t capacity_ = 0;
  std::vector<Sender> senders_;
};

}  // namespace world
