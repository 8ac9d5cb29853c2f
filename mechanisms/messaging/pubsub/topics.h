// The state of a topic broker: subscriptions with their backlogs, and retained messages. Each
// change is one durable write.
#pragma once
#include "mechanisms/core/step.h"
#include "mechanisms/messaging/pubsub/messages.h"

namespace pubsub {

// MQTT 3.1.1, section 4.7: `/` separates levels, `+` matches one level, and a final `#` matches any
// number of them.
bool topic_matches(std::string_view filter, std::string_view topic);

// A message is stored once, however many backlogs it is in.
struct StoredMessage {
  std::string topic, value;
  std::uint32_t backlogs{};
  Headers headers{};
  FIELDS(StoredMessage, topic, value, backlogs, headers)
  std::size_t size() const { return topic.size() + value.size() + headers.key.size(); }
};
struct BacklogEntry {
  bool confirmed{}, retained{};
  Offset previous{};
  FIELDS(BacklogEntry, confirmed, retained, previous)
};

struct Subscription {
  static constexpr std::uint64_t kMaxBytes = 512 * 1024;
  bool durable{};
  Filters filters;
  std::map<Offset, BacklogEntry> backlog;  // Not acknowledged yet.
  std::uint64_t bytes{};                   // The size of the backlog.
  Offset newest{}, dropped{};  // The last message that was added, and the last that was dropped.
  FIELDS(Subscription, durable, filters, backlog, bytes, newest, dropped)

  // Whether messages on this topic must be confirmed. Empty if no filter matches.
  std::optional<bool> match_topic(std::string_view topic) const;
};
struct LastProducerBatch {
  std::uint64_t sequence{};
  Offset offset{};
  std::uint32_t receivers{};
  FIELDS(LastProducerBatch, sequence, offset, receivers)
};
struct TopicState {
  Offset next = 1;
  std::map<std::string, Subscription> subscriptions;
  std::map<std::string, Publication> retained;           // By topic.
  std::map<std::uint64_t, LastProducerBatch> producers;  // To recognize retries.
  std::map<Offset, StoredMessage> messages;
  std::uint64_t bytes{};  // Of those messages.
  FIELDS(TopicState, next, subscriptions, retained, producers, messages, bytes)
};

struct SavePublish {
  Publish batch;
  FIELDS(SavePublish, batch)
};
struct SaveSubscription {
  ChangeSubscription change;
  FIELDS(SaveSubscription, change)
};
struct TrimBacklog {
  std::string name;
  Offset through{};
  bool dropped{};
  FIELDS(TrimBacklog, name, through, dropped)
};
// The members of a shared subscription acknowledge messages in any order.
struct RemoveFromBacklog {
  std::string name;
  std::vector<Offset> offsets;
  FIELDS(RemoveFromBacklog, name, offsets)
};

struct TopicStore {
  static constexpr std::size_t kMaxRetained = 256, kMaxProducers = 4096;
  // Bytes in all backlogs, and again in retained messages.
  static constexpr std::uint64_t kMaxStored = 16u << 20;
  TopicState state;

  // Backlogs get less room while the broker is full.
  std::uint64_t max_backlog_bytes() const {
    return Subscription::kMaxBytes / (state.bytes > kMaxStored ? 8 : 1);
  }
  Publication publication(Offset offset, const BacklogEntry& entry) const;

  using Writes =
      core::Types<SavePublish, SaveSubscription, TrimBacklog, RemoveFromBacklog, TopicState>;
  void apply(const SavePublish& write);
  void apply(const SaveSubscription& write);
  void apply(const TrimBacklog& write);
  void apply(const RemoveFromBacklog& write);
  void apply(const TopicState& write) { state = write; }
  void write_snapshot(core::Step& step) const { step.persist(state); }
  friend bool operator==(const TopicStore&, const TopicStore&) = default;

 private:
  void add_to_backlog(Subscription& to, Offset offset, StoredMessage content, BacklogEntry entry);
  void remove_from_backlog(Subscription& of, Offset offset);
  void trim_backlog(Subscription& of, Offset through);
};

}  // namespace pubsub
