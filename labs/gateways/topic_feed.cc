#include "labs/gateways/topic_feed.h"

namespace gateways {

constexpr std::size_t kFeedBytes = 64 * 1024;

TopicPublisher::TopicPublisher(Gateway& gateway) : relay(gateway) {
  if (!BrokerClient::can_send(gateway.house, core::type_id<pubsub::Publish>))
    throw world::BadCommand(
        "this gateway needs users that are connected to a topic broker. Try the lab "
        "slow-subscriber");
}

void TopicPublisher::publish(std::uint64_t client, pubsub::Publish item,
                             std::function<void(const pubsub::PublishReply*)> then) {
  const std::size_t bytes = item.topic.size() + item.messages.front().size();
  constexpr std::uint32_t kLanes = 16;  // So that few clients wait behind one that sends much.
  writes.add(static_cast<std::uint32_t>(client % kLanes), std::move(item), bytes, std::move(then));
}

TopicFeed::TopicFeed(BrokerClient& relay, std::shared_ptr<ReplyChannel> line,
                     const std::string& durable_name, Format format)
    : relay_(relay),
      line_(std::move(line)),
      durable_(!durable_name.empty()),
      name_(durable_ ? durable_name : "guest-" + std::to_string(relay.next_unique_id())),
      format_(format) {}

TopicFeed::~TopicFeed() {
  if (!requested_) return;
  relay_.post([&relay = relay_, durable = durable_, name = name_, through = acknowledged_offset()] {
    if (durable)
      relay.call<pubsub::Publications>(pubsub::NextMessages{0, name, through, 0},
                                       [](const auto*) {});
    else
      relay.call<pubsub::SubscriptionReply>(pubsub::ChangeSubscription{.name = name, .end = true},
                                            [](const auto*) {});
  });
}

void TopicFeed::update_filters(pubsub::Filters add, std::vector<std::string> remove,
                               std::function<void(const pubsub::SubscriptionReply*)> then) {
  requested_ = true;
  const pubsub::ChangeSubscription request{0, name_, durable_, std::move(add), std::move(remove)};
  relay_.call<pubsub::SubscriptionReply>(
      request, [weak = weak_from_this(), then](const pubsub::SubscriptionReply* reply) {
        const auto self = weak.lock();
        if (!self || !reply || reply->status != pubsub::Status::ok) return then(nullptr);
        if (!std::exchange(self->started_, true)) self->fetch();
        else if (!reply->existed) self->line_->disconnect();  // Its earlier filters are gone.
        then(reply);
      });
}

// The broker may hold this request for a while, so it asks only for what needs no reservation.
void TopicFeed::fetch() {
  if (line_->closing()) return;
  if (line_->is_backlogged()) return schedule_fetch();
  if (next_bytes_ > 0) return fetch_large(std::max(std::exchange(next_bytes_, 0), kFeedBytes));
  relay_.call<pubsub::Publications>(
      pubsub::NextMessages{0, name_, acknowledged_offset(), 1000, kSmall, true},
      [weak = weak_from_this()](const pubsub::Publications* reply) {
        if (const auto self = weak.lock()) self->send_to_subscriber(reply, Reply(self->line_));
      });
}

void TopicFeed::fetch_large(std::size_t bytes) {
  const Reply to(line_);
  to.reserve(0, bytes, [weak = weak_from_this(), to, bytes] {
    const auto self = weak.lock();
    if (!self) return to("");
    self->relay_.call<pubsub::Publications>(
        pubsub::NextMessages{0, self->name_, self->acknowledged_offset(), 1000, bytes, true},
        [weak, to](const pubsub::Publications* reply) {
          if (const auto feed = weak.lock()) feed->send_to_subscriber(reply, to);
          else to("");
        });
  });
}

void TopicFeed::schedule_fetch() {
  relay_.after(BrokerClient::kTick, [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->fetch();
  });
}

void TopicFeed::send_to_subscriber(const pubsub::Publications* reply, const Reply& to) {
  if (!reply || reply->status != pubsub::Status::ok || line_->closing()) {
    to("");
    return reply ? line_->disconnect() : schedule_fetch();
  }
  next_bytes_ = reply->next_bytes;
  std::string out;
  for (const auto& message : reply->messages) {
    if (++last_id_ == 0) last_id_ = 1;
    if (message.confirmed) unconfirmed_[message.offset] = last_id_;
    sent_ = message.offset;
    out += format_(message, last_id_);
  }
  const bool waits = !unconfirmed_.empty();
  to(std::move(out));
  if (!waits) fetch();
}

void TopicFeed::confirm(std::uint16_t id) {
  const auto it = std::find_if(unconfirmed_.begin(), unconfirmed_.end(),
                               [&](const auto& entry) { return entry.second == id; });
  if (it == unconfirmed_.end()) return;
  unconfirmed_.erase(it);
  if (unconfirmed_.empty()) fetch();
}

}  // namespace gateways
