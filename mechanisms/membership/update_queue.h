// Updates that a member still has to spread. They are piggybacked on pings and replies (SWIM,
// section 4.1).
#pragma once
#include <map>
#include <vector>

#include "mechanisms/membership/messages.h"

namespace membership {

class UpdateQueue {
 public:
  // Replaces any queued update about that member.
  void add(const Update& update) { waiting_[update.member] = {update, 0}; }
  // The updates for the next message, least-sent first, up to the limit. Each is dropped after it
  // has been sent `times` times.
  std::vector<Update> take(std::size_t most, std::uint32_t times);
  bool empty() const { return waiting_.empty(); }
  friend bool operator==(const UpdateQueue&, const UpdateQueue&) = default;

 private:
  struct QueuedUpdate {
    Update update;
    std::uint32_t sent = 0;
    friend bool operator==(const QueuedUpdate&, const QueuedUpdate&) = default;
  };
  std::map<core::NodeId, QueuedUpdate> waiting_;
};

}  // namespace membership
