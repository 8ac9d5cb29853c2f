// A work queue: every message is a job for one worker. A job is hidden from other workers while one
// has it, and is redelivered if that worker is silent for too long. A job that keeps failing
// becomes a dead letter, so that it does not block others.
//
// Modeled on Amazon SQS (visibility timeout, dead-letter queues) and RabbitMQ (acknowledgements,
// length limits).
//
// Guarantees, provided that the disk does not lose acknowledged writes:
//   1. No job is lost     An acknowledged job is waiting, with a worker, or a dead letter until it
//                         is finished.
//   2. Redelivery         A silent worker keeps a job no longer than the visibility timeout.
//   3. Bounded attempts   No job is tried more than `max_attempts` times.
// With `replicated = true` it survives the loss of a node: consensus/replicated/server.h.
// A job may run twice: on a worker that exceeds the timeout, and on the next one.
#pragma once
#include <array>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/core/contract.h"
#include "mechanisms/core/ground_truth.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"
#include "mechanisms/messaging/queue/messages.h"

namespace messaging {

struct QueueFlaws {
  bool forget_timeout{};
  bool keep_in_memory{};
  bool retry_forever{};
  FIELDS(QueueFlaws, forget_timeout, keep_in_memory, retry_forever)
  static constexpr auto kDeclared = std::array{
      core::Setting{"forget_timeout", "", "", "", "Never redelivers a job whose worker is silent."},
      core::Setting{"keep_in_memory", "", "", "",
                    "Acknowledges jobs without writing them to disk."},
      core::Setting{"retry_forever", "", "", "",
                    "A job that keeps failing never becomes a dead letter."}};
};
struct QueueSettings {
  static constexpr bool kFlattenSettings = true;  // Also as a replicated shard.
  core::Duration visibility_timeout = std::chrono::seconds(1);
  std::uint32_t max_attempts = 5;
  core::Duration retry_delay{};
  std::uint32_t capacity = 1000;
  QueueFlaws flaws;
  FIELDS(QueueSettings, visibility_timeout, max_attempts, retry_delay, capacity, flaws)
  core::Contract contract(const core::GroupContext& group) const;
  static constexpr auto kDeclared = std::array{
      core::Setting{"visibility_timeout", "1ms", "24h", "",
                    "How long a job stays hidden after a worker takes it. Then it is given to "
                    "another worker."},
      core::Setting{"max_attempts", "1", "1000000", "attempts",
                    "A job becomes a dead letter after this many unsuccessful deliveries."},
      core::Setting{"retry_delay", "0", "24h", "",
                    "How long a failed job waits before the next attempt."},
      core::Setting{
          "capacity", "1", "100000000", "jobs",
          "With this many jobs waiting, producers are told to try again later: backpressure."}};
};

inline constexpr core::Metric kWaiting{"queue_waiting", core::Metric::Kind::gauge, "jobs",
                                       "Jobs waiting for a worker.", core::BetterDirection::lower};
inline constexpr core::Metric kOut{"queue_at_workers", core::Metric::Kind::gauge, "jobs",
                                   "Jobs held by workers."};
inline constexpr core::Metric kDead{"queue_dead_letters",
                                    core::Metric::Kind::gauge,
                                    "jobs",
                                    "Jobs that used up their attempts.",
                                    core::BetterDirection::lower,
                                    {},
                                    "dead letters: %"};
inline constexpr core::Metric kFinished{"queue_done_total", core::Metric::Kind::counter, "jobs",
                                        "Jobs that are done.", core::BetterDirection::higher};
inline constexpr core::Metric kAgain{"queue_redelivered_total",
                                     core::Metric::Kind::counter,
                                     "jobs",
                                     "Jobs redelivered because their worker was silent or failed.",
                                     core::BetterDirection::lower,
                                     {},
                                     "%/s redelivered"};
inline constexpr core::Metric kTimedOut{
    "queue_timeouts_total",
    core::Metric::Kind::counter,
    "jobs",
    "Jobs that a worker did not finish within the visibility timeout.",
    core::BetterDirection::lower,
    {},
    "%/s exceed the visibility timeout"};
inline constexpr core::Metric kFull{"queue_refused_total", core::Metric::Kind::counter, "batches",
                                    "Batches that were refused because the queue was full.",
                                    core::BetterDirection::lower};

struct StoredJob {
  JobId id{};
  Message message;
  std::uint32_t attempts{};  // How often it was delivered.
  bool dead{};
  FIELDS(StoredJob, id, message, attempts, dead)
};

class QueueInvariants;

class Queue {
 public:
  enum class TimerKind : std::uint8_t {
    back,  // Per job: its visibility timeout or retry delay has passed.
  };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"back"}; }

  // A producer's last message and its job, used to recognize retries.
  struct ProducerState {
    std::uint64_t producer{}, sequence{};
    JobId job{};
    FIELDS(ProducerState, producer, sequence, job)
  };
  // New jobs, or changes to existing ones.
  struct SaveJobs {
    ProducerState last;  // Producer 0: unnumbered messages, or nothing new.
    std::vector<StoredJob> jobs;
    FIELDS(SaveJobs, last, jobs)
  };
  struct DeleteJob {
    JobId job{};
    FIELDS(DeleteJob, job)
  };
  struct SaveCounts {
    JobId next{};
    std::uint64_t finished{};
    FIELDS(SaveCounts, next, finished)
  };
  struct Durable {
    static constexpr std::size_t kMaxProducers = 4096;
    std::map<JobId, StoredJob> jobs;
    std::map<std::uint64_t, ProducerState> producers;
    JobId next = 1;
    std::uint64_t finished = 0;

    using Writes = core::Types<SaveJobs, DeleteJob, SaveCounts>;
    void apply(const SaveJobs& save);
    void apply(const DeleteJob& remove) { finished += jobs.erase(remove.job); }
    void apply(const SaveCounts& save) {
      next = save.next;
      finished = save.finished;
    }
    void write_snapshot(core::Step& step) const;
    friend bool operator==(const Durable&, const Durable&) = default;
  };
  struct Insides {
    std::uint32_t waiting{}, urgent{}, out{}, idle{}, room{};
    std::uint64_t finished{};
    std::vector<JobId> dead;  // The last ones, at most eight.
    // Up to eight of the oldest jobs in flight, with worker and attempt.
    std::vector<core::LockRow> in_flight{};
    FIELDS(Insides, waiting, urgent, out, idle, room, finished, dead, in_flight)
    friend core::Picture picture(const Insides& shown) {
      return {.workers =
                  core::WorkerStats{shown.out, shown.out + shown.idle, shown.waiting, shown.room},
              .locks = shown.in_flight};
    }
  };
  using Messages = core::Types<Produce, AskLeaders, TakeJob, FinishJob>;
  using Timers = core::Types<TimerKind>;
  using Settings = QueueSettings;
  using Invariants = QueueInvariants;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"revive", "Try the dead letters again."}};
  static constexpr std::array kMetrics{&kWaiting,  &kOut,   &kDead, &kFinished,
                                       &kTimedOut, &kAgain, &kFull};

  Queue(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Produce& m);
  void on_message(Step& step, core::NodeId from, const AskLeaders& m);
  void on_message(Step& step, core::NodeId from, const TakeJob& m);
  void on_message(Step& step, core::NodeId from, const FinishJob& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const { return {"queue", 0}; }

  const std::map<JobId, StoredJob>& jobs() const { return durable_.jobs; }
  // When a job in flight becomes visible again, by this node's clock.
  const std::map<JobId, core::Time>& hidden_jobs() const { return hidden_; }
  std::uint32_t max_attempts() const { return settings_.max_attempts; }
  JobId accepted_count() const { return durable_.next - 1; }
  std::uint64_t finished_count() const { return durable_.finished; }
  core::NodeId id() const { return id_; }
  friend bool operator==(const Queue&, const Queue&) = default;

 private:
  struct IdleWorker {
    core::NodeId node{};
    std::uint64_t number = 0;
    std::uint32_t most = 1;
    friend bool operator==(const IdleWorker&, const IdleWorker&) = default;
  };

  void enqueue(const StoredJob& job);
  std::optional<JobId> take_next_job(Step& step);
  void dispatch_jobs(Step& step);
  void schedule_redelivery(Step& step, JobId job, core::Duration rest);
  void report_metrics(Step& step);

  core::NodeId id_;
  core::NodeNames names_;
  Settings settings_;
  Durable durable_;
  std::deque<JobId> waiting_, urgent_;
  std::map<JobId, core::Time> hidden_;
  // For hidden jobs that were delivered since the last restart.
  std::map<JobId, core::NodeId> holders_;
  std::deque<IdleWorker> idle_;  // Workers waiting for a job.
};

class QueueInvariants {
 public:
  std::string after(std::span<const Queue* const> nodes, std::size_t stepped,
                    const core::GroundTruth& truth);

 private:
  struct LastState {
    JobId accepted = 0;
    std::uint64_t finished = 0;
    std::uint64_t times_set = 0;                // Of its clock, at the last check.
    std::map<JobId, core::Time> old_deadlines;  // Its hidden jobs when the clock was last set.
    core::Time checked{};
    core::Time oldest_overdue{};   // The earliest deadline that has passed,
    core::Duration overdue_for{};  // and how long it has worked since that is so.
    std::uint32_t max_attempts = 0;
    std::set<std::pair<JobId, std::uint32_t>> old_attempts;  // Begun under an earlier limit.
  };
  static std::optional<JobId> find_forgotten_job(const Queue& node, LastState& last,
                                                 const core::GroundTruth& truth);

  std::vector<LastState> last_states_;
};

}  // namespace messaging
