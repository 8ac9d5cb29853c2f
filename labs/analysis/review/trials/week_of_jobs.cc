#include "labs/analysis/review/trials/week_of_jobs.h"

#include "labs/analysis/review/growth/growth.h"
#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/trials/wear.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

// By timer: when its runs were started.
using JobStarts = std::vector<std::pair<Period, std::vector<core::Time>>>;

// Empty if no slow timer writes.
JobStarts run_week_of_jobs(Experiment& experiment, const Design& design) {
  const core::Duration pause = 1s + 3 * longest_work(experiment.system());
  const auto writes_seldom = [&](const DataUse& use) {
    return use.writes() && use.period > 10 * pause;
  };
  if (std::ranges::none_of(trace_data(design.system), writes_seldom)) return {};
  const core::Duration age = experiment.now() - core::kStart;
  JobStarts starts;
  std::multimap<core::Duration, std::size_t> due;
  for (const Period& timer : timers_of(experiment.system())) {
    if (timer.length <= 10 * pause) continue;
    due.emplace((age / timer.length + 1) * timer.length, starts.size());
    starts.push_back({timer, {}});
  }
  const auto last_event = experiment.world().event_count() +
                          static_cast<std::uint64_t>(design.assumptions.soak_events * 1e6 / 3);
  experiment.set_pace({.floor = 1, .ceiling = 10});
  while (seconds(due.begin()->first - age) <= kWeek &&
         experiment.world().event_count() < last_event) {
    auto next = due.extract(due.begin());
    auto& [timer, times] = starts[next.mapped()];
    times.push_back(experiment.now());
    experiment.start_job(timer, next.key() / timer.length);
    experiment.run_for(pause);
    next.key() += timer.length;
    due.insert(std::move(next));
  }
  return starts;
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

}  // namespace

void add_week_of_jobs(Experiment& experiment, const Design& design, const LoadResult& trial,
                      Soak& soak) {
  if (design.assumptions.soak_events == 0) return;
  const JobStarts starts = run_week_of_jobs(experiment, design);
  if (starts.empty() || !soak.doubt.empty()) return;
  Experiment later = experiment;
  if (!await_messages(later, design, subscribers_behind(later.system(), all_jobs()))) return;
  soak.doubt = {gap_in_stopped_jobs(later, design, trial, starts)};
  if (!soak.doubt.empty()) return;
  later.set_pace({});
  const LoadResult worn = measure_again(later, design, soak.load);
  const auto doubt = [&](const std::string& clause) {
    return Doubt{"But once its timers have run as often as in a week, " + clause +
                     ". Open the run to see what they have changed.",
                 worn.point.run};
  };
  const std::string full = group_with_full_disk(worn);
  if (!worn.point.holds && worn.failures.are_too_many()) soak.doubt = doubt(worn.failures.clause());
  else if (!worn.point.holds) soak.doubt = doubt("a queue keeps growing");
  else if (!full.empty() && full != group_with_full_disk(soak.load))
    soak.doubt = doubt("a disk of " + wording::group(full) + " is full");
  else if (!is_good(worn.point, design) && worn.tail.is_certain)
    soak.doubt_about_latency =
        doubt("the slow " + worn.tail.name + " take " + wording::milliseconds(worn.tail.ms));
}

}  // namespace review
