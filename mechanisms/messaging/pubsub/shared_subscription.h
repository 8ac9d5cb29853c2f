// The members of a shared subscription (MQTT 5, section 4.8.2), and which messages each one has.
// A message goes to the member that has waited longest. It stays in the backlog until it is
// acknowledged, and goes to another member if that one falls silent.
//
// Nothing here is durable: after a restart, the members' next requests say what they have.
#pragma once
#include <deque>
#include <map>

#include "mechanisms/messaging/pubsub/topics.h"

namespace pubsub {

class SharedSubscription {
 public:
  static constexpr core::Duration kSessionTimeout = std::chrono::seconds(1);

  void on_request(core::Time now, core::NodeId from, const NextSharedMessages& m);
  void expire_members(core::Time now);
  // Answers the waiting members for which there are messages, or all of them.
  void dispatch(core::Step& step, const TopicStore& store, const Subscription& subscription,
                bool even_if_empty);
  friend bool operator==(const SharedSubscription&, const SharedSubscription&) = default;

 private:
  struct Member {
    std::uint64_t number = 0;  // Of its last request,
    std::uint32_t most = 0;    // which asked for this many messages
    core::Time heard{};        // at this time.
    friend bool operator==(const Member&, const Member&) = default;
  };

  // Ends its open request, and frees its messages for others.
  void release(core::NodeId member);

  std::map<core::NodeId, Member> members_;
  std::deque<core::NodeId> waiting_;  // Members with an open request.
  std::map<Offset, core::NodeId> holders_;
};

}  // namespace pubsub
