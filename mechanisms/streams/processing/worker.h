// Keeps the open windows for its share of the keys, in memory. It closes them as the watermark
// passes, and takes a snapshot once the barriers of all sources have arrived. job.h has the
// overview.
#pragma once
#include <deque>

#include "mechanisms/core/contract.h"
#include "mechanisms/core/step.h"
#include "mechanisms/streams/processing/channel.h"
#include "mechanisms/streams/processing/messages.h"
#include "mechanisms/streams/processing/metrics.h"
#include "mechanisms/streams/processing/windows.h"

namespace streams {

struct WorkerFlaws {
  bool skip_alignment = false, fastest_watermark = false;
  FIELDS(WorkerFlaws, skip_alignment, fastest_watermark)
  static constexpr std::array kDeclared{
      core::Setting{"skip_alignment", "", "", "",
                    "Keep reading from a source after its barrier, while waiting for the others."},
      core::Setting{"fastest_watermark", "", "", "",
                    "Follow the source with the newest watermark instead of the oldest."}};
};

struct WorkerSettings {
  core::Distribution time = std::chrono::microseconds(1);
  WorkerFlaws flaws;
  FIELDS(WorkerSettings, time, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"time", "0", "100ms", "", "The CPU time of an event. A worker uses one core."}};
  // Tells the job which sources it has.
  core::Contract contract(const core::GroupContext& group) const {
    core::Contract result;
    for (const core::Connection& source : group.connections)
      result.offer.topics.push_back(source.group);
    return result;
  }
};

enum class WorkerTimer : std::uint8_t { processed };
constexpr auto names(WorkerTimer) { return std::array<std::string_view, 1>{"processed"}; }

class Worker {
 public:
  using Messages = core::Types<PollResults, Events, AttemptFailed>;
  using Requests = core::Types<FetchEvents>;
  static constexpr bool kUpstreamIsOptional = true;  // The job may read a topic instead.
  using StartupMessages = core::Types<PollResults>;  // From the job.
  using Timers = core::Types<WorkerTimer>;
  using Settings = WorkerSettings;
  using Step = core::Step;
  struct Durable {
    using Writes = core::Types<AttemptEpoch>;
    AttemptEpoch attempt;  // So that it cannot rejoin an attempt whose state it lost in a crash.
    void apply(const AttemptEpoch& write) { attempt = write; }
    void write_snapshot(Step& step) const { step.persist(attempt); }
  };
  struct Insides {
    std::uint64_t open_windows{}, barriers{};
    core::TimeWindows windows;
    FIELDS(Insides, open_windows, barriers, windows)
    friend core::Picture picture(const Insides& shown) {
      return shown.windows.newest.empty() ? core::Picture{}
                                          : core::Picture{.windows = shown.windows};
    }
  };
  static constexpr std::array kMetrics{&metrics::kProcessed, &metrics::kWatermarkLag,
                                       &metrics::kBuffered, &metrics::kOpenWindows};

  Worker(const core::Roster& roster, const Settings& settings, Durable durable)
      : sources_(roster.servers()),
        settings_(settings),
        epoch_(durable.attempt.epoch),
        failed_(epoch_) {}
  void start(Step&) {}
  void on_message(Step& step, core::NodeId from, const PollResults& m);
  void on_message(Step& step, core::NodeId from, const Events& m);
  void on_message(Step&, core::NodeId, const AttemptFailed& m) {
    failed_ = std::max(failed_, m.epoch);
  }
  void on_timer(Step& step, core::Timer<WorkerTimer>);
  void on_settings(Step&, const Settings& settings) { settings_ = settings; }
  Insides insides() const { return {state_.size(), barrier_count(), shown_}; }
  core::RoleInfo role_info() const { return {inputs_.empty() ? "spare" : "active", 0}; }

 private:
  struct InputChannel {
    core::NodeId source;
    SourcePosition start;
    Millis watermark = 0;
    Receiver receiver{};
    std::deque<EventBatch> queue{};
    std::size_t load = 0;              // Events in the queue.
    std::optional<Barrier> barrier{};  // Reached, and waiting for those of the other sources.
  };

  void start_task(Step& step, core::NodeId job, const PollResults& m);
  void process_inputs(Step& step);
  std::optional<std::size_t> next_input() const;
  std::size_t barrier_count() const;
  Millis watermark() const;
  void emit_closed_windows();
  void take_snapshot();
  void report_metrics(Step& step);

  std::vector<core::NodeId> sources_;
  Settings settings_;
  std::uint64_t epoch_;
  std::uint64_t failed_;  // Attempts up to this epoch cannot continue.
  TaskAssignment task_;
  std::vector<InputChannel> inputs_;  // By source. Empty while it is a spare.
  WindowState state_;
  Outbox<RowBatch> outbox_;
  bool is_working_ = false;  // Its core is still busy with the last batches.
  core::TimeWindows closed_, shown_;
};

}  // namespace streams
