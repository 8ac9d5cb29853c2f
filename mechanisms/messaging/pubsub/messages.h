// Messages between a topic broker and its clients.
#pragma once
#include <map>

#include "mechanisms/messaging/log/messages.h"

namespace pubsub {

using messaging::Offset;  // Numbers all messages of a broker, from 1.
using messaging::Status;

// What accompanies a message, as the user properties of MQTT 5 do.
struct Headers {
  std::string key{};
  std::uint64_t trace{};
  FIELDS(Headers, key, trace)
};

struct Publish {
  std::uint64_t number{};  // Echoed in the reply, as in all requests.
  // A producer has one batch open at a time, each with a greater sequence.
  std::uint64_t producer{}, sequence{};
  std::string topic;
  std::vector<std::string> messages;
  bool retain{};     // Later subscribers get the last of them, too. An empty one clears that.
  bool confirmed{};  // MQTT's QoS 1: a program behind a gateway has to confirm each message.
  std::vector<Headers> headers{};  // None, or those of each message.
  std::uint64_t operation{};       // The client operation that it belongs to.
  FIELDS(Publish, number, producer, sequence, topic, messages, retain, confirmed, headers,
         operation)
  core::CallIds call() const { return {operation, number, false}; }
};
struct PublishReply {
  std::uint64_t number{};
  Status status{};  // `full`: a subscriber is too far behind; try again.
  Offset offset{};  // Of the first message.
  std::uint32_t receivers{};
  static constexpr bool kReply = true;
  FIELDS(PublishReply, number, status, offset, receivers)
  core::CallIds call() const { return {0, number, true}; }
};

// Topic filters, each with whether its messages are to be confirmed.
using Filters = std::map<std::string, bool>;

// Creates, changes or ends a subscription.
struct ChangeSubscription {
  std::uint64_t number{};
  std::string name;
  bool durable{};  // It outlives its subscriber's absence and the broker's restart.
  Filters add{};
  std::vector<std::string> remove{};
  bool end{};
  FIELDS(ChangeSubscription, number, name, durable, add, remove, end)
};
struct SubscriptionReply {
  std::uint64_t number{};
  Status status{};  // `out_of_range`: too many subscriptions or filters.
  bool existed{};
  static constexpr bool kReply = true;
  FIELDS(SubscriptionReply, number, status, existed)
};

struct Publication {
  Offset offset{};
  std::string topic, value;
  bool confirmed{}, retained{};
  Offset previous{};  // The message before it in the same subscription; 0: none.
  Headers headers{};
  FIELDS(Publication, offset, topic, value, confirmed, retained, previous, headers)
};
// Acknowledges messages and asks for more. If there are none, the broker waits a moment before it
// says so.
struct NextMessages {
  std::uint64_t number{};
  std::string name;
  Offset acknowledged{};  // Up to and including this one.
  std::uint32_t most{};
  std::uint64_t most_bytes = 64 * 1024;  // A first message that is larger is sent alone,
  bool strict{};                         // unless this is set.
  FIELDS(NextMessages, number, name, acknowledged, most, most_bytes, strict)
};
// The same for one of several subscribers that share a subscription: shared_subscription.h.
struct NextSharedMessages {
  std::uint64_t number{};  // Increases, also across the subscriber's restarts.
  std::string name;
  std::vector<Offset> acknowledged;
  std::vector<Offset> unprocessed;  // It has these. Any others that it was sent never arrived.
  std::uint32_t most{};
  FIELDS(NextSharedMessages, number, name, acknowledged, unprocessed, most)
};
struct Publications {
  std::uint64_t number{};
  Status status{};   // `not_a_member`: there is no such subscription.
  Offset dropped{};  // The last message that was dropped for lack of room.
  std::vector<Publication> messages{};
  std::uint64_t next_bytes{};  // The size of the first message that did not fit; 0: there is none.
  FIELDS(Publications, number, status, dropped, messages, next_bytes)
};

}  // namespace pubsub
