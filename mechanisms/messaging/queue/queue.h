// A work queue: every message is a job for one worker. A job is hidden from other workers while one has it, and is redelivered if
// that worker is silent for too long. A job that keeps failing becomes a dead letter, so that it does not block others.
//
// Modelled on Amazon SQS (visibility timeout, dead-letter queues) and RabbitMQ (acknowledgements, length limits).
//
// Guarantees, provided that the disk does not lose acknowledged writes:
//   1. No job is lost     An acknowledged job is waiting, with a worker, or a dead letter until it is finished.
//   2. Redelivery         A silent worker keeps a job no longer than the visibility timeout.
//   3. Bounded attempts   No job is tried more than `max_attempts` times.
// A job may run twice: on a worker that exceeds the timeout, and on the next one.
#pragma once
#include <array>
#include <deque>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/core/ground_truth.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"
#include "mechanisms/messaging/queue/messages.h"

namespace messaging {

struct QueueFlaws {
  bool forget_timeout{};
  bool keep_in_memory{};
  bool try_for_ever{};
  FIELDS(QueueFlaws, forget_timeout, keep_in_memory, try_for_ever)
  static constexpr auto kDeclared =
      std::array{core::Setting{"forget_timeout", "", "", "", "Never redelivers a job whose worker is silent."},
                 core::Setting{"keep_in_memory", "", "", "", "Acknowledges jobs without writing them to disk."},
                 core::Setting{"try_for_ever", "", "", "", "A job that keeps failing never becomes a dead letter."}};
};
struct QueueSettings {
  core::Duration visibility_timeout = std::chrono::seconds(1);
  std::uint32_t max_attempts = 5;
  core::Duration retry_delay{};
  std::uint32_t room = 1000;
  QueueFlaws flaws;
  FIELDS(QueueSettings, visibility_timeout, max_attempts, retry_delay, room, flaws)
  static constexpr auto kDeclared =
      std::array{core::Setting{"visibility_timeout", "1ms", "24h", "",
                               "How long a job stays hidden after a worker takes it. Then it is given to another worker."},
                 core::Setting{"max_attempts", "1", "1000000", "attempts",
                               "A job becomes a dead letter after this many unsuccessful deliveries."},
                 core::Setting{"retry_delay", "0", "24h", "", "How long a failed job waits before the next attempt."},
                 core::Setting{"room", "1", "100000000", "jobs",
                               "With this many jobs waiting, producers are told to try again later: backpressure."}};
};

inline constexpr core::Metric kWaiting{"queue_waiting", core::Metric::Kind::gauge, "jobs", "Jobs waiting for a worker.",
                                       core::Better::lower};
inline constexpr core::Metric kOut{"queue_at_workers", core::Metric::Kind::gauge, "jobs", "Jobs held by workers."};
inline constexpr core::Metric kDead{"queue_dead_letters", core::Metric::Kind::gauge, "jobs", "Jobs that used up their attempts.",
                                    core::Better::lower};
inline constexpr core::Metric kFinished{"queue_done_total", core::Metric::Kind::counter, "jobs", "Jobs that are done.",
                                        core::Better::higher};
inline constexpr core::Metric kAgain{"queue_redelivered_total", core::Metric::Kind::counter, "jobs",
                                     "Jobs redelivered because their worker was silent or failed.", core::Better::lower};
inline constexpr core::Metric kFull{"queue_refused_total", core::Metric::Kind::counter, "batches",
                                    "Batches that were refused because the queue was full.", core::Better::lower};

struct KeptJob {
  JobId id{};
  Message message;
  std::uint32_t attempts{};  // How often it was delivered.
  bool dead{};
  FIELDS(KeptJob, id, message, attempts, dead)
};

class QueueInvariants;

class Queue {
 public:
  enum class Alarm : std::uint8_t {
    back,  // Per job: its visibility timeout or retry delay has passed.
  };
  friend constexpr auto names(Alarm) { return std::array<std::string_view, 1>{"back"}; }

  // A producer's last message and its job, used to recognize retries.
  struct LastOf {
    std::uint64_t producer{}, sequence{};
    JobId job{};
    FIELDS(LastOf, producer, sequence, job)
  };
  // New jobs, or changes to existing ones.
  struct SaveJobs {
    LastOf last;  // Producer 0: unnumbered messages, or nothing new.
    std::vector<KeptJob> jobs;
    FIELDS(SaveJobs, last, jobs)
  };
  struct RemoveJob {
    JobId job{};
    FIELDS(RemoveJob, job)
  };
  struct SaveNext {
    JobId next{};
    FIELDS(SaveNext, next)
  };
  struct Durable {
    std::map<JobId, KeptJob> jobs;
    std::map<std::uint64_t, LastOf> producers;
    JobId next = 1;

    using Writes = core::Types<SaveJobs, RemoveJob, SaveNext>;
    void apply(const SaveJobs& save);
    void apply(const RemoveJob& remove) { jobs.erase(remove.job); }
    void apply(const SaveNext& save) { next = save.next; }
    void image(core::Step& step) const;
    friend bool operator==(const Durable&, const Durable&) = default;
  };
  struct Insides {
    std::uint32_t waiting{}, urgent{}, out{}, idle{}, room{};
    std::uint64_t finished{};
    std::vector<JobId> dead;              // The last ones, at most eight.
    std::vector<core::Lock> in_flight{};  // Up to eight of the oldest jobs in flight, with worker and attempt.
    FIELDS(Insides, waiting, urgent, out, idle, room, finished, dead, in_flight)
    friend core::Picture picture(const Insides& shown) {
      return {.workers = core::Workers{shown.out, shown.out + shown.idle, shown.waiting, shown.room}, .locks = shown.in_flight};
    }
  };
  using Messages = core::Types<Produce, AskLeaders, Take, Finish>;
  using Alarms = core::Types<Alarm>;
  using Settings = QueueSettings;
  using Invariants = QueueInvariants;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{core::AdminCommand{"revive", "Try the dead letters again."}};
  static constexpr std::array kMetrics{&kWaiting, &kOut, &kDead, &kFinished, &kAgain, &kFull};

  Queue(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Produce& m);
  void on_message(Step& step, core::NodeId from, const AskLeaders& m);
  void on_message(Step& step, core::NodeId from, const Take& m);
  void on_message(Step& step, core::NodeId from, const Finish& m);
  void on_timer(Step& step, core::Timer<Alarm> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view words);
  Insides insides() const;
  core::RoleInfo role_info() const { return {"queue", 0}; }

  const std::map<JobId, KeptJob>& jobs() const { return kept_.jobs; }
  // When a job in flight becomes visible again, by this node's clock.
  const std::map<JobId, core::Time>& hidden() const { return hidden_; }
  std::uint32_t max_attempts() const { return settings_.max_attempts; }
  JobId accepted() const { return kept_.next - 1; }
  std::uint64_t finished() const { return finished_; }  // Since it was started.
  core::NodeId id() const { return id_; }
  friend bool operator==(const Queue&, const Queue&) = default;

 private:
  struct Worker {
    core::NodeId node{};
    std::uint64_t number = 0;
    friend bool operator==(const Worker&, const Worker&) = default;
  };

  void wait(const KeptJob& job);
  void hand_out(Step& step);
  void comes_back(Step& step, JobId job, core::Duration rest);
  void sample(Step& step);

  core::NodeId id_;
  core::Names names_;
  Settings settings_;
  Durable kept_;
  std::deque<JobId> waiting_, urgent_;
  std::map<JobId, core::Time> hidden_;
  std::map<JobId, core::NodeId> holders_;  // For hidden jobs that were delivered since the last restart.
  std::deque<Worker> idle_;                // Workers waiting for a job.
  std::uint64_t finished_ = 0;
};

class QueueInvariants {
 public:
  std::string after(std::span<const Queue* const> all, std::size_t stepped, const core::GroundTruth& truth);

 private:
  struct Known {
    JobId accepted = 0;
    std::uint64_t finished = 0;
    std::uint64_t seen = 0;                     // Its finished() at the last check.
    std::uint64_t times_set = 0;                // Of its clock, likewise.
    std::map<JobId, core::Time> old_deadlines;  // Its hidden jobs when the clock was last set.
  };
  std::vector<Known> known_;
};

}  // namespace messaging
