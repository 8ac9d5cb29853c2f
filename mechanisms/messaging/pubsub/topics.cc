#include "mechanisms/messaging/pubsub/topics.h"

namespace pubsub {

bool topic_matches(std::string_view filter, std::string_view topic) {
  if (topic.starts_with('$') && !filter.starts_with('$')) return false;
  while (filter != "#") {
    const auto in_filter = filter.find('/'), in_topic = topic.find('/');
    const std::string_view level = filter.substr(0, in_filter);
    if (level != "+" && level != topic.substr(0, in_topic)) return false;
    if (in_filter == filter.npos) return in_topic == topic.npos;
    filter.remove_prefix(in_filter + 1);
    if (in_topic == topic.npos) return filter == "#";
    topic.remove_prefix(in_topic + 1);
  }
  return true;
}

std::optional<bool> Subscription::match_topic(std::string_view topic) const {
  std::optional<bool> wanted;
  for (const auto& [filter, confirmed] : filters)
    if (topic_matches(filter, topic)) wanted = confirmed || wanted.value_or(false);
  return wanted;
}

Publication TopicStore::publication(Offset offset, const BacklogEntry& entry) const {
  const StoredMessage& message = state.messages.at(offset);
  return {offset,         message.topic,  message.value,  entry.confirmed,
          entry.retained, entry.previous, message.headers};
}

void TopicStore::add_to_backlog(Subscription& to, Offset offset, StoredMessage content,
                                BacklogEntry entry) {
  StoredMessage& message = state.messages[offset];
  if (message.backlogs == 0) {
    message = std::move(content);
    state.bytes += message.size();
  }
  ++message.backlogs;
  entry.previous = std::exchange(to.newest, offset);
  to.bytes += message.size();
  to.backlog.emplace_hint(to.backlog.end(), offset, entry);
}

void TopicStore::remove_from_backlog(Subscription& of, Offset offset) {
  if (of.backlog.erase(offset) == 0) return;
  const auto message = state.messages.find(offset);
  of.bytes -= message->second.size();
  if (--message->second.backlogs > 0) return;
  state.bytes -= message->second.size();
  state.messages.erase(message);
}

void TopicStore::trim_backlog(Subscription& of, Offset through) {
  while (!of.backlog.empty() && of.backlog.begin()->first <= through)
    remove_from_backlog(of, of.backlog.begin()->first);
}

void TopicStore::apply(const SavePublish& write) {
  const Publish& m = write.batch;
  if (state.producers.size() > kMaxProducers)
    state.producers.erase(std::min_element(
        state.producers.begin(), state.producers.end(),
        [](const auto& a, const auto& b) { return a.second.offset < b.second.offset; }));
  LastProducerBatch& last = state.producers[m.producer] = {m.sequence, state.next, 0};
  for (auto& [name, subscription] : state.subscriptions) {
    const auto confirmed = subscription.match_topic(m.topic);
    if (!confirmed) continue;
    ++last.receivers;
    for (std::size_t i = 0; i < m.messages.size(); ++i)
      add_to_backlog(subscription, state.next + i,
                     {.topic = m.topic,
                      .value = m.messages[i],
                      .headers = i < m.headers.size() ? m.headers[i] : Headers{}},
                     {.confirmed = m.confirmed && *confirmed});
  }
  state.next += m.messages.size();
  if (!m.retain || m.messages.empty()) return;
  if (m.messages.back().empty()) state.retained.erase(m.topic);
  else state.retained[m.topic] = {0, m.topic, m.messages.back(), m.confirmed, true};
}

void TopicStore::apply(const SaveSubscription& write) {
  const ChangeSubscription& m = write.change;
  Subscription& subscription = state.subscriptions[m.name];
  if (m.end) {
    trim_backlog(subscription, subscription.newest);
    state.subscriptions.erase(m.name);
    return;
  }
  subscription.durable = m.durable;
  for (const auto& filter : m.remove) subscription.filters.erase(filter);
  for (const auto& [filter, confirmed] : m.add) {
    subscription.filters[filter] = confirmed;
    for (const auto& [topic, message] : state.retained)
      if (subscription.bytes < max_backlog_bytes() && state.bytes < 2 * kMaxStored &&
          topic_matches(filter, topic))
        add_to_backlog(subscription, state.next++, {.topic = topic, .value = message.value},
                       {.confirmed = message.confirmed && confirmed, .retained = true});
  }
}

void TopicStore::apply(const TrimBacklog& write) {
  const auto it = state.subscriptions.find(write.name);
  if (it == state.subscriptions.end()) return;
  trim_backlog(it->second, write.through);
  if (write.dropped) it->second.dropped = write.through;
}

void TopicStore::apply(const RemoveFromBacklog& write) {
  const auto it = state.subscriptions.find(write.name);
  if (it == state.subscriptions.end()) return;
  for (const Offset offset : write.offsets) remove_from_backlog(it->second, offset);
}

}  // namespace pubsub
