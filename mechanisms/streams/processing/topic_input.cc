#include "mechanisms/streams/processing/topic_input.h"

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/core/text.h"

namespace streams {

InputEvent TopicInput::make_event(const interfaces::Delivery& message, Millis now) const {
  constexpr std::uint32_t kMaxAmount = 1'000'000;  // So that `multiply` cannot overflow it.
  InputEvent event = make_tick(now);
  event.key = message.key;
  if (!core::parse(message.value, event.amount) || event.amount == 0 || event.amount > kMaxAmount)
    event.amount = 1;
  if (message.trace == 0) return event;
  event.id = message.trace;
  for (const std::string& part : {message.topic, message.key, message.value})
    event.id = core::fingerprint(event.id, part);
  return event;
}

void TopicInput::append(const InputEvent& event) {
  newest_ = event.time;
  if (event.amount == 0) return log_.recorded.push_back({.time = event.time});
  std::uint32_t& key = keys_[event.key];
  if (key == 0) key = ++last_key_;
  log_.recorded.push_back({.key = key, .time = event.time, .amount = event.amount});
  if (recent_ids_.size() >= kRecentIds) earlier_ids_ = std::exchange(recent_ids_, {});
  if (event.id != 0) recent_ids_.insert(event.id);
}

void TopicInput::truncate(std::uint64_t offset, const WindowState& open) {
  log_ = log_.slice(offset, end());
  std::set<std::uint32_t> in_use;
  for (const Event& event : log_.recorded) in_use.insert(event.key);
  for (const auto& [window, contents] : open) in_use.insert(window.key);
  std::erase_if(keys_, [&](const auto& key) { return !in_use.contains(key.second); });
}

std::map<std::uint32_t, std::string> TopicInput::key_names() const {
  std::map<std::uint32_t, std::string> names;
  for (const auto& [name, number] : keys_) names.emplace(number, name);
  return names;
}

}  // namespace streams
