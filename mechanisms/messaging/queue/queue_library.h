// The client library of a work queue (interfaces/call.h). It publishes as to a log with one
// partition. As a subscriber it takes as many jobs as it has room for, with one request open at a
// time, like a long poll of SQS. Jobs have no order, and the queue redelivers those that fail.
#pragma once
#include "mechanisms/messaging/clients/call_publisher.h"
#include "mechanisms/messaging/clients/inbox.h"
#include "mechanisms/messaging/clients/message_history.h"
#include "mechanisms/messaging/queue/messages.h"

namespace messaging {

class QueueLibrary {
 public:
  struct Settings {
    core::Duration linger{};
    std::uint32_t concurrency = kDefaultConcurrency;
    core::Duration retry_pause = kRedeliveryPause;
    bool history = false;
    FIELDS(Settings, linger, concurrency, retry_pause, history)
    static constexpr std::array kDeclared{
        kLingerSetting,
        core::Setting{"concurrency", "1", "1000", "jobs",
                      "How many jobs a subscribing node handles at once."},
        core::Setting{"retry_pause", "0", "1h", "",
                      "How long a job that has failed is held back. It doubles with each attempt."},
        kHistorySetting};

    std::vector<core::IgnoredSettings> ignored_on(const core::Connection& connection) const {
      return ignored_by_direction(connection, {"linger"}, {"concurrency", "retry_pause"});
    }
  };
  struct Insides {
    std::map<Partition, std::uint32_t> unacknowledged;
    std::uint64_t jobs{};
    FIELDS(Insides, unacknowledged, jobs)
  };
  enum class TimerKind : std::uint8_t {
    take,  // No job has come, and the queue may have lost the request.
  };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"take"}; }
  using Messages = core::Types<interfaces::Call, interfaces::Subscribe, interfaces::Unsubscribe,
                               interfaces::Acknowledge, Leaders, ProduceReply, Job>;
  using Timers = core::Types<BatchTimer, PublishTimer, TimerKind>;
  using Durable = core::NoDurableState;
  using Step = core::Step;
  static constexpr auto kMetrics =
      core::concat_metrics(CallPublisher::kMetrics, std::array{&kInboxUtilization});

  QueueLibrary(const core::Roster& roster, const Settings& settings, Durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId, const interfaces::Call& m) {
    publisher_.publish(step, m, kEventsTopic);
  }
  void on_message(Step& step, core::NodeId from, const interfaces::Subscribe& m);
  void on_message(Step&, core::NodeId, const interfaces::Unsubscribe&) { wants_more_ = false; }
  void on_message(Step& step, core::NodeId from, const interfaces::Acknowledge& m);
  void on_message(Step& step, core::NodeId from, const Leaders& m) {
    publisher_.on_message(step, from, m);
  }
  void on_message(Step& step, core::NodeId from, const ProduceReply& m) {
    publisher_.on_message(step, from, m);
  }
  void on_message(Step& step, core::NodeId from, const Job& m);
  void on_timer(Step& step, core::Timer<BatchTimer> timer) { publisher_.on_timer(step, timer); }
  void on_timer(Step& step, core::Timer<PublishTimer> timer) { publisher_.on_timer(step, timer); }
  void on_timer(Step& step, core::Timer<TimerKind>);
  void on_settings(Step& step, const Settings& settings);
  Insides insides() const { return {publisher_.unacknowledged(), jobs_.size()}; }
  core::RoleInfo role_info() const { return {"client", 0}; }
  friend bool operator==(const QueueLibrary&, const QueueLibrary&) = default;

 private:
  struct OpenJob {
    std::uint32_t attempt = 0;
    std::uint64_t operation = 0;  // Its `poll` in the history; 0: none.
    std::string value{};          // For that.
    friend bool operator==(const OpenJob&, const OpenJob&) = default;
  };

  void take_jobs(Step& step);
  void start_job(Step& step, const Job& m);

  core::NodeId id_;
  std::vector<core::NodeId> servers_;
  core::NodeId queue_;        // The one that it last had a job from.
  std::size_t silences_ = 0;  // Takes without an answer since then.
  Settings settings_;
  CallPublisher publisher_;
  std::string topic_;  // What the subscriber calls the queue; empty: it has none.
  std::string group_;
  MessageHistory history_;
  bool wants_more_ = false;
  std::uint64_t number_ = 0;       // Of the last Take,
  bool is_taking_ = false;         // which is still open.
  std::map<JobId, OpenJob> jobs_;  // Those that the caller has.
};

}  // namespace messaging
