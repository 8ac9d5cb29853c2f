#include "labs/analysis/review/trials/soak.h"

#include <cmath>
#include <numeric>

#include "labs/analysis/review/blind_spots/late_inputs.h"
#include "labs/analysis/review/diagnosis.h"
#include "labs/analysis/review/growth/growth.h"
#include "labs/analysis/review/growth/measured_growth.h"
#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/incidents/coincidences.h"
#include "labs/analysis/review/incidents/faults.h"
#include "labs/analysis/review/incidents/storms.h"
#include "labs/analysis/review/runs/census.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/trials/cost.h"
#include "labs/analysis/review/trials/rare_failures.h"
#include "labs/analysis/review/trials/rare_harm.h"
#include "labs/analysis/review/trials/rare_requests.h"
#include "labs/analysis/review/trials/request_mix.h"
#include "labs/analysis/review/trials/wear.h"
#include "labs/analysis/review/trials/week_of_jobs.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr int kSoakWindows = 4;

std::string gap_in_trends(const Gauges& gauges, const std::vector<LoadResult>& windows) {
  if (const auto rising = gauges.rising(); !rising.empty())
    return "But " + wording::group(rising[0].name) + " of " + wording::group(rising[0].group) +
           " keeps rising. Open the run, and plot it.";
  if (std::string gap = gap_in_work(windows); !gap.empty()) return gap;
  return gap_in_retries(windows);
}

// A figure that grows as fast at the end of the soak as at its start is taken to go on like that. This is
// its growth in each window, or else 0.
double lasting_growth(const std::vector<double>& figures) {
  const double last_step = figures.back() - figures.end()[-2];
  return std::ranges::is_sorted(figures) && last_step >= (figures[1] - figures[0]) / 2 ? last_step
                                                                                       : 0;
}

// In dollars, for the first month.
double price_of_growing_traffic(const Assumptions& prices, const std::vector<LoadResult>& windows) {
  std::vector<double> dollars;
  for (const LoadResult& window : windows)
    dollars.push_back(price_of_traffic(prices, window.usage));
  if (dollars.back() < 1.25 * dollars[0]) return 0;
  return lasting_growth(dollars) * kBilledAge / seconds(windows[0].usage.length);
}

// A log that drops old messages is billed by its retention instead.
double bytes_that_disks_gain_in_month(const std::vector<LoadResult>& windows) {
  constexpr double kTelling = 0.0035;  // A machine reports in steps of a thousandth.
  const world::System& system = windows[0].system;
  const double watched = seconds(windows.back().outcome.until - windows[0].outcome.until);
  double bytes = 0;
  for (const auto& [node, first] : windows[0].disks) {
    const world::Group& group = group_of(system, node);
    std::vector<double> shares;
    for (const LoadResult& window : windows) shares.push_back(window.disks.at(node));
    if (const double gain = shares.back() - first;
        gain > kTelling && lasting_growth(shares) > 0 && !age_limit(group))
      bytes += std::min(1 - first, gain * kMonth / watched) *
               static_cast<double>(system.machine_of(group).disk);
  }
  return bytes;
}

struct SoakStart {
  LoadPoint point;
  double events_per_second = 0;  // What the soak will cost.
};

SoakStart begin_soak(Experiment& experiment, const Design& design, const world::System& system) {
  warm_up(experiment, design);
  const core::Time began = experiment.now();
  const std::uint64_t first_event = experiment.world().event_count();
  const LoadPoint early = measure_until_stable(experiment, design, kBriefEffort).point;
  const auto events = static_cast<double>(experiment.world().event_count() - first_event + 1);
  return {early, events / seconds(experiment.now() - began) + cost_of_new_data(system)};
}

// As long as is affordable, and up to three times that if it then outlasts all that expires.
core::Duration soak_length(const Design& design, const Experiment& experiment,
                           double events_per_second) {
  constexpr double kFewestRequests = 12'000;
  const core::Duration affordable =
      from_seconds(design.assumptions.soak_events * 1e6 / events_per_second);
  core::Duration length = std::max(
      affordable, from_seconds(std::clamp(kFewestRequests / experiment.rate(), 2.0, 80.0)));
  if (const core::Duration horizon = horizon_of(experiment.system()).length * 11 / 10;
      horizon < 3 * affordable)
    length = std::max(length, horizon);
  return std::min(length, design.assumptions.longest_run);
}

// A burst of failures counts against at least a minute, unless it is still going on.
std::optional<LoadResult> first_breakdown(const std::vector<LoadResult>& windows) {
  for (const LoadResult& window : windows) {
    const double weight =
        &window == &windows.back() ? 1 : std::min(1.0, seconds(window.usage.length) / 60);
    if (window.failures.is_certain &&
        weight * window.failures.requests.failed_share() >= kMaxFailedShare)
      return window;
  }
  // Nobody may be waiting for what piles up there, such as the copies for another region.
  for (const LoadResult& window : std::span(windows).subspan(windows.size() / 2))
    if (window.busiest.utilization < kSaturated) return std::nullopt;
  return windows.back();
}

LoadResult keep_running(Experiment& experiment, const Design& design, core::Duration window_length,
                        Soak& soak) {
  std::string& doubt = soak.doubt.sentence;
  Gauges gauges(experiment.system());
  experiment.add_listener(gauges);
  DiskPauses pauses(experiment.now(), window_length);
  experiment.add_listener(pauses);
  const StretchStart start(experiment);
  std::vector<LoadResult> windows;
  // A trend may be chance, so it must last as long again.
  while (windows.size() < kSoakWindows || (windows.size() < 2 * kSoakWindows && !doubt.empty())) {
    allow_for_bursts(windows.emplace_back(measure_window(experiment, design, window_length)));
    if (windows.size() >= kSoakWindows) {
      doubt = gap_in_trends(gauges, windows);
      if (doubt.empty()) doubt = pauses.gap(windows.back().system, windows.size());
    }
    const auto fails = [](const LoadResult& window) {
      return window.failures.are_too_many() && window.failures.is_certain;
    };
    if (windows.size() > 1 && std::all_of(windows.end() - 2, windows.end(), fails)) break;
  }
  experiment.remove_listener(gauges);
  experiment.remove_listener(pauses);
  if (std::optional<LoadResult> broken = first_breakdown(windows)) {
    broken->occasion += ", in the last " + wording::time(broken->usage.length) + " of a run of " +
                        wording::time(broken->outcome.until - start.at);
    if (broken->outcome.from == start.at)
      broken->occasion =
          windows[0].occasion + ", in the first " + wording::time(window_length) + " of a long run";
    // A bad stretch that has passed decides the verdict, but it is not what the system usually serves.
    if (!windows.back().failures.are_too_many()) {
      const LoadPoint whole = measure_since(experiment, design, start).point;
      std::tie(broken->point.served, broken->point.median_ms) =
          std::pair(whole.served, whole.median_ms);
    }
    return *broken;
  }
  soak.further_dollars = price_of_growing_traffic(design.assumptions, windows);
  soak.disk_bytes = bytes_that_disks_gain_in_month(windows);
  LoadResult whole = measure_since(experiment, design, start);
  whole.occasion += ", over " + wording::time(whole.usage.length);
  whole.point.holds = !whole.queue.grows();
  if (whole.failures.are_too_many() && whole.failures.is_certain)
    doubt = "But in a run of " + wording::time(whole.usage.length) + ", " +
            whole.failures.clause() +
            ". Raise the assumption `soak_events` to see whether that lasts.";
  return whole;
}

// Batches may change their rhythm for good, as after the first write that is not for a request.
core::Duration time_to_settle(const Experiment& experiment, const LoadResult& run) {
  constexpr std::uint64_t kEnough = 100;
  constexpr double kSlower = 1.25;
  const auto median_ms = [&](core::Time from, core::Time until) {
    const outcome::Requests requests = experiment.requests(from, until);
    return requests.answered() >= kEnough ? requests.percentile_ms(0.5) : std::nullopt;
  };
  const core::Time middle = run.outcome.from + run.usage.length / 2;
  const std::optional<double> later = median_ms(middle, run.outcome.until);
  core::Duration settled{};
  for (core::Duration age = 1s; age <= 16s && core::kStart + 2 * age < middle; age *= 2)
    if (const auto early = median_ms(core::kStart + age / 2, core::kStart + age);
        early && later > kSlower * *early && fullest_queue(run) <= kQueuesUp)
      settled = 2 * age;
  return settled;
}

// Subscribers and timers get their turn to delete what the last requests have written.
void await_cleanup(Experiment& experiment, core::Duration period, core::Duration affordable) {
  const core::Duration wait = period + 3 * (outcome::kLongWait + longest_work(experiment.system()));
  experiment.start_rare_jobs();
  if (wait > affordable) slow_down_for(experiment, wait);
  experiment.run_for(wait);
}

std::map<std::string, Weakness> find_broken_rules(Experiment experiment) {
  constexpr std::size_t kMaxKeysToRead = 2000;
  const auto has_few_keys = [](const auto& check) {
    return check->unread_keys().size() <= kMaxKeysToRead;
  };
  experiment.give("load off");
  const auto has_alert = [&](const world::Rule& rule) {
    return experiment.reports().find(record::EventKind::note, rule.text()) != nullptr;
  };
  if ((std::ranges::all_of(experiment.world().effect_checks(), has_few_keys) ||
       std::ranges::any_of(experiment.system().rules, has_alert)) &&
      check::wait_for_quiet(experiment))
    check::read_final_values(experiment);
  std::map<std::string, Weakness> broken;
  for (const world::Rule& rule : experiment.system().rules)
    if (const auto* const report =
            experiment.reports().find(record::EventKind::violation, rule.text()))
      broken[rule.text()] = {Weakness::Type::broken_rule,
                             group_of(experiment.system(), report->event.node).name,
                             report->text() + " It took no fault.",
                             experiment.evidence("A run that breaks a rule", report->event.at)};
  return broken;
}

constexpr int kBlocks = 12;

// The longest wait grows with the logarithm of the time that it is watched. Its scale is how far the worst
// blocks of the run are above the median one (Coles, Statistical Modeling of Extreme Values, 2001, 4.3).
core::Duration further_wait(std::vector<double> maxima, core::Duration watched,
                            core::Duration horizon) {
  std::ranges::sort(maxima);
  const auto median = maxima.begin() + std::ssize(maxima) / 2;
  const double scale =
      std::reduce(median, maxima.end()) / static_cast<double>(maxima.end() - median) - *median;
  return from_seconds(scale * std::log(std::max(1.0, seconds(horizon) / seconds(watched))));
}

// The batch of a slow timer is no chance event.
bool meets_batch(const LoadResult& run, const std::string& subscriber, core::Time from,
                 core::Duration block, core::Duration lag) {
  for (const DataUse& use : trace_data(run.system))
    for (const outcome::Subscription& messages : run.outcome.subscriptions) {
      if (use.function != core::Function::send || use.period <= block ||
          strings::to_lower(messages.subscriber) != subscriber ||
          std::ranges::count(use.action.arguments, messages.topic) == 0)
        continue;
      const core::Duration age = from + block - core::kStart;
      if (age >= use.period && age % use.period <= 2 * (block + lag)) return true;
    }
  return false;
}

check::Lags project_lags(const Experiment& experiment, const LoadResult& run,
                         core::Duration horizon) {
  const core::Duration block = run.usage.length / kBlocks;
  check::Lags projected = run.lags;
  std::map<std::string, std::vector<double>> maxima;
  for (int i = 0; i < kBlocks; ++i) {
    const core::Time from = run.outcome.from + i * block;
    for (const auto& [subscriber, lag] :
         check::longest_lags(experiment.account(), from, from + block))
      if (!meets_batch(run, subscriber, from, block, projected[subscriber]))
        maxima[subscriber].push_back(seconds(lag));
  }
  for (const auto& [subscriber, lags] : maxima)
    projected[subscriber] += further_wait(lags, run.usage.length, horizon);
  return projected;
}

// The soak may have had too few messages of a rare request to see two of them meet.
void add_lags_of_rare_requests(Experiment experiment, const Design& design, core::Duration horizon,
                               Soak& soak) {
  constexpr double kMessages = 300;
  if (experiment.rarest_rate() * seconds(soak.load.usage.length) >= kMessages) return;
  experiment.set_pace(pace_for_rare_requests(experiment));
  const LoadResult light =
      measure_up_to(experiment, design, from_seconds(kMessages / experiment.rarest_rate()),
                    2 * kBriefEffort.events);
  for (const auto& [subscriber, lag] : project_lags(experiment, light, horizon))
    soak.rare_lags[subscriber] = std::max(soak.rare_lags[subscriber], lag);
}

// A short stretch would give a timer's traffic too much weight. So another one is billed, which has
// either one whole period of that timer or no run of it.
void bill_worn_state(Experiment experiment, const Design& design, LoadResult worn, Soak& soak) {
  // The messages of the last job are no steady traffic either.
  const auto is_draining = [](const outcome::Subscription& messages) {
    return messages.processed > 2 * messages.published + 10;
  };
  if (std::ranges::any_of(worn.outcome.subscriptions, is_draining)) {
    std::set<std::string> subscribers;
    for (const outcome::Subscription& messages : worn.outcome.subscriptions)
      subscribers.insert(messages.subscriber);
    await_messages(experiment, design, subscribers);
    worn = measure_window(experiment, design, worn.usage.length);
    if (const auto rest = std::ranges::find_if(worn.outcome.subscriptions, is_draining);
        rest != worn.outcome.subscriptions.end()) {
      soak.unbilled = "for " + wording::group(rest->subscriber);
      return;
    }
  }
  for (const Period& timer : awaited_timers(design.system))
    if (const core::Duration length = worn.usage.length;
        timer.length > length / 4 && experiment.has_run_job(timer, worn.outcome.from))
      worn = measure_window(experiment, design, timer.length < 3 * length ? timer.length : length);
  if (const std::string unbilled =
          correct_rare_traffic(experiment, design, worn.outcome, worn.usage);
      !unbilled.empty())
    soak.unbilled = unbilled;
  keep_higher_traffic(worn.usage, soak.load.usage);
}

void add_wear(Experiment& experiment, const Design& design, Soak& soak) {
  std::optional<LoadResult> worn = measure_worn(experiment, design, soak.load);
  if (!worn) return;
  if (design.requirements.budget) bill_worn_state(experiment, design, *worn, soak);
  if (soak.doubt.empty() && worn->point.utilization > 0.1 + 1.2 * soak.load.point.utilization)
    soak.doubt = gap_in_stability(experiment, design, *worn, from_seconds(kWeek));
  soak.keep_if_busier(worn->point);
  add_stretch(soak.load, *std::move(worn), design);
}

// Requests that are only slow say nothing against the other requirements.
void add_harm_trial(Design design, Soak& soak, const std::function<Doubt(const Design&)>& trial) {
  if (!soak.doubt.empty()) return;
  soak.doubt = trial(design);
  if (soak.doubt.empty() || !std::exchange(design.requirements.latency, std::nullopt)) return;
  soak.doubts.try_emplace(Topic::latency, soak.doubt);
  soak.doubt = trial(design);
}

Soak soak_for(Runner& runner, Experiment experiment, const Design& design, const LoadResult& trial,
              core::Duration length, bool is_peak) {
  const world::System system = system_under_load(design, design.requirements.load);
  const core::Duration window = length / kSoakWindows;
  // Keys that are used again and again have mostly been written in the first window.
  Census census(experiment.now() + window, experiment.now() + length);
  if (!is_peak) experiment.add_listener(census);
  Soak soak;
  soak.load = keep_running(experiment, design, window, soak);
  if (!is_peak) soak.settles_after = time_to_settle(experiment, soak.load);
  // That one step is no trend. gap_in_trends() has looked for one.
  if (soak.settles_after > 0s && soak.load.point.holds) soak.load.point.waits_grow = false;
  const core::Duration horizon = from_seconds(is_peak ? design.requirements.peak_seconds : kWeek);
  if (soak.doubt.empty()) soak.doubt = gap_in_stability(experiment, design, soak.load, horizon);
  const Experiment under_load = experiment;  // What follows may slow it down.
  if (std::ranges::count(design.requirements.rules, world::Rule::Type::max_lag,
                         &world::Rule::type) > 0) {
    soak.rare_lags = project_lags(experiment, soak.load, horizon);
    add_lags_of_rare_requests(experiment, design, horizon, soak);
  }
  const std::vector<Period> timers = awaited_timers(system);
  const core::Duration period = timers.empty() ? 0s : timers.back().length;
  // With a longer timer, no verdict is "met" anyway.
  if (!is_peak && soak.load.point.holds && period <= design.assumptions.longest_run) {
    const DataUses uses = trace_data(system, soak.load.actions);
    const bool is_billed = design.requirements.budget.has_value();
    bill_expiry(runner, design, experiment, length, soak.load.usage);
    if (is_billed)
      soak.unbilled = correct_rare_traffic(experiment, design, soak.load.outcome, soak.load.usage);
    if (could_fill_a_node(system, inflows_of(uses)) || (is_billed && !timers_of(system).empty()))
      await_cleanup(experiment, period, 2 * length);
    add_growth(design, census, length - window, soak);
    if (soak.doubt.empty()) soak.doubt = {gap_in_inputs(design, soak.load)};
  }
  if (is_good(soak.load.point, design))
    add_harm_trial(design, soak, [&](const Design& asked) {
      return gap_after_bursts(under_load, asked, soak.load, seconds(horizon));
    });
  const bool has_rules = !experiment.system().rules.empty();
  if (has_rules) soak.broken_rules = find_broken_rules(experiment);
  if (is_peak || !is_good(soak.load.point, design)) return soak;
  experiment.remove_listener(census);
  const core::Time soaked = experiment.now();
  add_wear(experiment, design, soak);
  add_week_of_jobs(experiment, design, trial, soak);
  if (has_rules && experiment.now() > soaked)
    soak.broken_rules.merge(find_broken_rules(experiment));
  return soak;
}

// Initial data keeps its room when it is overwritten. The keys that the review has added must not count twice.
void leave_room_for_preload(const Design& design, world::System& system) {
  for (world::Group& store : system.groups) {
    world::Group drawn = store;
    drawn.preload = design.system.find(store.name)->preload;
    const std::uint64_t disk = system.machine_of(store).disk,
                        added = store.data_per_node() - drawn.data_per_node();
    if (disk > 0 && added > disk / 100) store.change_machine("disk", std::to_string(disk + added));
  }
}

// A peak may be over before an autoscaler has reacted, and the rest of the soak would hide that. When it
// reacts is partly luck, so such a peak is tried at several moments.
void add_short_peak(Experiment calm, const Design& design, double factor, LoadResult& soak) {
  constexpr int kMoments = 4;
  const core::Duration length = from_seconds(std::max(1.0, design.requirements.shortest_peak));
  Experiment probe = calm;
  probe.set_pace({.factor = factor});
  probe.run_for(std::min<core::Duration>({length, 2min, affordable_time(probe)}));
  const bool scales = has_adapted(probe, calm);
  if (length > soak.usage.length || (!scales && length > 30min)) return;
  for (int moment = 0; moment < (scales ? kMoments : 1); ++moment) {
    // A soak that has failed in the step may still have diluted its latency.
    if (!soak.point.holds && (moment > 0 || !scales)) return;
    if (moment > 0) calm.run_for(1300ms);
    Experiment experiment = calm;
    experiment.set_pace({.factor = factor});
    // A job may be due just then, and meet the nodes that were enough for the usual load.
    for (const Period& timer : timers_of(experiment.system()))
      if (timer.length - (experiment.now() - core::kStart) % timer.length > length)
        experiment.start_job(timer);
    LoadResult peak = measure_window(experiment, design, length);
    peak.occasion += ", in a peak of " + wording::time(length);
    peak.point.holds = !peak.failures.are_too_many() || !peak.failures.is_certain;
    add_stretch(soak, std::move(peak), design);
  }
}

// Every other run waits for the first elections, and warms its caches by a ramp. A person who presses Run gets neither.
Doubt gap_in_cold_start(Runner& runner, const Design& design, const world::System& system,
                        core::Duration patience) {
  Experiment experiment(runner, system, design.assumptions.seed, Experiment::Start::at_once);
  experiment.start_users();
  LoadResult load;
  for (core::Duration window = 2s; window <= std::max<core::Duration>(patience, 8s); window *= 2) {
    load = measure_window(experiment, design, window);
    if (!load.failures.are_too_many() && !load.queue.rises()) return {};
  }
  // A system that is idle may only be slow to start.
  const bool is_cached = has_caches(system);
  if (!load.failures.are_too_many() || (!is_cached && load.point.utilization < kNearlyFull))
    return {};
  return {std::string(is_cached ? "But that is with warm caches. "
                                : "But that is if the users come after the servers are ready. ") +
              wording::time(load.outcome.from - core::kStart) + " after a cold start, " +
              load.failures.clause() + wording::because(load.failures.requests.reason) +
              (is_cached ? " Let the group behind the cache shed load." : advice_for_storm(load)),
          load.point.run};
}

// A broker may confirm messages before their subscriber has reached it.
std::map<std::string, Weakness> rules_broken_at_start(Runner& runner, const Design& design,
                                                      const world::System& system) {
  Experiment experiment(runner, system, design.assumptions.seed, Experiment::Start::at_once);
  experiment.start_users();
  experiment.run_for(3s);
  return find_broken_rules(experiment);
}

}  // namespace

// Even a few percent may be too much at thirty times the load.
void Soak::keep_if_busier(const LoadPoint& later) {
  if (later.utilization >
      std::max(0.005 + 1.2 * load.point.utilization, worn ? worn->utilization : 0))
    worn = later;
}

Doubt gap_in_stability(Experiment experiment, const Design& design, const LoadResult& run,
                       core::Duration horizon) {
  constexpr double kBusy = 0.3;
  // A limit such as a bulkhead has no utilization. Its queue shows only in the waits.
  const bool seems_idle = run.point.utilization < kBusy;
  if (!run.point.holds ||
      (seems_idle && std::ranges::none_of(own_settings(run.system), &OwnSetting::turns_on_retries)))
    return {};
  const core::Duration block = run.usage.length / kBlocks;
  std::vector<double> maxima;
  for (core::Time from = run.outcome.from; maxima.size() < kBlocks; from += block)
    maxima.push_back(experiment.requests(from, from + block).percentile_ms(1).value_or(0) / 1000);
  // What every slow request spends, such as a trip to another region, is no queue.
  const core::Duration wait = std::min(
      further_wait(maxima, from_seconds(1 / experiment.rate()), horizon),
      from_seconds(std::ranges::max(maxima)) + further_wait(maxima, run.usage.length, horizon));
  if (wait < 50ms) return {};
  // At twice its capacity, a queue gains a second of work in each second.
  const Pace pace = experiment.pace();
  experiment.set_pace({.factor = pace.factor * 2 / (seems_idle ? 0.8 : run.point.utilization)});
  experiment.run_for(std::min<core::Duration>(wait * 3 / 2, affordable_time(experiment)));
  experiment.set_pace(pace);
  LoadResult after;
  for (core::Duration window = 2s + wait; window < 8 * (2s + wait); window *= 2) {
    after = measure_window(experiment, design, window);
    if (!after.failures.are_too_many() && !after.queue.rises()) return {};
  }
  if (after.outcome.all.failed_share() < 0.1 ||
      (!seems_idle && after.point.utilization < kNearlyFull))
    return {};
  return {"But chance alone may build a queue of " + wording::time(wait) +
              (seems_idle ? "" : " at " + wording::group(run.point.busiest)) +
              ". It does not recover from that: long after the burst, " + after.failures.clause() +
              "." + advice_for_storm(after),
          after.point.run};
}

LoadPoint soak_briefly(Runner& runner, const Design& design, LoadPoint point) {
  world::System system = system_under_load(design, point.rate);
  leave_room_for_preload(design, system);
  Experiment experiment(runner, system, design.assumptions.seed);
  const SoakStart start = begin_soak(experiment, design, system);
  const core::Duration length = soak_length(design, experiment, start.events_per_second);
  Soak soak;
  const LoadResult run = keep_running(experiment, design, length / kSoakWindows, soak);
  if (LoadPoint failed = run.point; !failed.holds || run.failures.are_too_many()) {
    failed.holds = false;
    failed.rate = point.rate;  // Without rounding errors.
    return failed;
  }
  // The long run knows better, unless the short one has met a slow timer.
  if (const double rate = point.rate;
      run.point.tail_ms > point.tail_ms || timers_of(system).empty()) {
    point = run.point;
    point.rate = rate;
  }
  if (const Doubt storm = gap_in_stability(experiment, design, run, from_seconds(kWeek));
      !storm.empty()) {
    point.holds = false;
    point.is_fragile = true;
    point.load_run = storm.run;
  }
  return point;
}

std::vector<Soak> run_soaks(Runner& runner, const Design& design,
                            const std::vector<LoadResult>& loads) {
  const double usual_rate = loads.front().point.rate;
  world::System system = system_under_load(design, usual_rate);
  for (const world::Rule& rule : design.requirements.rules)
    if (rule.type != world::Rule::Type::max_lag) system.rules.push_back(rule);
  system.judge = !system.rules.empty();
  leave_room_for_preload(design, system);
  Experiment warm(runner, system, design.assumptions.seed);
  const SoakStart start = begin_soak(warm, design, system);
  if (!is_good(start.point, design)) warm_caches_as_in(loads.front(), warm, design);
  await_scaling_in(warm, design, 1e6 * (2 + design.assumptions.soak_events));
  return runner.map(loads, [&](const LoadResult& load) {
    const double factor = load.point.rate / usual_rate;
    Experiment experiment = warm;
    experiment.set_pace({.factor = factor});
    Soak soak =
        soak_for(runner, experiment, design, load,
                 soak_length(design, experiment, factor * start.events_per_second), factor > 1);
    if (factor > 1) add_short_peak(warm, design, factor, soak.load);
    if (!soak.load.point.holds) return soak;
    if (factor == 1 && !system.rules.empty())
      soak.broken_rules.merge(rules_broken_at_start(runner, design, system));
    if (soak.doubt.empty() && factor == 1)
      soak.doubt = gap_in_cold_start(runner, design, system, soak.load.usage.length / 2);
    // Lasting harm, such as messages that are retried for ever, may also be traffic.
    if (soak.doubt.empty())
      if (soak.doubt = gap_in_rare_failures(*load.settled, design, load.lags); !soak.doubt.empty())
        soak.doubts[Topic::budget] = soak.doubt;
    if (soak.doubt.empty() && factor == 1) soak.doubt = gap_in_undos(*load.settled, design);
    add_harm_trial(design, soak, [&](const Design& asked) {
      return gap_in_rare_requests(asked, load, soak.load.usage.length, soak.aftermath_dollars);
    });
    return soak;
  });
}

}  // namespace review
