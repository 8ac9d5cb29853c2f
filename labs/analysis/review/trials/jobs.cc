#include "labs/analysis/review/trials/jobs.h"

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using namespace std::chrono_literals;

bool is_behind_job(const outcome::Subscription& messages) {
  return messages.oldest_age > outcome::kLongWait;
}

// Adds to each subscriber's lag how long its backlog lasts at the pace of this stretch, up to that many
// seconds. Returns the longest such time.
double project_backlogs(LoadResult& stretch, double most) {
  const outcome::Outcome& outcome = stretch.outcome;
  double longest = 0;
  for (const outcome::Subscription& messages : outcome.subscriptions) {
    if (!is_behind_job(messages) || most == 0) continue;
    const double waiting = static_cast<double>(messages.waiting),
                 done = outcome.per_second(messages.processed);
    // A backlog that is being fed as fast as it is worked off does not get older.
    if (done <= 1.05 * outcome.per_second(messages.published) && done > 0) continue;
    longest = std::max(
        longest,
        std::min(most, waiting / std::max(1e-9, done - outcome.per_second(messages.published))));
    core::Duration& lag = stretch.lags[strings::to_lower(messages.subscriber)];
    lag = std::max(
        lag, messages.oldest_age + from_seconds(std::min(most, waiting / std::max(1e-9, done))));
  }
  return longest;
}

// A step of that job that has not begun, and is not like one that has. Empty if there is none.
std::string unreached_step(world::System system, const Period& timer, const ActionCounts& counts) {
  const HandlerNames handlers = handlers_behind(system, jobs_of(timer));
  std::vector<handlers::Action> seen;
  std::string first;
  for (world::Group& group : system.groups)
    change_actions(group, [&](const handlers::Action& action, const std::string& handler,
                              std::size_t position) {
      const ActionId step{group.name, handler, position};
      if (!handlers.contains({group.name, handler})) return;
      if (counts.of(step).reached > 0) seen.push_back(action);
      else if (first.empty() && !std::ranges::contains(seen, action))
        first = describe_action(step, action);
    });
  return seen.empty() ? "" : first;
}

// Long enough for a few of its steps. The steps of other timers may be far longer.
core::Duration window_for(const Period& timer, const Experiment& experiment) {
  world::System system = experiment.system();
  const HandlerNames own = handlers_behind(system, jobs_of(timer));
  for (const auto& handler : handlers_only_behind(experiment.system(), all_jobs()))
    if (!own.contains(handler))
      std::erase_if(std::ranges::find(system.groups, handler.first, &world::Group::name)->settings,
                    [&](const auto& setting) {
                      return setting.first ==
                             std::string(handlers::kSettingPrefix) + handler.second;
                    });
  return 2s + 2 * longest_work(system);
}

// Under the full load, for one period or else until the job and its messages are done.
void add_job(Experiment& experiment, const Design& design, const Period& timer, LoadResult& all) {
  constexpr int kMaxWindows = 10;
  const core::Time began = experiment.now(), end = began + timer.length;
  const core::Duration length = std::max<core::Duration>(2s + 2 * longest_work(experiment.system()),
                                                         affordable_time(experiment));
  // In a window that is made for a far longer job, the harm of this one would be averaged away.
  const core::Duration own =
      std::max(window_for(timer, experiment), from_seconds(300 / experiment.rate()));
  const bool begins_briefly = 2 * own < 2s + 2 * longest_work(experiment.system());
  const ActionCounts before = experiment.action_counts();
  double failed_share = 0;
  for (int i = 0;
       i < kMaxWindows && experiment.now() + 1s <= std::max(end, began + 1s) && all.point.holds;
       ++i) {
    const bool is_brief = i == 0 && begins_briefly;
    LoadResult during = measure_window(experiment, design,
                                       std::min(is_brief ? own : length, end - experiment.now()));
    const bool is_done = !is_brief && experiment.has_run_job(timer, began) &&
                         std::ranges::none_of(during.outcome.subscriptions, is_behind_job);
    // The last window stands for the rest of a long job.
    double rest = i + 1 < kMaxWindows ? 0 : std::max(0.0, seconds(end - experiment.now()));
    if (experiment.has_run_job(timer, began)) rest = project_backlogs(during, rest);
    const core::Duration period =
        from_seconds(seconds(timer.length) / (1 + rest / seconds(during.usage.length)));
    add_periodic_traffic(during.usage, period, all.usage);
    if (const double share = periodic_failures_of(during, period, all); share > 0) {
      failed_share += share;
      // Timers with the same period are met together.
      double& known = all.periodic_failures[timer.length];
      known = std::max(known, failed_share);
    }
    if (during.outcome.all.failed > all.worst_job.all.failed) all.worst_job = during.outcome;
    during.occasion += ", when " + wording::group(timer.group + "." + timer.setting) + " runs";
    during.point.holds = !during.failures.are_too_many();  // A job may keep its own node busy.
    add_stretch(all, std::move(during), design);
    if (is_done) return;
    if (i + 1 == kMaxWindows && !experiment.has_run_job(timer, began) && all.unwatched_step.empty())
      all.unwatched_step =
          unreached_step(experiment.system(), timer, experiment.action_counts().since(before));
  }
}

// Timers that are first due together after the longest run are started together by a command.
void add_late_coincidence(Experiment& experiment, const Design& design, LoadResult& all) {
  const std::vector<Period> timers = awaited_timers(experiment.system());
  if (timers.empty()) return;
  Period together = timers.back();
  together.length = common_period(timers, std::chrono::years(1));
  if (together.length <= std::max(design.assumptions.longest_run, timers.back().length)) return;
  for (const Period& timer : timers) experiment.start_job(timer);
  add_job(experiment, design, together, all);
}

// A job may read what another writes, as a mailing does with its list. Each such job has work one night later.
std::size_t nights_until_all_jobs_work(const world::System& system) {
  constexpr std::size_t kNightsInWeek = 7;
  const DataUses uses = trace_data(system);
  std::set<std::size_t> dependent;
  for (const DataUse& read : uses)
    for (const DataUse& write : uses)
      if (read.reads() && write.writes() && write.meets(read) && read.request != write.request &&
          read.period > 0s && is_started_early({.length = write.period}))
        dependent.insert(read.request);
  return std::min(1 + dependent.size(), kNightsInWeek);
}

// They start together, as at midnight. If their periods differ, each also runs alone, and is billed by itself.
void add_rare_jobs(Experiment& experiment, const Design& design, LoadResult& all) {
  std::vector<Period> timers = timers_of(experiment.system());
  std::erase_if(timers, std::not_fn(is_started_early));
  if (timers.empty()) return;
  const Usage steady = all.usage;
  std::optional<Experiment> apart;
  for (std::size_t round = nights_until_all_jobs_work(experiment.system()); round > 0; --round) {
    if (timers.front().length != timers.back().length) apart.emplace(experiment);
    const Usage first = std::exchange(all.usage, steady);
    const core::Time midnight = experiment.now();
    experiment.start_rare_jobs();
    for (const Period& timer : timers)
      if (!experiment.has_run_job(timer, midnight)) add_job(experiment, design, timer, all);
    keep_higher_traffic(first, all.usage);
  }
  if (!apart || !all.point.holds) return;
  all.usage = steady;
  for (const Period& timer : timers) {
    apart->start_job(timer);
    add_job(*apart, design, timer, all);
  }
}

// Such as a price list, which requests then read all day.
void bill_reads_of_results(Experiment experiment, const Design& design, LoadResult& all) {
  const DataUses uses = trace_data(experiment.system());
  const auto reads_result = [&](const DataUse& read) {
    return read.reads() && read.period == 0s &&
           std::ranges::any_of(uses, [&](const DataUse& write) {
             return write.writes() && write.period > 20 * all.usage.length && write.meets(read);
           });
  };
  if (std::ranges::none_of(uses, reads_result)) return;
  const LoadResult later = measure_window(experiment, design, all.usage.length);
  const auto has_run = [&](const Period& timer) {
    return timer.length > all.usage.length && experiment.has_run_job(timer, later.outcome.from);
  };
  if (std::ranges::none_of(timers_of(later.system), has_run) &&
      std::ranges::none_of(later.outcome.subscriptions, is_behind_job))
    keep_higher_traffic(later.usage, all.usage);
}

std::string describe_slow_job(const LoadResult& load, const Period& job) {
  const std::string opening = "But " + wording::group(job.group + "." + job.setting);
  const HandlerNames handlers = handlers_only_behind(load.system, jobs_of(job));
  for (const DataUse& use : trace_data(load.system))
    if (handlers.contains({use.step.group, use.step.handler}) &&
        (use.function == core::Function::create || use.expected || use.required ||
         use.action.limit) &&
        load.actions.of(use.step).stopped >
            0.3 * load.actions.of({use.step.group, use.step.handler, 1}).reached)
      return opening + " often stops at " + describe_action(use.step, use.action) +
             ", so these runs say little about its work. Let it pass that check in each period, as "
             "with `{tick}` in the key.";
  return opening +
         " often fails, or takes longer than its period. Make it faster, or run it less often.";
}

}  // namespace

double periodic_failures_of(const LoadResult& during, core::Duration period,
                            const LoadResult& steady) {
  const double extra =
      during.failures.requests.failed_share() - 2 * steady.failures.requests.failed_share();
  return extra * std::min(1.0, seconds(during.usage.length) / seconds(period));
}

void add_timers(Experiment& experiment, const Design& design, core::Duration warm_time,
                LoadResult& all) {
  const std::vector<Period> timers = awaited_timers(experiment.system());
  for (const Period& timer : timers) {
    // The last one is met when all the others are due too.
    const core::Duration period = &timer == &timers.back()
                                      ? common_period(timers, design.assumptions.longest_run)
                                      : timer.length;
    if (period <= all.usage.length || period > design.assumptions.longest_run) continue;
    if (!all.point.holds) return;
    const core::Duration wait = period - (experiment.now() - core::kStart) % period;
    const core::Time due = experiment.now() + wait;
    if (wait > warm_time) {
      run_lightly_for(experiment, wait - warm_time);
      warm_up(experiment, design);
    }
    experiment.run_for(std::max(due - 1ms - experiment.now(), core::Duration{}));
    add_job(experiment, design, timer, all);
  }
  add_late_coincidence(experiment, design, all);
  add_rare_jobs(experiment, design, all);
  if (design.requirements.budget && all.point.holds && !timers_of(all.system).empty())
    bill_reads_of_results(experiment, design, all);
}

void add_job_backlogs(const Experiment& warm, const Design& design, LoadResult& all) {
  for (const DataUse& use : trace_data(warm.system())) {
    if (!all.point.holds || use.function != core::Function::send ||
        use.timing != DataUse::Timing::timer || use.step.position == 0)
      continue;
    Experiment experiment = warm;
    const core::Duration period = std::min(use.period, design.assumptions.longest_run);
    const core::Duration brief = outcome::kLongWait + 2 * longest_work(warm.system()),
                         length = period + brief;
    if (length > 5 * affordable_time(warm)) slow_down_for(experiment, length);
    LoadResult later = measure_window(experiment, design, length);
    const auto is_drained = [&](const outcome::Backlog& backlog) {
      return backlog.oldest_age < brief;
    };
    keep_longer_lags(later, all);
    for (const outcome::Subscription& messages : later.outcome.subscriptions) {
      if (std::ranges::any_of(
              experiment.account().backlog_series(messages, later.outcome.from + brief,
                                                  length / 1000, period / (length / 1000) + 1),
              is_drained))
        continue;
      // The run is shorter than a night, so it goes by the pace at which the backlog shrinks.
      const double shrinks = later.outcome.per_second(messages.processed) -
                             later.outcome.per_second(messages.published);
      if (shrinks > 0 && shrinks * seconds(use.period - (experiment.now() - core::kStart)) >
                             static_cast<double>(messages.waiting))
        continue;
      later.queue = {QueueTrend::Direction::growing, messages};
      later.point.holds = later.depends_on_rate = false;
      later.occasion = "With each run of a timer of " + wording::group(use.origin->name);
      return add_stretch(all, std::move(later), design);
    }
  }
}

// A timer skips its turn while its last run is still going on.
std::vector<Period> find_slow_jobs(Experiment& experiment, const std::vector<Period>& jobs,
                                   core::Time since) {
  std::vector<Period> slow;
  for (const Period& job : jobs) {
    const core::Duration wait = since + 6 * job.length - experiment.now();
    if (wait > 0s && job.length < 10 * longest_work(experiment.system())) {
      slow_down_for(experiment, wait);
      experiment.run_for(wait);
    }
    if (experiment.finished_share(job, since) < 0.7) slow.push_back(job);
  }
  return slow;
}

std::string gap_in_slow_jobs(const LoadResult& load) {
  return load.slow_jobs.empty() ? "" : describe_slow_job(load, load.slow_jobs.front());
}

std::string gap_in_long_jobs(const LoadResult& load) {
  if (load.unwatched_step.empty() || load.jobs.empty()) return "";
  return "But " + load.unwatched_step +
         " comes so late in its job that it has never met the full load. Shorten the steps before "
         "it.";
}

std::string gap_in_writes_of_jobs(const LoadResult& load) {
  for (const DataUse& use : trace_possible_data(load.system))
    for (const Period& job : load.slow_jobs)
      if ((use.writes() || use.function == core::Function::send) && use.origin->name == job.group &&
          use.period == job.length)
        return describe_slow_job(load, job);
  return "";
}

core::Duration time_of_job(const LoadResult& load, const Design& design, const Period& timer) {
  if (load.settled == nullptr || std::ranges::count(load.jobs, timer) == 0) return {};
  Experiment experiment = *load.settled;
  const core::Duration affordable = affordable_time(experiment);
  if (!is_started_early(timer)) {
    const core::Time due =
        experiment.now() + 2 * timer.length - (experiment.now() - core::kStart) % timer.length;
    if (due - experiment.now() > affordable)
      run_lightly_for(experiment, due - affordable - experiment.now());
    experiment.run_for(due - experiment.now());
  }
  const core::Time began = experiment.now();
  if (is_started_early(timer)) experiment.start_job(timer);
  const core::Duration longest = std::min(2 * timer.length, design.assumptions.longest_run);
  core::Duration took{};
  for (; took < longest && !experiment.has_run_job(timer, began); took = experiment.now() - began) {
    if (took > affordable) slow_down_for(experiment, longest);
    experiment.run_for(std::max<core::Duration>(2ms, took / 20));
  }
  return took;
}

std::vector<Period> working_jobs(Experiment& experiment, const Design& design) {
  std::vector<Period> timers = timers_of(experiment.system());
  std::erase_if(timers, [&](const Period& timer) {
    const core::Duration wait =
        (is_started_early(timer) ? 0s : timer.length) + 5 * longest_work(experiment.system()) + 1s;
    if (!experiment.has_run_job(timer, core::kStart) && wait <= design.assumptions.longest_run) {
      slow_down_for(experiment, wait);
      experiment.run_for(wait);
    }
    return !experiment.has_run_job(timer, core::kStart);
  });
  return timers;
}

}  // namespace review
