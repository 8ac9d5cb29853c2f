// A worker takes a job from a queue, runs it, acknowledges it, and takes the next. Some jobs fail
// on every worker.
//
// Every job is an operation of the run's history: a `poll`, which ends when the job is done.
#pragma once
#include <array>
#include <string>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"
#include "mechanisms/messaging/queue/messages.h"
#include "mechanisms/traffic/clients/clients.h"
#include "mechanisms/traffic/clients/metrics.h"
#include "mechanisms/traffic/clients/outcomes.h"

namespace messaging {

struct WorkerSettings {
  core::Duration work = std::chrono::milliseconds(20);
  double failure_rate = 0;
  double poison = 0;
  bool acknowledge_first = false;
  core::Duration timeout = std::chrono::seconds(1);
  FIELDS(WorkerSettings, work, failure_rate, poison, acknowledge_first, timeout)
  static constexpr auto kDeclared = std::array{
      core::Setting{"work", "0", "24h", "", "How long a job takes."},
      core::Setting{"failure_rate", "0", "1", "", "Share of attempts that fail at random."},
      core::Setting{"poison", "0", "1", "", "Share of jobs that always fail, on every worker."},
      core::Setting{"acknowledge_first", "", "", "",
                    "Acknowledges a job before running it, so a crash loses it."},
      core::Setting{"timeout", "1ms", "1h", "",
                    "How long it waits for a job before it asks again."}};
};

class Worker {
 public:
  enum class TimerKind : std::uint8_t { attempt, done };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 2>{"attempt", "done"};
  }
  struct Insides {
    JobId job{};  // 0: waiting for a job.
    std::uint32_t attempt{};
    std::uint64_t done{}, failed{};
    FIELDS(Insides, job, attempt, done, failed)
    friend core::Picture picture(const Insides& shown) {
      core::Picture result = clients::outcomes_picture(shown.done, shown.failed);
      if (shown.job != 0)
        result.locks.push_back(
            {"job " + std::to_string(shown.job), {"attempt " + std::to_string(shown.attempt)}, {}});
      return result;
    }
  };
  using Messages = core::Types<Job>;
  using Requests = core::Types<TakeJob, FinishJob>;
  using Timers = core::Types<TimerKind>;
  using Durable = core::NoDurableState;
  using Settings = WorkerSettings;
  using Step = core::Step;
  static constexpr std::array kMetrics{&clients::kOperations, &clients::kFailed};

  Worker(const core::Roster& roster, const Settings& settings, Durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Job& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step&, const Settings& settings) { settings_ = settings; }
  Insides insides() const { return {job_.job, job_.attempt, done_, failed_}; }
  core::RoleInfo role_info() const { return {job_.job == 0 ? "idle" : "worker", 0}; }
  friend bool operator==(const Worker&, const Worker&) = default;

 private:
  void request_job(Step& step);
  void finish_job(Step& step);

  core::NodeId id_;
  std::vector<core::NodeId> queues_;
  Settings settings_;
  std::uint64_t number_ = 0;  // The number of the last Take.
  core::NodeId queue_{};      // The queue that its job came from.
  Job job_;                   // Job 0: none.
  std::uint64_t operation_ = 0;
  std::uint64_t done_ = 0, failed_ = 0;
};

}  // namespace messaging
