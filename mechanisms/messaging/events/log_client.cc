#include "mechanisms/messaging/events/log_client.h"

#include <algorithm>

namespace events {
namespace {

// The history separates messages by spaces.
std::string format_for_history(const std::string& key, const std::string& value) {
  std::string word = key + ":" + value;
  std::replace(word.begin(), word.end(), ' ', ':');
  return word;
}

}  // namespace

void LogClient::seek(core::Step& step, Offset offset) {
  reader_ = history_.next_id(step);
  read(step, offset);
}

void LogClient::record_processed(core::Step& step, std::span<const messaging::Record> records) {
  if (records.empty()) return;
  std::string text;
  for (const messaging::Record& record : records)
    text += (text.empty() ? "" : " ") + std::to_string(record.offset) + "=" +
            format_for_history(record.key, record.value);
  const std::uint64_t operation = history_.next_id(step);
  step.invoke({operation, reader_, core::Function::poll,
               messaging::partition_name(messaging::kEventsTopic, kPartition), name_, ""});
  step.complete({operation, core::Outcome::ok, std::move(text)});
}

void LogClient::read(core::Step& step, Offset offset) {
  poll_ = messaging::Poll{
      .number = step.rng->next(), .partition = kPartition, .offset = offset, .most = kBatch};
  send(step, TimerKind::poll);
}

void LogClient::append(core::Step& step, std::vector<messaging::Message> messages) {
  if (produce_) step.complete({produce_->operation, core::Outcome::unknown});
  produce_ = messaging::Produce{.number = step.rng->next(),
                                .partition = kPartition,
                                .acks = messaging::Acks::all,
                                .producer = 0,
                                .sequence = 0,
                                .messages = std::move(messages)};
  std::string text;
  for (const messaging::Message& message : produce_->messages)
    text += (text.empty() ? "" : " ") + format_for_history(message.key, message.value);
  const std::uint64_t operation = produce_->operation = history_.next_id(step);
  step.invoke({operation, operation, core::Function::send,
               messaging::partition_name(messaging::kEventsTopic, kPartition), std::move(text),
               ""});
  send(step, TimerKind::produce);
}

void LogClient::send(core::Step& step, TimerKind request) {
  const core::NodeId leader = leaders_.leader_of(kPartition);
  // Jitter keeps clients from retrying in a fixed rhythm.
  step.set_timer(request, leader == core::kNobody ? messaging::kAskAgain
                                                  : step.rng->between(kTimeout, 2 * kTimeout));
  if (leader == core::kNobody) return;
  if (request == TimerKind::poll && poll_) step.send(leader, *poll_);
  if (request == TimerKind::produce && produce_) step.send(leader, *produce_);
}

void LogClient::retry(core::Step& step, TimerKind request) {
  leaders_.request_metadata(step);
  send(step, request);
}

void LogClient::on_leaders(core::Step& step, const messaging::Leaders& m) {
  const core::NodeId before = leaders_.leader_of(kPartition);
  leaders_.on_metadata(m);
  if (leaders_.leader_of(kPartition) == before) return;
  if (poll_) send(step, TimerKind::poll);
  if (produce_) send(step, TimerKind::produce);
}

bool LogClient::accept_reply(core::Step& step, const messaging::PollReply& m) {
  if (!poll_ || m.number != poll_->number) return false;
  if (m.status == messaging::Status::out_of_range)
    step.refuse("the log no longer has offset " + std::to_string(poll_->offset));
  if (m.status != messaging::Status::ok) return false;
  poll_.reset();
  step.cancel_timer(TimerKind::poll);
  return true;
}

bool LogClient::accept_reply(core::Step& step, const messaging::ProduceReply& m) {
  if (!produce_ || m.number != produce_->number || m.status != messaging::Status::ok) return false;
  step.complete({produce_->operation, core::Outcome::ok, {}, {}, std::to_string(m.offset)});
  produce_.reset();
  step.cancel_timer(TimerKind::produce);
  return true;
}

}  // namespace events
