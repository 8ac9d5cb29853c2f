// A publish/subscribe broker. It copies each message into the backlog of every subscription that
// matches its topic, and keeps it there until the subscriber acknowledges it. Backlogs are bounded,
// so a slow subscriber costs messages, its subscription, or overall throughput.
//
// See Eugster, Felber, Guerraoui and Kermarrec: The Many Faces of Publish/Subscribe (2003), and
// MQTT 3.1.1. It is not replicated.
#pragma once
#include "mechanisms/core/contract.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/messaging/pubsub/shared_subscription.h"
#include "mechanisms/messaging/pubsub/topics.h"

namespace pubsub {

inline constexpr core::Metric kPublished{"pubsub_publishes_total", core::Metric::Kind::counter,
                                         "messages", "Messages that the broker accepted.",
                                         core::BetterDirection::higher};
inline constexpr core::Metric kBacklog{"pubsub_backlog", core::Metric::Kind::gauge, "messages",
                                       "The longest backlog of any subscription.",
                                       core::BetterDirection::lower};
inline constexpr core::Metric kDropped{"pubsub_dropped_total",
                                       core::Metric::Kind::counter,
                                       "messages",
                                       "Messages dropped from full backlogs.",
                                       core::BetterDirection::lower,
                                       {},
                                       "dropped % messages"};
inline constexpr core::Metric kBlocked{
    "pubsub_blocked_total", core::Metric::Kind::counter, "",
    "Attempts to publish that were refused because a backlog was full.",
    core::BetterDirection::lower};
inline constexpr core::Metric kEnded{"pubsub_disconnects_total", core::Metric::Kind::counter, "",
                                     "Subscriptions that the broker ended.",
                                     core::BetterDirection::lower};

enum class OverflowPolicy : std::uint8_t { drop_oldest, block, disconnect };
constexpr auto names(OverflowPolicy) {
  return std::array<std::string_view, 3>{"drop_oldest", "block", "disconnect"};
}

struct BrokerFlaws {
  bool forget_when_sent{};
  bool backlog_in_memory{};
  FIELDS(BrokerFlaws, forget_when_sent, backlog_in_memory)
  static constexpr std::array kDeclared{
      core::Setting{
          "forget_when_sent", "", "", "",
          "Removes a message from the backlog when it is sent, not when it is acknowledged."},
      core::Setting{"backlog_in_memory", "", "", "",
                    "Acknowledges a message without writing it to disk."}};
};

class TopicBroker {
 public:
  static constexpr std::size_t kMaxSubscriptions = 256, kMaxFilters = 64;
  struct Settings {
    std::uint32_t capacity = 1000;
    OverflowPolicy when_full = OverflowPolicy::drop_oldest;
    core::Duration expiry = std::chrono::seconds(10);
    BrokerFlaws flaws;
    FIELDS(Settings, capacity, when_full, expiry, flaws)
    core::Contract contract(const core::GroupContext& group) const;
    static constexpr std::array kDeclared{
        core::Setting{"capacity", "1", "100000", "messages",
                      "A subscription's backlog is full at this many messages, or at 512 KiB."},
        core::Setting{"when_full", "", "", "",
                      "When a backlog is full: drop its oldest messages, block the publishers, or "
                      "end the subscription."},
        core::Setting{"expiry", "300ms", "24h", "",
                      "A subscription that is not durable ends when its subscriber is silent for "
                      "this long."}};
  };
  struct Insides {
    std::uint64_t subscriptions{}, retained{};
    std::uint32_t longest_backlog{};
    core::LogOverview messages;
    FIELDS(Insides, subscriptions, retained, longest_backlog, messages)
  };
  enum class TimerKind : std::uint8_t { sweep };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"sweep"}; }
  using Messages = core::Types<Publish, ChangeSubscription, NextMessages, NextSharedMessages>;
  using Timers = core::Types<TimerKind>;
  using Durable = TopicStore;
  using Step = core::Step;
  static constexpr std::array kMetrics{&kPublished, &kBacklog, &kDropped, &kBlocked, &kEnded};

  TopicBroker(const core::Roster&, const Settings& settings, Durable durable)
      : settings_(settings), topics_(std::move(durable)) {}
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Publish& m);
  void on_message(Step& step, core::NodeId from, const ChangeSubscription& m);
  void on_message(Step& step, core::NodeId from, const NextMessages& m);
  void on_message(Step& step, core::NodeId from, const NextSharedMessages& m);
  void on_timer(Step& step, core::Timer<TimerKind>);
  void on_settings(Step&, const Settings& settings) { settings_ = settings; }
  Insides insides() const;
  core::RoleInfo role_info() const { return {"broker", 0}; }
  friend bool operator==(const TopicBroker&, const TopicBroker&) = default;

 private:
  template <class Write>
  void save(Step& step, const Write& write) {
    step.persist(write);
    topics_.apply(write);
  }
  Status admit(const Publish& m) const;
  void shed_backlogs(Step& step);
  void end(Step& step, const std::string& name, std::string_view why);
  void answer_waiting_subscribers(Step& step, bool even_if_empty);
  Publications next_publications(const NextMessages& request) const;
  std::uint32_t longest_backlog() const;

  Settings settings_;
  TopicStore topics_;
  std::map<std::string, core::Time> last_contact_;  // By subscription, since the last restart.
  std::map<std::string, std::pair<core::NodeId, NextMessages>> waiting_;  // By subscription.
  std::map<std::string, SharedSubscription> shared_;                      // Likewise.
};

inline core::Picture picture(const TopicBroker::Insides& shown) {
  return {.strips = {shown.messages}};
}

}  // namespace pubsub
