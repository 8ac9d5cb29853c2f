#include "labs/analysis/review/trials/week_of_jobs.h"

#include "labs/analysis/review/growth/growth.h"
#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/trials/cost.h"
#include "labs/analysis/review/trials/wear.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

// By timer: when its runs were started.
using JobStarts = std::vector<std::pair<Period, std::vector<core::Time>>>;

// Long enough for most runs of that timer.
core::Duration pause_after(const world::System& system, const Period& timer) {
  world::System involved;
  for (const auto& [group, handler] : handlers_behind(system, jobs_of(timer)))
    involved.groups.push_back(*system.find(group));
  return 1s + 3 * longest_work(involved);
}

// For the others, fast motion would be hardly any faster.
std::vector<Period> slow_timers(const world::System& system) {
  std::vector<Period> timers = timers_of(system);
  std::erase_if(
      timers, [&](const Period& timer) { return timer.length <= 10 * pause_after(system, timer); });
  return timers;
}

bool any_writes(const world::System& system, const std::vector<Period>& timers) {
  return std::ranges::any_of(trace_data(system), [&](const DataUse& use) {
    return use.writes() && std::ranges::count(timers, use.period, &Period::length) > 0;
  });
}

// Availability and the bill are about a month.
double weeks_to_run(const Requirements& required) {
  return required.availability || required.budget ? 4 : 1;
}

JobStarts run_jobs(Experiment& experiment, const Design& design,
                   const std::vector<Period>& timers) {
  const core::Duration age = experiment.now() - core::kStart;
  JobStarts starts;
  std::vector<core::Duration> pauses;
  std::multimap<core::Duration, std::size_t> due;
  for (const Period& timer : timers) {
    due.emplace((age / timer.length + 1) * timer.length, starts.size());
    starts.push_back({timer, {}});
    pauses.push_back(pause_after(experiment.system(), timer));
  }
  const auto last_event = experiment.world().event_count() +
                          static_cast<std::uint64_t>(design.assumptions.soak_events * 1e6 / 3);
  while (seconds(due.begin()->first - age) <= weeks_to_run(design.requirements) * kWeek &&
         experiment.world().event_count() < last_event) {
    auto next = due.extract(due.begin());
    auto& [timer, times] = starts[next.mapped()];
    times.push_back(experiment.now());
    experiment.start_job(timer, next.key() / timer.length);
    experiment.run_for(pauses[next.mapped()]);
    next.key() += timer.length;
    due.insert(std::move(next));
  }
  return starts;
}

// A light load in which even the rarest endpoint is used.
constexpr Pace kEveryEndpoint{.floor = 1, .ceiling = 10};

LoadResult try_every_endpoint(Experiment experiment, const Design& design) {
  experiment.set_pace(kEveryEndpoint);
  return measure_window(experiment, design, 60s);
}

// Growth is computed as if each timer went on for ever. But one may stop at a claim that it has never
// released, or at a stock that it has used up.
std::string gap_in_stopped_jobs(const Experiment& experiment, const Design& design,
                                const LoadResult& trial, const JobStarts& starts) {
  for (const auto& [timer, times] : starts) {
    if (times.size() < 4 || experiment.has_run_job(timer, times[times.size() * 3 / 4])) continue;
    Design without = design;
    world::Group& group =
        *std::ranges::find(without.system.groups, timer.group, &world::Group::name);
    change_settings(group, {{timer.setting, "work 1ms"}});
    if (const Causes causes = diagnose_growth(without, trial); !causes.empty())
      return "But " + wording::group(timer.group + "." + timer.setting) +
             " no longer gets to its last step in its later runs. Let it pass its checks each "
             "time. Without it: " +
             causes.front().weakness.sentence;
  }
  return "";
}

// Empty if there is none. A log would have dropped its old messages in a real week.
std::string group_with_full_disk(const LoadResult& load) {
  for (const auto& [node, share] : load.disks)
    if (const world::Group& group = group_of(load.system, node);
        share > kSaturated && !age_limit(group))
      return group.name;
  return "";
}

Doubt doubt_after_jobs(const Design& design, const std::string& clause, const LoadResult& run) {
  return {std::string("But once its timers have run as often as in ") +
              (weeks_to_run(design.requirements) == 1 ? "a week, " : "four weeks, ") + clause +
              ". Open the run to see what they have changed.",
          run.point.run};
}

// Empty if it is as good as the soak.
std::string harm_in(const LoadResult& worn, const LoadResult& soak) {
  if (!worn.point.holds)
    return worn.failures.are_too_many() ? worn.failures.clause() : "a queue keeps growing";
  const std::string full = group_with_full_disk(worn);
  return full.empty() || full == group_with_full_disk(soak)
             ? ""
             : "a disk of " + wording::group(full) + " is full";
}

// The bill, the peak and the faults have met the data of a young system.
void add_later_state(Experiment& later, const Design& design, Soak& soak) {
  later.set_pace({});
  const LoadResult worn = measure_again(later, design, soak.load);
  if (const std::string harm = harm_in(worn, soak.load); !harm.empty()) {
    soak.doubt = soak.doubts[Topic::budget] = doubt_after_jobs(design, harm, worn);
    return;
  }
  if (!is_good(worn.point, design) && worn.tail.is_certain)
    soak.doubts[Topic::latency] = doubt_after_jobs(
        design, "the slow " + worn.tail.name + " take " + wording::milliseconds(worn.tail.ms),
        worn);
  soak.keep_if_busier(worn.point);
  const auto has_just_run = [&](const Period& timer) {
    return timer.length > worn.usage.length && later.has_run_job(timer, worn.outcome.from);
  };
  const double before = price_of_traffic(design.assumptions, soak.load.usage),
               after = price_of_traffic(design.assumptions, worn.usage);
  if (after > 1.25 * before && std::ranges::none_of(timers_of(worn.system), has_just_run))
    soak.further_dollars = std::max(soak.further_dollars, after - before);
}

}  // namespace

void add_week_of_jobs(Experiment& experiment, const Design& design, const LoadResult& trial,
                      Soak& soak) {
  const std::vector<Period> timers = slow_timers(experiment.system());
  if (design.assumptions.soak_events == 0 || !any_writes(design.system, timers)) return;
  // A costly endpoint may be too much if it is used that often.
  const bool bears_every_endpoint = try_every_endpoint(experiment, design).outcome.all.failed == 0;
  experiment.set_pace(bears_every_endpoint ? kEveryEndpoint
                                           : Pace{.ceiling = kEveryEndpoint.ceiling});
  const JobStarts starts = run_jobs(experiment, design, timers);
  Experiment later = experiment;
  if (!soak.doubt.empty() ||
      !await_messages(later, design, subscribers_behind(later.system(), all_jobs())))
    return;
  soak.doubt = {gap_in_stopped_jobs(later, design, trial, starts)};
  if (soak.doubt.empty()) add_later_state(later, design, soak);
  if (!soak.doubt.empty() || !bears_every_endpoint) return;
  if (const LoadResult rare = try_every_endpoint(later, design);
      rare.failures.are_too_many() && rare.failures.is_certain)
    soak.doubt = doubt_after_jobs(design, rare.failures.clause(), rare);
}

}  // namespace review
