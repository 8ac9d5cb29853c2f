#include "mechanisms/messaging/pubsub/topic_library.h"

#include <algorithm>

#include "mechanisms/interfaces/native_request.h"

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
    : node_name_(roster.names.of(roster.self)),
      is_shared_(settings.shared),
      broker_(roster.servers().front()),
      settings_(settings),
      publisher_(roster, settings.linger),
      inbox_(roster.self, settings.concurrency),
      history_(roster.self) {
  publisher_.record_history(settings.history);
}

void TopicLibrary::start(Step& step) {
  request_.number = step.numbers->take() << 32;  // Ignore replies to requests from before a crash.
  publisher_.start(step);
}

void TopicLibrary::on_message(Step& step, core::NodeId from, const PublishReply& m) {
  if (m.status == Status::ok) history_.on_acknowledged(step, m.number, m.offset);
  publisher_.on_message(
      step, from,
      messaging::ProduceReply{.number = m.number, .status = m.status, .offset = m.offset});
}

void TopicLibrary::on_message(Step& step, core::NodeId, const interfaces::Subscribe& m) {
  const std::string name = is_shared_ ? "$share/" + m.group : node_name_;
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
  if (!subscribed_)
    return step.send(broker_, ChangeSubscription{.number = request_.number,
                                                 .name = name_,
                                                 .durable = settings_.durable,
                                                 .add = filters_});
  if (is_shared_) return step.send(broker_, request_);
  // The broker sends all that is not acknowledged, so it asks for more only when it has done all.
  if (inbox_.size() > 0) request_.most = 0;
  step.send(broker_, NextMessages{.number = request_.number,
                                  .name = name_,
                                  .acknowledged = inbox_.size() > 0 ? 0 : received_,
                                  .most = request_.most});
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
  if (!is_shared_ && !m.messages.empty()) {
    const Offset previous = m.messages.front().previous;
    if (received_ != 0 && previous > std::max(received_, m.dropped)) missed_ = previous;
    received_ = m.messages.back().offset;
  }
  for (const Publication& message : m.messages)
    inbox_.add({.offset = message.offset}, {.trace = message.headers.trace,
                                            .topic = message.topic,
                                            .key = message.headers.key,
                                            .value = message.value,
                                            .to_all_members = !is_shared_});
  inbox_.deliver(step);
  if (is_shared_ || request_.most > 0) fetch(step);
}

// The broker learns of it with the next request.
void TopicLibrary::on_message(Step& step, core::NodeId, const interfaces::Acknowledge& m) {
  const interfaces::Delivery* const found = settings_.history ? inbox_.find(m.id) : nullptr;
  const auto message = found != nullptr ? std::optional(*found) : std::nullopt;
  const auto origin = inbox_.on_acknowledge(step, m);
  if (!origin || !m.processed) return;
  step.count(kReceived);
  if (message) record_poll(step, origin->offset, *message);
  if (is_shared_) processed_.push_back(origin->offset);
  // No messages are on their way.
  if (request_.most == 0 && (is_shared_ || inbox_.size() == 0)) fetch(step);
}

void TopicLibrary::record_poll(Step& step, Offset offset, const interfaces::Delivery& message) {
  if (process_ == 0) process_ = history_.next_id(step);
  const std::uint64_t operation = history_.next_id(step);
  const bool is_in_order = !is_shared_ && settings_.concurrency == 1;
  step.invoke({operation, process_, core::Function::poll, message.topic, name_,
               is_in_order ? "subscription" : "unordered"});
  step.complete({operation, core::Outcome::ok, std::to_string(offset) + "=" + message.value});
}

std::uint64_t TopicLibrary::on_operation(Step& step, const clients::KvOperation& operation) {
  using interfaces::unwrap_request;
  if (auto batch = unwrap_request<Publish>(operation)) {
    batch->operation = history_.record_send(step, batch->number, batch->topic,
                                            {batch->messages.begin(), batch->messages.end()});
    step.send(broker_, *batch);
    return batch->operation;
  }
  if (const auto change = unwrap_request<ChangeSubscription>(operation))
    step.send(broker_, *change);
  else if (const auto next = unwrap_request<NextMessages>(operation)) step.send(broker_, *next);
  return 0;
}

std::string TopicLibrary::Invariants::after(std::span<const TopicLibrary* const> nodes,
                                            std::size_t stepped) {
  const TopicLibrary* const library = nodes[stepped];
  if (library == nullptr || library->missed_ == 0) return "";
  return "No silent gap: " + library->node_name_ + " never got message " +
         std::to_string(library->missed_) + ", and the broker did not report it as dropped";
}

void TopicLibrary::on_settings(Step& step, const Settings& settings) {
  if (settings.durable != settings_.durable) subscribed_ = false;
  settings_ = settings;
  publisher_.record_history(settings.history);
  publisher_.configure(step, messaging::Acks::all, settings.linger);
  inbox_.set_concurrency(step, settings.concurrency);
}

}  // namespace pubsub
