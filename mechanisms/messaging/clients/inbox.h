// The messages that a client library has fetched and its caller has not processed yet. It delivers
// them in order and several at a time, but those with the same key one after the other, as
// Confluent's Parallel Consumer does. One that fails is delivered again after a pause, and holds up
// its key until then.
//
// The library bounds it, by fetching no more than it has room for.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/interfaces/call.h"
#include "mechanisms/messaging/log/messages.h"

namespace messaging {

inline constexpr core::Duration kRedeliveryPause = std::chrono::milliseconds(250);
inline constexpr std::uint32_t kDefaultConcurrency = 16;
inline constexpr core::Setting kConcurrencySetting{
    "concurrency", "1", "1000", "messages",
    "How many messages a subscribing node handles at once. With 1, it handles them in order."};

inline constexpr core::Metric kInboxUtilization =
    core::utilization_of(core::Resource::inbox, "inbox_utilization_percent",
                         "Share of a subscriber's concurrency that is in use.");

enum class InboxTimer : std::uint8_t {
  redeliver,  // Per delivery: its pause is over.
};
constexpr auto names(InboxTimer) { return std::array<std::string_view, 1>{"redeliver"}; }

class Inbox {
 public:
  // Where a message came from.
  struct Origin {
    Partition partition{};
    Offset offset{};
    friend bool operator==(const Origin&, const Origin&) = default;
  };

  Inbox(core::NodeId caller, std::uint32_t concurrency)
      : caller_(caller), concurrency_(concurrency) {}

  void set_concurrency(core::Step& step, std::uint32_t concurrency);
  // Chooses the message's id.
  void add(Origin origin, interfaces::Delivery message);
  void deliver(core::Step& step);
  // Empty if the message was discarded in the meantime.
  std::optional<Origin> on_acknowledge(core::Step& step, const interfaces::Acknowledge& m);
  void on_timer(core::Step& step, core::Timer<InboxTimer> timer);
  void discard(Partition partition);

  // Null if it was discarded.
  const interfaces::Delivery* find(std::uint64_t id) const;
  std::size_t size() const { return entries_.size(); }
  bool has_messages_of(Partition partition) const;
  std::vector<Offset> offsets() const;
  friend bool operator==(const Inbox&, const Inbox&) = default;

 private:
  struct Entry {
    Origin origin;
    interfaces::Delivery message;
    friend bool operator==(const Entry&, const Entry&) = default;
  };

  core::NodeId caller_;
  std::uint32_t concurrency_;
  std::map<std::uint64_t, Entry> entries_;  // By id, which is the order of arrival.
  // With the caller, or pausing. One that was discarded counts until that is over.
  std::set<std::uint64_t> active_;
  std::uint64_t last_id_ = 0;
};

}  // namespace messaging
