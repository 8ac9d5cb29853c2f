#include "labs/engine/world/topics/topic_reporter.h"

#include "mechanisms/core/rng.h"
#include "mechanisms/interfaces/call.h"

namespace world {
namespace {

template <class Message>
std::uint64_t message_identity(const Message& message) {
  // An event refers to it, and a run file has only 63 bits for that.
  return core::derive_seed(core::derive_seed(message.trace, message.key, 0), message.value, 1) >> 1;
}

}  // namespace

TopicReporter::TopicReporter(core::NodeId broker, const core::Offer& offer) : broker_(broker) {
  if (offer.has_one_topic && !offer.topics.empty()) only_topic_ = offer.topics.front();
}

void TopicReporter::on_local_message(core::Effects& step,
                                     const core::Effects::EncodedMessage& message) {
  using Stage = core::TopicFact::Stage;
  if (const auto call = step.read<interfaces::Call>(message)) {
    if (call->function != core::Function::send) return;
    remember(
        publications_, call->id,
        make_record(call->topic, {.stage = Stage::published, .message = message_identity(*call)}));
  } else if (const auto result = step.read<interfaces::CallResult>(message)) {
    const auto open = publications_.extract(result->id);
    if (open && result->status == interfaces::CallStatus::ok) step.topics.push_back(open.mapped());
  } else if (const auto delivery = step.read<interfaces::Delivery>(message)) {
    const std::uint64_t identity = message_identity(*delivery);
    // So that a trace can tell when its message has been processed.
    if (delivery->trace != 0)
      step.children.push_back({.parent = delivery->trace, .child = identity});
    remember(deliveries_, delivery->id,
             make_record(delivery->topic,
                         {.message = identity, .to_all_members = delivery->to_all_members}));
  } else if (const auto answer = step.read<interfaces::Acknowledge>(message)) {
    const auto open = deliveries_.extract(answer->id);
    if (!open) return;
    open.mapped().fact.stage = answer->processed ? Stage::processed : Stage::failed;
    step.topics.push_back(open.mapped());
  } else if (const auto subscription = step.read<interfaces::Subscribe>(message)) {
    step.topics.push_back(make_record(subscription->topic, {.stage = Stage::subscribed}));
  }
}

core::Effects::TopicRecord TopicReporter::make_record(const std::string& topic,
                                                      core::TopicFact fact) const {
  return {.broker = broker_, .topic = only_topic_.empty() ? topic : only_topic_, .fact = fact};
}

void TopicReporter::remember(Unanswered& open, std::uint64_t id,
                             core::Effects::TopicRecord record) {
  // A library need not answer every call.
  constexpr std::size_t kMaxUnanswered = 100'000;
  if (open.size() == kMaxUnanswered) open.erase(open.begin());
  open[id] = std::move(record);
}

}  // namespace world
