// The client library of the log (interfaces/call.h): an idempotent producer, and a member of a
// consumer group that commits a batch once its caller has processed all of it. A message that keeps
// failing holds up its partition, as in Kafka.
//
// It also sends the requests of a gateway to the leaders of their partitions, so faults hit these like
// any others. The gateway reads the replies as they arrive, and does the retrying.
#pragma once
#include "mechanisms/core/metric.h"
#include "mechanisms/messaging/clients/call_publisher.h"
#include "mechanisms/messaging/clients/group_member.h"
#include "mechanisms/messaging/clients/inbox.h"
#include "mechanisms/messaging/clients/message_history.h"

namespace messaging {

class LogSubscriber final : public GroupMember {
 public:
  static constexpr std::array kMetrics{&kConsumed, &kAssigned,        &kAge, &kPaused, &kStops,
                                       &kResets,   &kInboxUtilization};

  LogSubscriber(const core::Roster& roster, std::uint32_t concurrency);
  void subscribe(Step& step, const interfaces::Subscribe& m);
  void on_acknowledge(Step& step, const interfaces::Acknowledge& m);
  void unsubscribe() { options_.active = false; }
  bool has_group() const { return !options_.group.empty(); }
  Inbox& inbox() { return inbox_; }
  const Inbox& inbox() const { return inbox_; }
  friend bool operator==(const LogSubscriber&, const LogSubscriber&) = default;

 private:
  void process_batch(Step& step, Partition partition) override;
  void on_dropped(Step&, Partition partition) override { inbox_.discard(partition); }

  Inbox inbox_;
};

class LogLibrary {
 public:
  struct Settings {
    Acks acks = Acks::all;
    core::Duration linger{};
    std::uint32_t concurrency = kDefaultConcurrency;
    FIELDS(Settings, acks, linger, concurrency)
    static constexpr std::array kDeclared{
        core::Setting{
            "acks", "", "", "",
            "When a message is acknowledged: immediately, when the leader has it, or when "
            "all in-sync replicas have it."},
        kLingerSetting, kConcurrencySetting};

    std::vector<core::IgnoredSettings> ignored_on(const core::Connection& connection) const {
      return ignored_by_direction(connection, {"acks", "linger"}, {"concurrency"});
    }
  };
  struct Insides {
    std::map<Partition, std::uint32_t> unacknowledged;
    std::vector<Partition> assigned;
    std::uint64_t unprocessed{};
    FIELDS(Insides, unacknowledged, assigned, unprocessed)
  };
  using Messages = core::Types<interfaces::Call, interfaces::Subscribe, interfaces::Unsubscribe,
                               interfaces::Acknowledge, Leaders, ProduceReply, PollReply,
                               GroupReply, CommitReply>;
  using Requests = core::Types<AskLeaders, Produce, Poll, GroupHeartbeat, Commit>;
  using Timers = core::Types<BatchTimer, PublishTimer, MemberTimer, InboxTimer>;
  using Durable = core::NoDurableState;
  using Step = core::Step;
  static constexpr auto kMetrics = core::concat_metrics(
      CallPublisher::kMetrics, LogSubscriber::kMetrics, MessageHistory::kMetrics);

  LogLibrary(const core::Roster& roster, const Settings& settings, Durable)
      : publisher_(roster.self, roster.servers(), settings.acks, settings.linger),
        subscriber_(roster, settings.concurrency),
        acks_(settings.acks),
        leaders_(roster.servers()),
        history_(roster.self) {}
  void start(Step& step) { publisher_.start(step); }

  void on_message(Step& step, core::NodeId, const interfaces::Call& m) {
    publisher_.publish(step, m, m.topic);
  }
  void on_message(Step& step, core::NodeId, const interfaces::Subscribe& m) {
    subscriber_.subscribe(step, m);
  }
  void on_message(Step&, core::NodeId, const interfaces::Unsubscribe&) {
    subscriber_.unsubscribe();
  }
  void on_message(Step& step, core::NodeId, const interfaces::Acknowledge& m) {
    subscriber_.on_acknowledge(step, m);
  }
  void on_message(Step& step, core::NodeId from, const Leaders& m);
  void on_message(Step& step, core::NodeId from, const ProduceReply& m) {
    if (m.status == Status::ok) history_.on_acknowledged(step, m.number, m.offset);
    publisher_.on_message(step, from, m);
  }
  void on_message(Step& step, core::NodeId from, const PollReply& m) {
    if (subscriber_.has_group()) subscriber_.on_message(step, from, m);
  }
  void on_message(Step& step, core::NodeId from, const GroupReply& m) {
    if (subscriber_.has_group()) subscriber_.on_message(step, from, m);
  }
  void on_message(Step& step, core::NodeId from, const CommitReply& m) {
    if (subscriber_.has_group()) subscriber_.on_message(step, from, m);
  }
  void on_timer(Step& step, core::Timer<BatchTimer> timer) { publisher_.on_timer(step, timer); }
  void on_timer(Step& step, core::Timer<PublishTimer> timer) { publisher_.on_timer(step, timer); }
  void on_timer(Step& step, core::Timer<MemberTimer> timer) { subscriber_.on_timer(step, timer); }
  void on_timer(Step& step, core::Timer<InboxTimer> timer) {
    subscriber_.inbox().on_timer(step, timer);
  }
  void on_settings(Step& step, const Settings& settings);
  std::uint64_t on_operation(Step& step, const clients::KvOperation& operation);
  Insides insides() const;
  core::RoleInfo role_info() const { return {"client", 0}; }
  friend bool operator==(const LogLibrary&, const LogLibrary&) = default;

 private:
  std::uint64_t relay_batch(Step& step, Produce batch);
  template <class Request>
  void relay(Step& step, Partition partition, const Request& request) {
    if (const core::NodeId leader = leaders_.leader_of(partition); leader != core::kNobody)
      step.send(leader, request);
  }

  CallPublisher publisher_;
  LogSubscriber subscriber_;
  // For a gateway.
  Acks acks_;
  PartitionLeaders leaders_;
  MessageHistory history_;
};

}  // namespace messaging
