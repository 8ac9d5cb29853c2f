#include "mechanisms/messaging/clients/inbox.h"

#include <algorithm>

namespace messaging {

void Inbox::set_concurrency(core::Step& step, std::uint32_t concurrency) {
  concurrency_ = concurrency;
  deliver(step);
}

void Inbox::add(Origin origin, interfaces::Delivery message) {
  message.id = ++last_id_;
  entries_.emplace(last_id_, Entry{.origin = origin, .message = std::move(message)});
}

void Inbox::deliver(core::Step& step) {
  std::set<std::pair<std::string_view, std::string_view>> earlier_keys;  // With their topics.
  for (const auto& [id, entry] : entries_) {
    if (active_.size() >= concurrency_) break;
    const interfaces::Delivery& message = entry.message;
    const bool is_next =
        message.key.empty() || earlier_keys.emplace(message.topic, message.key).second;
    if (is_next && active_.insert(id).second) step.send(caller_, message);
  }
  step.gauge(kInboxUtilization, 100.0 * static_cast<double>(active_.size()) / concurrency_);
}

std::optional<Inbox::Origin> Inbox::on_acknowledge(core::Step& step,
                                                   const interfaces::Acknowledge& m) {
  if (!active_.contains(m.id)) return std::nullopt;
  std::optional<Origin> origin;
  if (const auto entry = entries_.find(m.id); entry != entries_.end())
    origin = entry->second.origin;
  if (origin && !m.processed) {
    step.set_timer(InboxTimer::redeliver, m.id, kRedeliveryPause);
    return origin;
  }
  entries_.erase(m.id);
  active_.erase(m.id);
  deliver(step);
  return origin;
}

void Inbox::on_timer(core::Step& step, core::Timer<InboxTimer> timer) {
  active_.erase(timer.key);
  deliver(step);
}

void Inbox::discard(Partition partition) {
  std::erase_if(entries_,
                [&](const auto& entry) { return entry.second.origin.partition == partition; });
}

const interfaces::Delivery* Inbox::find(std::uint64_t id) const {
  const auto entry = entries_.find(id);
  return entry == entries_.end() ? nullptr : &entry->second.message;
}

bool Inbox::has_messages_of(Partition partition) const {
  return std::ranges::any_of(
      entries_, [&](const auto& entry) { return entry.second.origin.partition == partition; });
}

std::vector<Offset> Inbox::offsets() const {
  std::vector<Offset> result;
  for (const auto& [id, entry] : entries_) result.push_back(entry.origin.offset);
  return result;
}

}  // namespace messaging
