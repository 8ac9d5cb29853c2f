// One job after another, each split over workers. The first node of a group does the serial part,
// sends every worker a task, and adds up their results. It reports its speed-up beside the limit of
// Amdahl's law (1967). A late task is also given to another worker (Dean and Ghemawat, MapReduce,
// 2004, section 3.6). The job is to add the numbers below kNumbers.
//
// Guarantee: the result is what a single machine computes.
#pragma once
#include <set>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"

namespace fanout {

struct JobFlaws {
  bool count_replies = false;
  FIELDS(JobFlaws, count_replies)
  static constexpr std::array kDeclared{
      core::Setting{"count_replies", "", "", "",
                    "Counts replies instead of tasks, so a task and its backup both count."}};
};

struct JobSettings {
  std::uint32_t workers = 4;
  core::Distribution work = std::chrono::milliseconds(400);
  double serial = 0.05;
  double stragglers = 0;
  double slowdown = 10;
  double backup_after = 20;
  JobFlaws flaws;
  FIELDS(JobSettings, workers, work, serial, stragglers, slowdown, backup_after, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"workers", "1", "1000", "workers",
                    "How many nodes share a job, if the group has that many."},
      core::Setting{"work", "1ms", "1h", "", "How long a job takes on one machine."},
      core::Setting{"serial", "0", "0.99", "", "Share of the work that cannot be split."},
      core::Setting{"stragglers", "0", "1", "", "Share of tasks that run slowly."},
      core::Setting{"slowdown", "1", "1000", "times", "How much longer a slow task takes."},
      core::Setting{"backup_after", "1", "1000", "times",
                    "A task gets a backup when it has taken this many times its normal time."}};
};

inline constexpr core::Metric kSpeedup{"job_speedup", core::Metric::Kind::gauge, "times",
                                       "How much faster the last job was than on one machine.",
                                       core::BetterDirection::higher};
inline constexpr core::Metric kAmdahl{"job_speedup_limit", core::Metric::Kind::gauge, "times",
                                      "The speed-up that Amdahl's law allows with these workers."};
inline constexpr core::Metric kJobTime{"job_latency_ms", core::Metric::Kind::timing, "ms",
                                       "From the start of a job to its result.",
                                       core::BetterDirection::lower};
inline constexpr core::Metric kJobs{"job_results_total", core::Metric::Kind::counter, "jobs",
                                    "Jobs that were finished.", core::BetterDirection::higher};
inline constexpr core::Metric kBackups{"job_backup_tasks_total", core::Metric::Kind::counter,
                                       "tasks", "Late tasks that were sent again."};

struct Task {
  std::uint64_t job{};
  std::uint32_t index{}, count{};
  FIELDS(Task, job, index, count)
};
struct TaskReply {
  Task task;
  std::uint64_t sum{};
  static constexpr bool kReply = true;
  FIELDS(TaskReply, task, sum)
};

class ForkJoin {
 public:
  enum class TimerKind : std::uint8_t { fork, backup, done };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 3>{"fork", "backup", "done"};
  }
  struct Insides {
    core::WorkerStats tasks;
    FIELDS(Insides, tasks)
    friend core::Picture picture(const Insides& shown) { return {.workers = shown.tasks}; }
  };
  struct Invariants {
    static std::string after(std::span<const ForkJoin* const> nodes, std::size_t stepped);
  };
  using Messages = core::Types<Task, TaskReply>;
  using Timers = core::Types<TimerKind>;
  using Durable = core::NoDurableState;
  using Settings = JobSettings;
  static constexpr std::array kMetrics{&kSpeedup, &kAmdahl, &kJobTime, &kJobs, &kBackups};

  ForkJoin(const core::Roster& roster, const Settings& settings, Durable)
      : roster_(roster), settings_(settings) {}
  void start(core::Step& step);
  void on_message(core::Step& step, core::NodeId, const Task& m);
  void on_message(core::Step& step, core::NodeId from, const TaskReply& m);
  void on_timer(core::Step& step, core::Timer<TimerKind> timer);
  void on_settings(core::Step& step, const Settings& settings);
  Insides insides() const;
  core::RoleInfo role_info() const {
    return {!is_coordinator() ? "worker" : job_.retried ? "retrying" : "coordinator"};
  }

 private:
  static constexpr std::uint64_t kNumbers = 1000;
  struct Job {
    std::uint64_t number = 0, sum = 0;
    core::Time began{};
    std::uint32_t tasks = 0, replies = 0;
    std::set<std::uint32_t> missing;
    std::vector<core::NodeId> idle;  // Workers that have replied.
    bool retried = false;
  };

  bool is_coordinator() const { return roster_.self == roster_.peers.front(); }
  void fork(core::Step& step);
  void send_backup_tasks(core::Step& step);
  void await_replies(core::Step& step) const;
  void finish_task(core::Step& step);

  core::Roster roster_;
  Settings settings_;
  Job job_;
  std::optional<std::uint64_t> result_;  // The result of the last job.
  std::optional<Task> task_;             // What this node is working on.
};

}  // namespace fanout
