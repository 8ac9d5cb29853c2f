// The topic broker as the mqtt and resp gateways use it.
#pragma once
#include <set>

#include "labs/gateways/write_batcher.h"

namespace gateways {

struct TopicPublisher {
  // Throws world::BadCommand if the gateway's node is not connected to a topic broker.
  explicit TopicPublisher(Gateway& gateway);
  // Keeps the order of each client's messages.
  void publish(std::uint64_t client, pubsub::Publish item,
               std::function<void(const pubsub::PublishReply*)> then);

  BrokerClient relay;
  WriteBatcher<pubsub::Publish, pubsub::PublishReply> writes{relay};
};

// Copies a subscription's messages to a connection. It fetches more only when the client has taken
// the last ones, so a slow client's backlog grows on the broker, where `when_full` deals with it.
// If the broker has lost the subscription, the client is disconnected.
class TopicFeed : public std::enable_shared_from_this<TopicFeed> {
 public:
  // `id` is what the client confirms the message with.
  using Format = std::string (*)(const pubsub::Publication& message, std::uint16_t id);

  // Without a name, the subscription is not durable.
  TopicFeed(BrokerClient& relay, std::shared_ptr<ReplyChannel> line,
            const std::string& durable_name, Format format);
  ~TopicFeed();

  // `then` gets null if that failed.
  void update_filters(pubsub::Filters add, std::vector<std::string> remove,
                      std::function<void(const pubsub::SubscriptionReply*)> then);
  void confirm(std::uint16_t id);

 private:
  void fetch();
  void fetch_large(std::size_t bytes);
  void schedule_fetch();
  void send_to_subscriber(const pubsub::Publications* reply, const Reply& to);
  pubsub::Offset acknowledged_offset() const {
    return unconfirmed_.empty() ? sent_ : unconfirmed_.begin()->first - 1;
  }

  BrokerClient& relay_;
  std::shared_ptr<ReplyChannel> line_;
  bool durable_;
  std::string name_;
  Format format_;
  // The subscription was requested; the broker has confirmed it.
  bool requested_ = false, started_ = false;
  pubsub::Offset sent_ = 0;
  // The size of the message that did not fit into the last reply; 0: there was none.
  std::size_t next_bytes_ = 0;
  std::map<pubsub::Offset, std::uint16_t> unconfirmed_;
  std::uint16_t last_id_ = 0;
};

}  // namespace gateways
