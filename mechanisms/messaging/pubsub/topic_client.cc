#include "mechanisms/messaging/pubsub/topic_client.h"

#include "mechanisms/messaging/relay/relay_codec.h"

namespace pubsub {

TopicClient::TopicClient(const core::Roster& roster, const Settings& settings, Durable)
    : id_(roster.self),
      broker_(roster.servers().empty() ? core::kNobody : roster.servers().front()),
      name_(roster.names.of(roster.self)),
      settings_(settings),
      history_(roster.self) {}

void TopicClient::start(Step& step) {
  reader_ = history_.next_id(step);
  schedule_publish(step);
  fetch(step);
}

void TopicClient::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::fetch) return fetch(step);
  if (timer.kind == TimerKind::work) return process_next_message(step);
  if (timer.kind == TimerKind::arrival) {
    schedule_publish(step);
    if (publishing_) return;
    const std::uint64_t number = history_.next_id(step);
    publishing_ = {number, id_, number, settings_.topic, {source_.value(step.numbers->next(), 0)},
                   false,  true};
  }
  if (!publishing_) return;
  publish(step, *publishing_);
  step.set_timer(TimerKind::republish, settings_.timeout);
}

// --- Publishing.

void TopicClient::schedule_publish(Step& step) {
  if (settings_.rate > 0 && broker_ != core::kNobody)
    step.set_timer(TimerKind::arrival, clients::next_arrival_delay(*step.rng, settings_.rate));
  else step.cancel_timer(TimerKind::arrival);
}

std::uint64_t TopicClient::publish(Step& step, Publish m) {
  m.operation =
      history_.record_send(step, m.number, m.topic, {m.messages.begin(), m.messages.end()});
  step.send(broker_, m);
  return m.operation;
}

void TopicClient::on_message(Step& step, core::NodeId, const PublishReply& m) {
  if (m.status == Status::ok) history_.on_acknowledged(step, m.number, m.offset);
  if (!publishing_ || publishing_->number != m.number) return;
  if (m.status != Status::ok) return step.set_timer(TimerKind::republish, settings_.timeout / 5);
  publishing_.reset();
  step.cancel_timer(TimerKind::republish);
}

// --- Subscribing.

void TopicClient::fetch(Step& step) {
  request_ = 0;
  if (!settings_.subscribe || broker_ == core::kNobody || !inbox_.empty()) return;
  request_ = history_.next_id(step);
  if (subscribed_)
    step.send(broker_, NextMessages{.number = request_,
                                    .name = name_,
                                    .acknowledged = processed_,
                                    .most = settings_.prefetch});
  else
    step.send(broker_, ChangeSubscription{.number = request_,
                                          .name = name_,
                                          .durable = settings_.durable,
                                          .add = {{settings_.filter, true}},
                                          .remove = old_filters_});
  step.set_timer(TimerKind::fetch, settings_.timeout);
}

void TopicClient::on_message(Step& step, core::NodeId, const SubscriptionReply& m) {
  if (request_ == 0 || m.number != request_ || m.status != Status::ok) return;
  subscribed_ = true;
  old_filters_.clear();
  fetch(step);
}

void TopicClient::on_message(Step& step, core::NodeId, const Publications& m) {
  if (request_ == 0 || m.number != request_) return;
  subscribed_ = m.status == Status::ok;
  if (m.messages.empty()) return fetch(step);
  if (const Offset previous = m.messages.front().previous;
      processed_ != 0 && previous > std::max(processed_, m.dropped))
    missed_ = previous;
  request_ = 0;
  inbox_.assign(m.messages.begin(), m.messages.end());
  step.cancel_timer(TimerKind::fetch);
  step.set_timer(TimerKind::work, settings_.work);
}

void TopicClient::process_next_message(Step& step) {
  if (inbox_.empty()) return;
  const Publication& message = inbox_.front();
  const std::uint64_t operation = history_.next_id(step);
  step.invoke({operation, reader_, core::Function::poll, message.topic, name_, "subscription"});
  step.complete(
      {operation, core::Outcome::ok, std::to_string(message.offset) + "=" + message.value});
  step.count(kReceived);
  step.count(clients::kOperations);
  processed_ = message.offset;
  inbox_.pop_front();
  if (inbox_.empty()) fetch(step);
  else step.set_timer(TimerKind::work, settings_.work);
}

void TopicClient::on_settings(Step& step, const Settings& settings) {
  if (settings.filter != settings_.filter) old_filters_.push_back(settings_.filter);
  if (!settings.subscribe || settings.filter != settings_.filter ||
      settings.durable != settings_.durable)
    subscribed_ = false;
  settings_ = settings;
  schedule_publish(step);
  if (!subscribed_) fetch(step);
}

std::uint64_t TopicClient::on_operation(Step& step, const clients::KvOperation& operation) {
  if (broker_ == core::kNobody) return 0;
  if (const auto batch = messaging::unwrap_request<Publish>(operation))
    return publish(step, *batch);
  if (const auto change = messaging::unwrap_request<ChangeSubscription>(operation))
    step.send(broker_, *change);
  else if (const auto next = messaging::unwrap_request<NextMessages>(operation))
    step.send(broker_, *next);
  return 0;
}

TopicClient::Insides TopicClient::insides() const {
  const auto buffered = static_cast<std::uint32_t>(inbox_.size()), busy = std::min(buffered, 1u);
  return {publishing_.has_value(),
          subscribed_,
          processed_,
          {busy, 1, buffered - busy, settings_.prefetch}};
}

std::string TopicClient::Invariants::after(std::span<const TopicClient* const> nodes,
                                           std::size_t stepped) const {
  const TopicClient* const topic_client = nodes[stepped];
  if (topic_client == nullptr || topic_client->missed_ == 0) return "";
  return "No silent gap: " + topic_client->name_ + " never got message " +
         std::to_string(topic_client->missed_) + ", and the broker did not report it as dropped";
}

}  // namespace pubsub
