// The coordinator and sink of a stream job, in the style of Flink (Carbone and others, Lightweight
// Asynchronous Snapshots for Distributed Dataflows, 2015).
//
//   sources: filter, map  --by key-->  workers: windows, join  -->  job: sink
//
// For a checkpoint each source puts a barrier into its stream. A worker snapshots its windows when
// it has the barriers of all sources. When the job has all snapshots, it commits them together with
// the results that came before them. After a failure, and to rescale, it divides the last
// checkpoint among the live workers, and the sources rewind.
//
// If the job subscribes to topics, it is a source itself (topic_input.h). Each committed result goes
// to the stores and topics that it is connected to, as `KEY:START` = `COUNT SUM`, with the window's
// start in milliseconds. A result that is sent twice is the same both times. With sketches
// (key_sketches.h), each batch of results ends with `sketch:ROWS` = `DISTINCT TOP_KEY TOP_COUNT`.
//
// Guarantee, while checkpoints are on: the published results and the checkpointed state are what a
// single machine computes from the same input. Only the first node of a group runs the job.
#pragma once
#include "mechanisms/core/contract.h"
#include "mechanisms/interfaces/identity.h"
#include "mechanisms/serving/outbox.h"
#include "mechanisms/streams/processing/checkpoint.h"
#include "mechanisms/streams/processing/partition_reader.h"
#include "mechanisms/streams/processing/topic_input.h"

namespace streams {

struct JobFlaws {
  bool publish_early = false, skip_state_migration = false;
  FIELDS(JobFlaws, publish_early, skip_state_migration)
  static constexpr std::array kDeclared{
      core::Setting{"publish_early", "", "", "",
                    "Publish results as they arrive, without waiting for their checkpoint."},
      core::Setting{"skip_state_migration", "", "", "",
                    "After rescaling, leave open windows with the worker that had them before."}};
};

struct JobSettings {
  std::string topic;
  Query query;
  std::uint32_t parallelism = 2, buffer = 1000, sketch_size = 0;
  core::Duration checkpoint_every = 500ms, poll = 50ms, timeout = 500ms;
  bool verify = true;
  JobFlaws flaws;
  FIELDS(JobSettings, topic, query, parallelism, buffer, sketch_size, checkpoint_every, poll,
         timeout, verify, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"topic", "", "", "",
                    "Of the topics that it subscribes to, count only this one."},
      core::Setting{"parallelism", "1", "64", "workers",
                    "How many workers share the keys. The others are spares."},
      core::Setting{"buffer", "10", "100000", "events",
                    "The buffer at each end of the channel from a source to a worker."},
      core::Setting{"sketch_size", "0", "4096", "cells",
                    "The width of the sketches that count keys over all windows. A change resets "
                    "them. 0: none."},
      core::as_deferral(core::Setting{
          "checkpoint_every", "0s", "1m", "",
          "0s: no checkpoints. Results are published at once, and a rollback repeats them."}),
      core::Setting{"poll", "1ms", "100ms", "", "How often batches move through the job."},
      core::Setting{"timeout", "200ms", "1m", "",
                    "A worker that is silent for this long is replaced."},
      core::Setting{
          "verify", "", "", "",
          "Compare each checkpoint with what a single machine computes. This doubles the work."}};
  core::Contract contract(const core::GroupContext& group) const;
};

enum class JobTimer : std::uint8_t { poll };
constexpr auto names(JobTimer) { return std::array<std::string_view, 1>{"poll"}; }

class Job {
 public:
  using Messages = serving::WithUpstreamMessages<WindowResults, AttemptFailed, FetchEvents,
                                                 interfaces::Delivery, interfaces::OwnToken>;
  using Requests = core::Types<PollResults>;
  using OtherRequests = core::Types<serving::Request>;
  using Timers = core::Types<JobTimer, serving::UpstreamTimer, serving::OutboxTimer>;
  using ConnectionSettings = serving::ConnectionSettings;
  using Settings = JobSettings;
  using Step = core::Step;
  struct Durable : serving::DurableOutbox {
    using Writes = core::Types<AttemptEpoch, Checkpoint, OutputSummary, InputEvent, TopicInput,
                               serving::OutboxEntry, serving::RemoveOutboxEntry>;
    std::uint64_t epoch = 0;
    Checkpoint checkpoint;
    OutputSummary output;
    TopicInput input;
    using DurableOutbox::apply;
    void apply(const AttemptEpoch& write) { epoch = write.epoch; }
    void apply(const Checkpoint& write);
    void apply(const OutputSummary& write) { output = write; }
    void apply(const InputEvent& write) { input.append(write); }
    void apply(const TopicInput& write) { input = write; }
    void write_snapshot(Step& step) const;
  };
  struct Insides {
    std::uint64_t attempt{}, checkpoint{}, uncommitted{};
    OutputSummary published;
    std::optional<SketchReport> sketches{};
    FIELDS(Insides, attempt, checkpoint, uncommitted, published, sketches)
    friend core::Picture picture(const Insides& shown) {
      core::Picture result{.windows = shown.published.windows};
      if (shown.sketches) result.accuracy = shown.sketches->accuracy();
      return result;
    }
  };
  class Invariants {
   public:
    std::string after(std::span<const Job* const> nodes, std::size_t stepped);

   private:
    Checkpoint previous_;
  };
  static constexpr auto kMetrics = core::concat_metrics(
      std::array{&metrics::kLatency, &metrics::kRows, &metrics::kCheckpointTime,
                 &metrics::kCheckpoints, &metrics::kRestarts, &metrics::kArrived, &metrics::kLag,
                 &metrics::kBackpressure, &metrics::kReplayed, &metrics::kDistinctKeys,
                 &metrics::kDistinctError, &metrics::kTopKeyEvents, &serving::kOutboxLength},
      serving::metrics_of(serving::kUpstream));

  Job(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const WindowResults& m);
  void on_message(Step& step, core::NodeId from, const AttemptFailed& m);
  void on_timer(Step& step, core::Timer<JobTimer>);
  void on_settings(Step& step, const Settings& settings);

  // Topics and stores (job_connections.cc).
  void on_message(Step& step, core::NodeId from, const interfaces::Delivery& m);
  void on_message(Step& step, core::NodeId from, const FetchEvents& m);
  void on_message(Step&, core::NodeId from, const interfaces::OwnToken& m) {
    if (from == identity_) own_token_ = m.authorization;
  }
  void on_message(Step& step, core::NodeId from, const serving::UpstreamMessage auto& m) {
    upstreams_.on_message(step, from, m);
    send_results(step);
  }
  void on_timer(Step& step, core::Timer<serving::UpstreamTimer> timer);
  void on_timer(Step& step, core::Timer<serving::OutboxTimer> timer);
  void on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                             std::string_view value);

  Insides insides() const;
  core::RoleInfo role_info() const;

 private:
  struct WorkerState {
    core::Duration silent{};
    std::optional<std::uint32_t> task{};  // None: a spare.
    bool deployed = false;
    Receiver receiver{};
    std::optional<Snapshot> snapshot{};  // For the checkpoint in progress.
  };

  bool alive(const WorkerState& worker) const { return worker.silent < settings_.timeout; }
  std::string reason_to_restart() const;
  void start_new_attempt(Step& step, const std::string& reason);
  PollResults make_poll_request(const WorkerState& worker) const;
  void receive_rows(Step& step, const WorkerState& worker, const std::vector<ResultRow>& rows);
  void commit_if_complete(Step& step);
  OutputSummary publish(Step& step, const std::vector<ResultRow>& rows);
  bool reads_topics() const;
  void subscribe(Step& step);
  void advance_input(Step& step);
  void queue_results(Step& step, const std::vector<ResultRow>& rows);
  void update_sketches(Step& step, const std::vector<ResultRow>& rows, OutputSummary& output);
  void queue_result(Step& step, const core::Connection& connection, std::string key,
                    std::string value);
  void send_results(Step& step);
  void save(Step& step, const auto& write) {
    step.persist(write);
    data_.apply(write);
  }

  core::NodeId id_;
  core::NodeId identity_;
  std::string own_token_;  // For stores that ask for one.
  std::string group_;
  core::NodeNames names_;
  Settings settings_;
  serving::Upstreams upstreams_;
  serving::Outbox results_;  // It has taken its entries from data_.
  Durable data_;
  PartitionReader reader_;  // Of data_.input.
  std::map<core::NodeId, WorkerState> workers_;
  std::uint32_t tasks_ = 0;
  // Checkpoints of this attempt. One is in progress at a time.
  std::uint64_t triggered_ = 0, completed_ = 0;
  // Summed at each poll, so that a clock that jumps back does not matter.
  core::Duration since_trigger_{};
  core::Time polled_at_{};
  // Results that wait for the next checkpoint, and for the one after it.
  std::vector<ResultRow> before_barrier_, after_barrier_;
  SketchMeter meter_;
  std::optional<SketchReport> sketch_report_;
};

}  // namespace streams
