#include "mechanisms/messaging/clients/call_publisher.h"

#include <algorithm>

namespace messaging {
namespace {

using interfaces::CallStatus;

std::string rejection_reason(Status status) {
  switch (status) {
    case Status::full:
      return "is full";
    case Status::too_few_replicas:
      return "has too few replicas in sync";
    case Status::too_large:
      return "does not accept a message this large";
    default:
      return "has lost earlier messages";
  }
}

}  // namespace

CallPublisher::Options CallPublisher::options_of(Acks acks, core::Duration linger) {
  return {.acks = acks,
          .idempotent = true,
          .batch = 100,
          .linger = linger,
          .buffer = 1000,
          // Short enough to find a new leader within a caller's usual timeout.
          .timeout = std::chrono::milliseconds(150),
          .split = true};
}

void CallPublisher::publish(Step& step, const interfaces::Call& call, const std::string& topic) {
  if (call.function != core::Function::send)
    return answer(step, call.id, CallStatus::unsupported, "only accepts messages");
  // A little early, so that the caller learns the reason, and whether the message was sent.
  step.set_timer(PublishTimer::expire, call.id, call.timeout - call.timeout / 100);
  buffer_message(step, {.topic = topic,
                        .message = {.key = call.key, .value = call.value, .trace = call.trace},
                        .call = call.id});
}

// Backpressure reaches the caller at once, unless an earlier request may have been appended.
void CallPublisher::on_message(Step& step, core::NodeId from, const ProduceReply& m) {
  const std::optional<Partition> partition = find_batch(m.number);
  const bool refused = m.status == Status::full || m.status == Status::too_few_replicas;
  if (partition && refused && queues_[*partition].requests == 1)
    end_batch(step, *partition, {.outcome = core::Outcome::failed, .status = m.status});
  else BatchProducer::on_message(step, from, m);
}

void CallPublisher::on_timer(Step& step, core::Timer<PublishTimer> timer) {
  const std::uint64_t call = timer.key;
  const auto has_expired = [&](const Entry& entry) { return entry.call == call; };
  if (std::erase_if(early_, has_expired) > 0)
    return answer(step, call, CallStatus::unavailable, "cannot be reached");
  for (auto& [partition, queue] : queues_) {
    if (std::erase_if(queue.waiting, has_expired) > 0)
      return answer(step, call, CallStatus::unavailable, "has not acknowledged earlier messages");
    const auto entry = std::ranges::find_if(queue.batch, has_expired);
    if (entry == queue.batch.end()) continue;
    if (queue.requests == 0) answer(step, call, CallStatus::unavailable, "has no leader");
    else answer(step, call, CallStatus::unknown, "does not answer in time");
    entry->call.reset();
    // A retry must be the same batch as before, so the message can leave only one that is unsent.
    if (std::ranges::none_of(queue.batch,
                             [](const Entry& other) { return other.call.has_value(); })) {
      // The batch's own timeout, which would look for a new leader, ends with it.
      refresh_leaders(step);
      end_batch(step, partition, {.outcome = core::Outcome::unknown});
    } else if (queue.requests == 0) {
      queue.batch.erase(entry);
    }
    return;
  }
}

void CallPublisher::on_batch_started(Step& step, Partition partition) {
  const PartitionQueue& queue = queues_[partition];
  for (const Entry& entry : queue.batch)
    if (entry.message.trace != 0)
      step.report_child_operation(entry.message.trace, queue.operation());
  if (!records_history_) return;
  std::string values;
  for (const Entry& entry : queue.batch)
    values += (values.empty() ? "" : " ") + entry.message.value;
  step.invoke({queue.operation(), queue.session, core::Function::send, history_key(partition),
               std::move(values), ""});
  recorded_.insert(partition);
}

void CallPublisher::on_batch_ended(Step& step, Partition partition, const BatchResult& result) {
  if (recorded_.erase(partition) > 0)
    step.complete(
        {.id = queues_[partition].operation(),
         .outcome = result.outcome,
         .version = result.outcome == core::Outcome::ok ? std::to_string(result.offset) : ""});
  const CallStatus failure = result.outcome == core::Outcome::unknown ? CallStatus::unknown
                             : result.status == Status::too_large     ? CallStatus::unsupported
                                                                      : CallStatus::unavailable;
  for (const Entry& entry : queues_[partition].batch) {
    if (!entry.call) continue;
    if (result.outcome == core::Outcome::ok) answer(step, *entry.call, CallStatus::ok);
    else answer(step, *entry.call, failure, rejection_reason(result.status));
  }
}

void CallPublisher::on_message_dropped(Step& step, const Entry& entry, Status status) {
  if (status == Status::full)
    answer(step, *entry.call, CallStatus::unavailable, "has too many messages waiting for it");
  else answer(step, *entry.call, CallStatus::unsupported, "has no topic `" + entry.topic + "`");
}

void CallPublisher::answer(Step& step, std::uint64_t call, CallStatus status,
                           std::string reason) const {
  step.cancel_timer(PublishTimer::expire, call);
  step.send(id_, interfaces::CallResult{.id = call, .status = status, .reason = std::move(reason)});
}

}  // namespace messaging
