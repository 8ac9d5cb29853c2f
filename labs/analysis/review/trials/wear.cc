#include "labs/analysis/review/trials/wear.h"

#include <cmath>

#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using namespace std::chrono_literals;

double highest_write_rate(const Experiment& experiment) {
  double highest = 0;
  for (const world::Group& users : experiment.system().groups)
    for (const auto& [endpoint, rate] : request_rates(users))
      if (experiment.sends_load(users) &&
          (endpoint == outcome::kWrites || is_writing_endpoint(users, endpoint)))
        highest = std::max(highest, rate);
  return highest;
}

// The writes keep their proportions. They come faster only if no timer has to keep up with them, and
// only as fast as the system takes them with ease.
Pace pace_for_wear(const Experiment& experiment, const Design& design, double write_rate) {
  const bool has_jobs =
      std::ranges::any_of(trace_data(experiment.system()),
                          [](const DataUse& use) { return use.timing == DataUse::Timing::timer; });
  for (const double rate : {50.0, 5.0, 0.5}) {
    if (rate <= write_rate || has_jobs) break;
    Experiment probe = experiment;
    probe.set_pace({.factor = rate / write_rate, .ceiling = rate});
    const LoadResult load = measure_window(probe, design, from_seconds(200 / rate));
    if (load.point.holds && load.outcome.all.failed == 0 && load.point.utilization < 0.6)
      return probe.pace();
  }
  return {.ceiling = write_rate};
}

// These return what they have done, in words. That is empty if it would have added little to the soak.

std::string hurry_writes(Experiment& experiment, const Design& design, double events) {
  const double write_rate = highest_write_rate(experiment);
  if (write_rate == 0 || experiment.write_rate() > experiment.rate() / 8) return "";
  const Pace pace = pace_for_wear(experiment, design, write_rate);
  const double longest = std::min(kWeek, seconds(time_for_new_data(design, events)));
  experiment.set_pace(pace);
  const LoadResult wear =
      measure_up_to(experiment, design, from_seconds(longest / pace.factor), events);
  experiment.set_pace({});
  return "the writes of " + wording::time(wear.outcome.from - core::kStart +
                                          from_seconds(pace.factor * seconds(wear.usage.length)));
}

std::string repeat_slow_jobs(Experiment& experiment, const Design& design, core::Duration soaked,
                             double events) {
  constexpr int kRuns = 7;
  const auto writes_seldom = [&](const DataUse& use) {
    return use.writes() && kRuns * use.period > soaked;
  };
  if (std::ranges::none_of(trace_data(design.system), writes_seldom)) return "";
  const std::vector<Period> timers = timers_of(experiment.system());
  for (int run = 0; run < kRuns; ++run) {
    for (const Period& timer : timers) experiment.start_job(timer);
    run_lightly_for(experiment, 1s + 3 * longest_work(experiment.system()));
    warm_up(experiment, design);
    measure_up_to(experiment, design,
                  std::min(timers.back().length, time_for_new_data(design, events / kRuns)),
                  events / kRuns);
  }
  return std::to_string(kRuns) + " more runs of each timer";
}

// How much it has risen by the end of a week, if it goes on like this. 0 if it has levelled off in any window.
double rise_in_week(const std::vector<double>& figures, core::Duration window) {
  const double step = (figures.back() - figures.front()) / static_cast<double>(figures.size() - 1);
  const auto levels_off = [&](double before, double after) { return after - before < step / 2; };
  return std::ranges::adjacent_find(figures, levels_off) == figures.end()
             ? step * kWeek / seconds(window)
             : 0;
}

bool adds_up_in_week(const std::vector<double>& figures, core::Duration window) {
  return figures.back() > 1.01 * figures.front() &&
         rise_in_week(figures, window) > figures.front() / 2;
}

}  // namespace

double cost_of_new_data(const world::System& system) {
  constexpr double kBytesPerEvent = 100;
  double bytes = 0;
  for (const DataUse& use : trace_data(system))
    if ((use.writes() || use.function == core::Function::send) && use.has_new_keys() &&
        mentions(use.value, "{value}"))
      bytes += use.rate * number_of(*use.origin, controls_of(*use.origin).value_size);
  return bytes / kBytesPerEvent;
}

core::Duration time_for_new_data(const Design& design, double events) {
  return from_seconds(events /
                      (1 + cost_of_new_data(system_under_load(design, design.requirements.load))));
}

std::optional<LoadResult> measure_worn(Experiment& experiment, const Design& design,
                                       const LoadResult& soak) {
  const double events = design.assumptions.soak_events * 1e6 / 3;
  if (events == 0) return std::nullopt;
  experiment.set_pace({});
  std::vector occasions{hurry_writes(experiment, design, events),
                        repeat_slow_jobs(experiment, design, soak.usage.length, events)};
  std::erase(occasions, "");
  if (occasions.empty()) return std::nullopt;
  LoadResult worn = measure_again(experiment, design, soak);
  worn.occasion += ", after " + strings::join_list(occasions);
  return worn;
}

LoadResult measure_again(Experiment& experiment, const Design& design, const LoadResult& soak) {
  warm_up(experiment, design);
  LoadResult worn = measure_until_stable(
      experiment, design, {.requests = requests_for(design, 20), .events = kBriefEffort.events});
  // Its caches get as long to fill again as those of the soak have had.
  if (!is_good(worn.point, design)) worn = measure_window(experiment, design, soak.usage.length);
  worn.point.holds = !fails_for_certain(worn);
  worn.lags = {};
  return worn;
}

std::string gap_in_table_scans(const Design& design, const ActionCounts& actions,
                               core::Duration length) {
  constexpr double kFewRows = 100;
  const world::System system = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(system, actions);
  const Inflows inflows = inflows_with_peak(uses, /*key_share=*/0, design.requirements);
  for (const DataUse& find : uses) {
    if (find.function != core::Function::find || find.store == nullptr ||
        !has_any_setting(*find.store, find.store->kind->descriptor.data.without_index))
      continue;
    double rows = 0;
    for (const Inflow& inflow : inflows)
      if (inflow.write.store == find.store)
        rows += inflow.entries_after(kWeek) - inflow.entries_after(seconds(length));
    if (rows > kFewRows)
      return "But each find reads all of " + wording::group(find.store->name) +
             ", which gains about " + strings::format_integer(std::llround(rows), "row") +
             " in a week. Give it an index.";
  }
  return "";
}

std::string gap_in_saved_up_writes(const Design& design, const ActionCounts& actions,
                                   core::Duration length) {
  const world::System system = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(system, actions);
  core::Duration noticeable = 100ms;
  if (design.requirements.latency)
    noticeable = std::min(noticeable, design.requirements.latency->limit / 2);
  for (const OwnSetting& own : own_settings(system, core::LateEffect::none)) {
    if (own.declared->unit != "bytes" || !own.group->kind->has_local_store ||
        own.name == own.group->kind->descriptor.data.max_bytes)
      continue;
    double rate = 0, usual = 0;  // The first is in bytes a second, for each node.
    for (const DataUse& use : uses)
      if (use.store == own.group && use.writes())
        rate += use.rate * (value_bytes(uses, use) + static_cast<double>(use.key.size())) *
                own.group->copies() / static_cast<double>(own.group->count);
    core::parse(own.declared->initial, usual);
    const double bytes = number_of(*own.group, own.name),
                 bandwidth = static_cast<double>(system.machine_of(*own.group).disk_bandwidth);
    if (usual > 0 && bytes > usual && bandwidth > 0 && bytes / bandwidth > seconds(noticeable) &&
        bytes > rate * seconds(length) / 2 && bytes < rate * kWeek)
      return "But no run has written enough to reach " + wording::group(own.full_name()) +
             " several times, and a disk needs " + wording::time(from_seconds(bytes / bandwidth)) +
             " for that much. Lower it, or raise the assumption `soak_events`.";
  }
  return "";
}

std::string gap_in_work(const std::vector<LoadResult>& windows) {
  constexpr char kAdvice[] = " under the same load. Look for work that grows with the data.";
  const core::Duration length = windows.front().usage.length;
  for (const world::Group& group : windows.front().system.groups) {
    std::vector<double> work;  // For each request.
    for (const LoadResult& window : windows)
      work.push_back(busiest_in(window.outcome, group.name).group_utilization /
                     static_cast<double>(window.outcome.all.offered() + 1));
    const bool rises_fast = std::ranges::is_sorted(work) && work[1] > work[0] &&
                            work.back() > 1.1 * work[work.size() / 2 - 1];
    if (rises_fast || adds_up_in_week(work, length))
      return "But " + wording::group(group.name) + " keeps getting busier" + kAdvice;
  }
  std::map<std::string, std::vector<double>> mean_ms;
  for (const LoadResult& window : windows)
    for (const auto& [name, requests] : request_classes(window.outcome))
      if (requests.ended() > 0)
        mean_ms[name].push_back(requests.waited_ms / static_cast<double>(requests.ended()));
  for (const auto& [name, times] : mean_ms)
    if (times.size() == windows.size() && adds_up_in_week(times, length))
      return "But the " + name + " keep getting slower" + kAdvice;
  return "";
}

void DiskPauses::on_name(record::NameId id, std::string_view name) {
  if (name == core::name_of(core::Resource::disk)) disk_ = id;
}

void DiskPauses::on_event(const record::Event& event, core::BytesView) {
  if (event.kind != record::EventKind::busy || event.type != disk_) return;
  std::vector<double>& longest = longest_ms_[event.node];
  longest.resize(1 + (event.at - from_) / window_);
  longest.back() = std::max(longest.back(), event.value);
}

std::string DiskPauses::gap(const world::System& system, std::size_t windows) const {
  constexpr double kNoticeableMs = 50;  // After a week.
  const auto adds_rows = [](const DataUse& use) { return use.writes() && use.has_new_keys(); };
  if (std::ranges::none_of(trace_data(system), adds_rows)) return "";
  for (auto [node, pauses] : longest_ms_) {
    pauses.resize(windows);
    if (rise_in_week(pauses, window_) < kNoticeableMs || pauses.back() < 1.1 * pauses.front())
      continue;
    return "But the longest pause of " + wording::group(group_of(system, node).name) +
           " for its disk has grown with the data, from " + wording::milliseconds(pauses.front()) +
           " to " + wording::milliseconds(pauses.back()) +
           ". Delete old keys, or use a store that writes its snapshots in the background.";
  }
  return "";
}

}  // namespace review
