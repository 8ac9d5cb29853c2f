#include "mechanisms/messaging/pubsub/shared_subscription.h"

namespace pubsub {

void SharedSubscription::on_request(core::Time now, core::NodeId from,
                                    const NextSharedMessages& m) {
  Member& member = members_[from];
  // An overtaken or duplicated request would release messages that the member has received since.
  if (m.number <= member.number) return;
  member = {.number = m.number, .most = m.most, .heard = now};
  release(from);
  for (const Offset offset : m.unprocessed) holders_.emplace(offset, from);
  waiting_.push_back(from);
}

void SharedSubscription::release(core::NodeId member) {
  std::erase(waiting_, member);
  std::erase_if(holders_, [&](const auto& entry) { return entry.second == member; });
}

void SharedSubscription::expire_members(core::Time now) {
  std::erase_if(members_, [&](const auto& entry) {
    // After the clock was set back, the length of the silence is unknown.
    const core::Time heard = entry.second.heard;
    if (now >= heard && now - heard <= kSessionTimeout) return false;
    release(entry.first);
    return true;
  });
}

void SharedSubscription::dispatch(core::Step& step, const TopicStore& store,
                                  const Subscription& subscription, bool even_if_empty) {
  auto next = subscription.backlog.begin();
  for (const core::NodeId node : std::exchange(waiting_, {})) {
    const Member& member = members_.at(node);
    Publications reply{
        .number = member.number, .status = Status::ok, .dropped = subscription.dropped};
    for (; next != subscription.backlog.end() && reply.messages.size() < member.most; ++next)
      if (holders_.emplace(next->first, node).second)
        reply.messages.push_back(store.publication(next->first, next->second));
    if (reply.messages.empty() && !even_if_empty) waiting_.push_back(node);
    else step.send(node, reply);
  }
}

}  // namespace pubsub
