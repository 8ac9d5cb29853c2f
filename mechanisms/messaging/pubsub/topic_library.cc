#include "mechanisms/messaging/pubsub/topic_library.h"

#include <algorithm>

namespace pubsub {

TopicPublisher::TopicPublisher(const core::Roster& roster, core::Duration linger)
    : CallPublisher(roster.self, {}, messaging::Acks::all, linger),
      layout_{.version = 1, .leaders = {core::kNobody}} {
  const core::Connection& broker = roster.upstream.front();
  std::vector<std::string> topics = broker.offer.topics;
  topics.emplace_back(messaging::kEventsTopic);
  for (const std::string& topic : topics) {
    const messaging::PartitionRange range{
        .first = static_cast<messaging::Partition>(layout_.leaders.size()), .count = 1};
    if (layout_.topics.emplace(topic, range).second)
      layout_.leaders.push_back(broker.nodes.front());
  }
}

void TopicPublisher::send_request(Step& step, core::NodeId broker,
                                  const messaging::Produce& request) {
  Publish batch{.number = request.number,
                .producer = request.producer,
                .sequence = request.sequence,
                .topic = std::string(topic_of(layout_.topics, request.partition)),
                .messages = {},
                .confirmed = true,
                .operation = request.operation};
  for (const messaging::Message& message : request.messages) {
    batch.messages.push_back(message.value);
    batch.headers.push_back({.key = message.key, .trace = message.trace});
  }
  step.send(broker, batch);
}

TopicLibrary::TopicLibrary(const core::Roster& roster, const Settings& settings, Durable)
    : broker_(roster.servers().front()),
      settings_(settings),
      publisher_(roster, settings.linger),
      inbox_(roster.self, settings.concurrency) {}

void TopicLibrary::start(Step& step) {
  request_.number = step.numbers->take() << 32;  // Ignore replies to requests from before a crash.
  publisher_.start(step);
}

void TopicLibrary::on_message(Step& step, core::NodeId from, const PublishReply& m) {
  publisher_.on_message(
      step, from,
      messaging::ProduceReply{.number = m.number, .status = m.status, .offset = m.offset});
}

void TopicLibrary::on_message(Step& step, core::NodeId, const interfaces::Subscribe& m) {
  const std::string name = "$share/" + m.group;
  if (!name_.empty() && name != name_) return step.refuse("it is already a member of " + name_);
  name_ = name;
  wants_more_ = true;
  filters_[m.topic] = true;
  subscribed_ = false;
  fetch(step);
}

// Replaces the open request. Even without room for messages, it tells the broker that this member
// is alive.
void TopicLibrary::fetch(Step& step) {
  step.set_timer(TimerKind::fetch, std::chrono::milliseconds(500));
  const std::size_t prefetch = wants_more_ ? 2 * std::size_t{settings_.concurrency} : 0;
  request_ = {.number = request_.number + 1,
              .name = name_,
              .acknowledged = processed_,
              .unprocessed = inbox_.offsets(),
              .most = static_cast<std::uint32_t>(prefetch - std::min(prefetch, inbox_.size()))};
  if (subscribed_) step.send(broker_, request_);
  else
    step.send(broker_,
              ChangeSubscription{
                  .number = request_.number, .name = name_, .durable = true, .add = filters_});
}

void TopicLibrary::on_message(Step& step, core::NodeId, const SubscriptionReply& m) {
  if (m.number != request_.number) return;
  if (m.status != Status::ok)
    return step.refuse("the broker has too many subscriptions or filters");
  subscribed_ = true;
  fetch(step);
}

void TopicLibrary::on_message(Step& step, core::NodeId, const Publications& m) {
  if (m.number != request_.number) return;
  subscribed_ = m.status == Status::ok;
  processed_.erase(processed_.begin(), processed_.begin() + std::ssize(request_.acknowledged));
  for (const Publication& message : m.messages)
    inbox_.add({.offset = message.offset}, {.trace = message.headers.trace,
                                            .topic = message.topic,
                                            .key = message.headers.key,
                                            .value = message.value});
  inbox_.deliver(step);
  fetch(step);
}

// The broker learns of it with the next request.
void TopicLibrary::on_message(Step& step, core::NodeId, const interfaces::Acknowledge& m) {
  const auto origin = inbox_.on_acknowledge(step, m);
  if (!origin || !m.processed) return;
  processed_.push_back(origin->offset);
  if (request_.most == 0) fetch(step);  // No messages are on their way.
}

void TopicLibrary::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  publisher_.configure(step, messaging::Acks::all, settings.linger);
  inbox_.set_concurrency(step, settings.concurrency);
}

}  // namespace pubsub
