// The client library of a topic broker (interfaces/call.h). The nodes of a subscribing group share
// one subscription, or each has its own. As in MQTT, it gets only what is published after it was
// first created, and messages keep their order only within a node.
//
// It also sends the requests of a gateway, which reads the replies as they arrive.
#pragma once
#include "mechanisms/messaging/clients/call_publisher.h"
#include "mechanisms/messaging/clients/inbox.h"
#include "mechanisms/messaging/clients/message_history.h"
#include "mechanisms/messaging/pubsub/messages.h"

namespace pubsub {

inline constexpr core::Metric kReceived{"pubsub_received_total", core::Metric::Kind::counter,
                                        "messages", "Messages that this subscriber has processed.",
                                        core::BetterDirection::higher};

// Batches and retries as for a log in which each topic is one partition, led by the broker.
class TopicPublisher final : public messaging::CallPublisher {
 public:
  TopicPublisher(const core::Roster& roster, core::Duration linger);
  void start(Step& step) { on_message(step, id_, layout_); }

 private:
  void send_request(Step& step, core::NodeId broker, const messaging::Produce& request) override;
  std::string history_key(messaging::Partition partition) const override {
    return std::string(topic_of(layout_.topics, partition));
  }

  messaging::Leaders layout_;
};

class TopicLibrary {
 public:
  struct Settings {
    core::Duration linger{};
    std::uint32_t concurrency = messaging::kDefaultConcurrency;
    bool shared = true;
    bool durable = true;
    bool history = false;
    FIELDS(Settings, linger, concurrency, shared, durable, history)
    static constexpr std::array kDeclared{
        messaging::kLingerSetting, messaging::kConcurrencySetting,
        core::Setting{"shared", "", "", "",
                      "Each message goes to one node of the subscribing group. Off: to every node. "
                      "Read when the node starts."},
        core::Setting{
            "durable", "", "", "",
            "The broker keeps a subscriber's messages while it is away, and across restarts."},
        messaging::kHistorySetting};

    std::vector<core::IgnoredSettings> ignored_on(const core::Connection& connection) const {
      return messaging::ignored_by_direction(connection, {"linger"},
                                             {"concurrency", "shared", "durable"});
    }
  };
  struct Insides {
    std::map<messaging::Partition, std::uint32_t> unacknowledged;
    bool subscribed{};
    std::uint64_t unprocessed{};
    FIELDS(Insides, unacknowledged, subscribed, unprocessed)
  };
  // A subscriber with a subscription of its own misses a message only if the broker says that it
  // was dropped.
  struct Invariants {
    static std::string after(std::span<const TopicLibrary* const> nodes, std::size_t stepped);
  };
  enum class TimerKind : std::uint8_t {
    fetch,  // The broker has not answered.
  };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"fetch"}; }
  using Messages =
      core::Types<interfaces::Call, interfaces::Subscribe, interfaces::Unsubscribe,
                  interfaces::Acknowledge, PublishReply, SubscriptionReply, Publications>;
  using Requests = core::Types<Publish, ChangeSubscription, NextMessages>;
  using Timers =
      core::Types<messaging::BatchTimer, messaging::PublishTimer, messaging::InboxTimer, TimerKind>;
  using Durable = core::NoDurableState;
  using Step = core::Step;
  static constexpr auto kMetrics = core::concat_metrics(
      TopicPublisher::kMetrics, std::array{&kReceived, &messaging::kInboxUtilization},
      messaging::MessageHistory::kMetrics);

  TopicLibrary(const core::Roster& roster, const Settings& settings, Durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId, const interfaces::Call& m) {
    publisher_.publish(step, m, m.topic);
  }
  void on_message(Step& step, core::NodeId from, const interfaces::Subscribe& m);
  void on_message(Step&, core::NodeId, const interfaces::Unsubscribe&) { wants_more_ = false; }
  void on_message(Step& step, core::NodeId from, const interfaces::Acknowledge& m);
  void on_message(Step& step, core::NodeId from, const PublishReply& m);
  void on_message(Step& step, core::NodeId from, const SubscriptionReply& m);
  void on_message(Step& step, core::NodeId from, const Publications& m);
  void on_timer(Step& step, core::Timer<messaging::BatchTimer> timer) {
    publisher_.on_timer(step, timer);
  }
  void on_timer(Step& step, core::Timer<messaging::PublishTimer> timer) {
    publisher_.on_timer(step, timer);
  }
  void on_timer(Step& step, core::Timer<messaging::InboxTimer> timer) {
    inbox_.on_timer(step, timer);
  }
  void on_timer(Step& step, core::Timer<TimerKind>) { fetch(step); }
  void on_settings(Step& step, const Settings& settings);
  std::uint64_t on_operation(Step& step, const clients::KvOperation& operation);
  Insides insides() const { return {publisher_.unacknowledged(), subscribed_, inbox_.size()}; }
  core::RoleInfo role_info() const { return {"client", 0}; }
  friend bool operator==(const TopicLibrary&, const TopicLibrary&) = default;

 private:
  void fetch(Step& step);
  void record_poll(Step& step, Offset offset, const interfaces::Delivery& message);

  std::string node_name_;
  bool is_shared_;
  core::NodeId broker_;
  Settings settings_;
  TopicPublisher publisher_;
  messaging::Inbox inbox_;
  std::string name_;  // Of the subscription; empty: there is none.
  Filters filters_;
  bool wants_more_ = false;
  bool subscribed_ = false;        // The broker has confirmed the filters.
  NextSharedMessages request_;     // The last one. Other requests use only some of it.
  std::vector<Offset> processed_;  // Not yet known to have reached the broker, oldest first.
  // With a subscription of its own: the last message since it started, and one that was neither
  // delivered nor reported as dropped. 0: none.
  Offset received_ = 0, missed_ = 0;
  messaging::MessageHistory history_;
  std::uint64_t process_ = 0;  // In the history.
};

}  // namespace pubsub
