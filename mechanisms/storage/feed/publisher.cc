#include "mechanisms/storage/feed/publisher.h"

#include <algorithm>
#include <set>

namespace feed {

void Publisher::add(std::uint64_t number, serving::Request message) {
  messages_.push_back({.number = number, .request = std::move(message)});
}

void Publisher::send(core::Step& step, serving::UpstreamClient& broker) {
  for (; !has_failed_ && next_ < messages_.size() && open_calls_ < kMaxOpenCalls; ++next_) {
    if (messages_[next_].is_published) continue;
    ++open_calls_;
    broker.call(step, messages_[next_].number, messages_[next_].request, {});
  }
}

void Publisher::on_result(core::Step& step, const serving::UpstreamClient::Result& result) {
  const auto message =
      std::partition_point(messages_.begin(), messages_.end(),
                           [&](const Message& other) { return other.number < result.tag; });
  if (message == messages_.end() || message->number != result.tag) return;
  --open_calls_;
  const bool is_refused = result.reply.status == serving::Status::unsupported;
  if (is_refused) {
    step.refuse("cannot publish " + message->request.key + ": " + result.reply.value);
    step.count(kRefused);
  }
  message->is_published = is_refused || serving::is_answered(result.reply.status);
  has_failed_ = has_failed_ || !message->is_published;
  for (; !messages_.empty() && messages_.front().is_published; messages_.pop_front())
    next_ -= next_ > 0;
}

void Publisher::retry() {
  if (!has_failed_ || open_calls_ > 0) return;
  std::set<std::pair<std::string, std::string>> overtaken;  // Topics and keys.
  for (Message& message : messages_) {
    const std::pair key(message.request.endpoint, message.request.key);
    if (!message.is_published) overtaken.insert(key);
    else if (overtaken.contains(key)) message.is_published = false;
  }
  next_ = 0;
  has_failed_ = false;
}

std::optional<std::uint64_t> Publisher::first_unpublished() const {
  if (messages_.empty()) return std::nullopt;
  return messages_.front().number;
}

}  // namespace feed
