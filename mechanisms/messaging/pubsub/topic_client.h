// A client of a topic broker. As in MQTT, it can publish, subscribe, or both. It also relays the
// requests of gateways.
//
// In the history, publishing is a `send` to the topic. Processing a message is a `poll`, and each
// subscriber is its own group.
#pragma once
#include <deque>
#include <span>

#include "mechanisms/core/picture.h"
#include "mechanisms/messaging/pubsub/messages.h"
#include "mechanisms/messaging/relay/send_history.h"

namespace pubsub {

inline constexpr core::Metric kReceived{"pubsub_received_total", core::Metric::Kind::counter,
                                        "messages", "Messages that this subscriber has processed.",
                                        core::BetterDirection::higher};

class TopicClient {
 public:
  struct Settings {
    double rate = 20;
    std::string topic = "news/sport";
    bool subscribe = true;
    std::string filter = "news/+";
    bool durable = true;
    core::Duration work{};
    std::uint32_t prefetch = 10;
    core::Duration timeout = std::chrono::milliseconds(300);
    FIELDS(Settings, rate, topic, subscribe, filter, durable, work, prefetch, timeout)
    static constexpr std::array kDeclared{
        core::Setting{"rate", "0", "100000", "/s",
                      "Messages that it publishes. It skips those that are due while the last is "
                      "unacknowledged."},
        core::Setting{"topic", "", "", "", "The topic that it publishes to."},
        core::Setting{"subscribe", "", "", "", "Whether it is connected as a subscriber."},
        core::Setting{
            "filter", "", "", "",
            "The topics that it subscribes to: + matches one level, and a final # any number."},
        core::Setting{"durable", "", "", "",
                      "The broker keeps its messages while it is away, and across restarts."},
        core::Setting{"work", "0", "1h", "", "How long it takes to process a message."},
        core::Setting{"prefetch", "1", "10000", "messages",
                      "How many messages it fetches and acknowledges at a time."},
        core::Setting{"timeout", "1ms", "1h", "",
                      "How long it waits for a reply before it asks again."}};
  };
  struct Insides {
    bool publishing{}, subscribed{};
    Offset processed{};
    core::WorkerStats inbox;
    FIELDS(Insides, publishing, subscribed, processed, inbox)
  };
  // A subscriber misses a message only if the broker says that it was dropped.
  struct Invariants {
    std::string after(std::span<const TopicClient* const> nodes, std::size_t stepped) const;
  };
  enum class TimerKind : std::uint8_t { arrival, republish, fetch, work };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 4>{"arrival", "republish", "fetch", "work"};
  }
  using Messages = core::Types<PublishReply, SubscriptionReply, Publications>;
  using Requests = core::Types<Publish, ChangeSubscription, NextMessages>;
  using Timers = core::Types<TimerKind>;
  using Durable = core::NoDurableState;
  using Step = core::Step;
  static constexpr std::array kMetrics{&kReceived, &clients::kOperations, &clients::kLatency};

  TopicClient(const core::Roster& roster, const Settings& settings, Durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId, const PublishReply& m);
  void on_message(Step& step, core::NodeId, const SubscriptionReply& m);
  void on_message(Step& step, core::NodeId, const Publications& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::uint64_t on_operation(Step& step, const clients::KvOperation& operation);
  Insides insides() const;
  core::RoleInfo role_info() const { return {settings_.subscribe ? "subscriber" : "publisher", 0}; }
  friend bool operator==(const TopicClient&, const TopicClient&) = default;

 private:
  void schedule_publish(Step& step);
  std::uint64_t publish(Step& step, Publish m);
  void fetch(Step& step);
  void process_next_message(Step& step);

  core::NodeId id_, broker_;  // The first of the brokers that it is connected to.
  std::string name_;
  Settings settings_;
  messaging::SendHistory history_;
  clients::OperationGenerator source_{id_};
  std::optional<Publish> publishing_;
  bool subscribed_ = false;
  std::vector<std::string> old_filters_;  // To be removed from the subscription.
  std::uint64_t request_ = 0;             // The subscriber's open request; 0: none.
  std::uint64_t reader_ = 0;              // Its process in the history.
  std::deque<Publication> inbox_;
  Offset processed_ = 0;  // The last message since it started; 0: none.
  Offset missed_ = 0;     // A message that was neither delivered nor reported as dropped; 0: none.
};

inline core::Picture picture(const TopicClient::Insides& shown) {
  return {.workers = shown.subscribed ? std::optional(shown.inbox) : std::nullopt};
}

}  // namespace pubsub
