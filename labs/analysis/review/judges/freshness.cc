#include "labs/analysis/review/judges/freshness.h"

#include <cmath>

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/trials/jobs.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/strings.h"

namespace review {
namespace {

const LoadResult& run_with_longest_lag(Examination& examination, const std::string& subscriber) {
  if (!examination.peak().point.holds) return examination.peak();
  std::vector runs{&examination.peak(), &examination.usual()};
  for (const Soak& soak : examination.soaks()) runs.push_back(&soak.load);
  return *std::ranges::max(runs, {}, [&](const LoadResult* run) {
    return run->lags.contains(subscriber) ? run->lags.at(subscriber) : core::Duration::min();
  });
}

core::Duration longest_lag(Examination& examination, const world::Group& subscriber) {
  const std::string name = strings::to_lower(subscriber.name);
  const check::Lags& lags = run_with_longest_lag(examination, name).lags;
  core::Duration longest = lags.contains(name) ? lags.at(name) : core::Duration{};
  for (const Soak& soak : examination.soaks())
    if (soak.rare_lags.contains(name)) longest = std::max(longest, soak.rare_lags.at(name));
  return longest;
}

// The timer that sends it finds its work in rows that others write, and clears those or sends
// a message for each.
bool is_polled(const DataUses& uses, const DataUse& message) {
  const auto is_left_by_others = [&](const DataUse& read) {
    return std::ranges::any_of(uses, [&](const DataUse& write) {
      return write.request != read.request && write.writes() && write.meets(read) &&
             write.function != core::Function::del;
    });
  };
  const bool is_fanned_out = std::ranges::any_of(message.path, &Hop::is_manifold);
  return message.timing == DataUse::Timing::timer &&
         std::ranges::any_of(uses, [&](const DataUse& read) {
           const auto clears_it = [&](const DataUse& write) {
             return write.request == read.request && write.writes() && write.meets(read);
           };
           return read.reads() && read.precedes(message) && is_left_by_others(read) &&
                  (std::ranges::any_of(uses, clears_it) || (read.searches() && is_fanned_out));
         });
}

// For which a group keeps a change to itself: a cache until it writes back, and a stream job until its
// window closes and a checkpoint commits that.
core::Duration time_in_buffer(const world::Group& group) {
  const bool has_windows = group.kind->descriptor.purpose == core::NodeCategory::streams;
  core::Duration sum{};
  for (const core::SettingInfo& setting : group.kind->settings) {
    const bool counts = has_windows ? !mentions(setting.name, ".")
                                    : group.contract.writes_back &&
                                          setting.late_effect == core::LateEffect::deferral;
    if (core::Duration time{}; counts && setting.type == core::SettingInfo::Type::duration &&
                               core::parse(setting_of(group, setting.name), time))
      sum += time;
  }
  return sum;
}

Period timer_of(const DataUse& step) {
  return {step.origin->name, std::string(handlers::kSettingPrefix) + step.path.front().request,
          step.period};
}

core::Duration measured_time_of_job(Examination& examination, const DataUse& step) {
  return step.timing == DataUse::Timing::timer
             ? time_of_job(examination.peak(), examination.design(), timer_of(step))
             : core::Duration{};
}

// A row that comes just after a scan waits for the next one, and then for the work of that run. A slow
// run is taken to last a whole period.
core::Duration time_for_poll(Examination& examination, const DataUse& step) {
  const world::System& system = examination.design().system;
  const Starts job = jobs_of(timer_of(step));
  const std::set<std::string> subscribers = subscribers_behind(system, job);
  world::System awaited;
  for (const auto& [name, handler] : handlers_behind(system, job))
    if (name == step.origin->name || !subscribers.contains(name))
      awaited.groups.push_back(*system.find(name));
  // One run is measured, and another may find twice as many rows.
  return std::max(longest_work(awaited) > step.period / 100 ? 2 * step.period : step.period,
                  step.period + 2 * measured_time_of_job(examination, step));
}

// Its range moves with the clock, so it may pass over a row for any time.
bool has_moving_range(const DataUse& read) {
  const std::vector<std::string>& range = read.action.arguments;
  return read.function == core::Function::scan && !read.is_in_transaction() && range.size() > 1 &&
         mentions(range[0] + range[1], "{");
}

// How old the list of its work may be when a timer gets it.
core::Duration age_of_poll(const world::System& system, const DataUses& uses, const DataUse& step) {
  const std::vector<Period> ttls = cache_lifetimes(system);
  core::Duration oldest{};
  for (const DataUse& read : uses) {
    if (!read.reads() || !read.precedes(step)) continue;
    if (read.is_cached || !read.action.via.empty())
      oldest = std::max(oldest, ttls.empty() ? from_seconds(kWeek) : ttls.back().length);
    oldest = std::max(oldest, -read.as_of().value_or(core::Duration{}));
  }
  return oldest;
}

struct Delay {
  core::Duration time{};
  std::vector<std::string> groups{};  // That add to it.
  bool is_unbounded = false;

  void add(core::Duration more, const world::Group& group) {
    time += more;
    groups.push_back(wording::group(group.name));
  }
};

bool delivers(const Hop& hop) { return hop.caller->contract.offer.is_topic(); }

// For the subscribers and buffers on the way to this step, for the timer that takes it, and for all that has
// moved the timer's work there. The step itself is left out.
Delay delay_before(Examination& examination, const DataUses& uses, const DataUse& step,
                   int timers_left = 4) {
  Delay delay;
  if (timers_left > 0 && is_polled(uses, step)) {
    for (const DataUse& read : uses)
      for (const DataUse& write : uses)
        if (read.reads() && read.precedes(step) && write.request != step.request &&
            write.writes() && write.function != core::Function::del && write.meets(read))
          if (Delay earlier = delay_before(examination, uses, write, timers_left - 1);
              earlier.time > delay.time)
            delay = std::move(earlier);
    const world::System& system = examination.design().system;
    delay.add(time_for_poll(examination, step) + age_of_poll(system, uses, step), *step.origin);
    delay.is_unbounded |= std::ranges::any_of(
        uses, [&](const DataUse& read) { return has_moving_range(read) && read.precedes(step); });
  }
  for (const Hop& hop : std::span(step.path).first(step.path.size() - 1)) {
    if (const core::Duration buffered = time_in_buffer(*hop.callee); buffered > core::Duration{})
      delay.add(buffered, *hop.callee);
    if (delivers(hop)) delay.add(longest_lag(examination, *hop.callee), *hop.callee);
  }
  return delay;
}

// A rule about lag allows no exception.
core::Duration long_draw(const core::Distribution& time) {
  constexpr int kDraws = 1000;
  core::Rng rng(1);
  core::Duration longest{};
  for (int i = 0; i < kDraws; ++i) longest = std::max(longest, time.draw(rng));
  return longest;
}

// Of its own work, and of the pauses in its transaction.
core::Duration time_of_step(const handlers::Action& action) {
  if (action.is_work()) return long_draw(action.work_time());
  core::Duration sum{};
  for (std::size_t i = 1; i < action.arguments.size(); ++i)
    if (core::Duration pause{}; action.arguments[i - 1] == core::name_of(transactions::Op::at) &&
                                core::parse(action.arguments[i], pause))
      sum += pause;
  return sum;
}

// Of all its steps together. If the group has no such handler, its longest one counts.
core::Duration time_of_handler(world::Group group, const std::string& name = "") {
  std::map<std::string, core::Duration> times;
  change_actions(group, [&](const handlers::Action& action, const std::string& handler,
                            std::size_t) { times[handler] += time_of_step(action); });
  if (times.contains(name)) return service_time(group) + times[name];
  core::Duration longest{};
  for (const auto& [handler, time] : times) longest = std::max(longest, time);
  return service_time(group) + longest;
}

core::Duration time_of_call(const DataUse& call) {
  return time_of_handler(*call.store, call.action.operation);
}

// How many calls one node of that group works on at a time.
double slots_of(const world::System& system, const world::Group& group) {
  const double workers = number_of(group, group.kind->descriptor.workers.count),
               cores = system.machine_of(group).cores;
  return std::min(workers > 0 ? workers : kCountless, cores > 0 ? cores : kCountless);
}

// How many calls of that step reach one node at once. The items of a fan-out may be shared out unevenly.
double calls_per_node(Examination& examination, const DataUse& call) {
  const double width = std::max(1.0, examination.usual().actions.of(call.step).frequency());
  return call.action.each
             ? std::min(width, 2 * std::ceil(width / static_cast<double>(call.store->count)))
             : 1;
}

// It is held until its handler ends.
core::Duration time_with_lock(Examination& examination, const DataUses& uses, const DataUse& held) {
  core::Duration time = time_of_handler(*held.service, held.step.handler);
  for (const DataUse& call : uses)
    if (call.function == core::Function::call && held.precedes(call) && call.timing == held.timing)
      time +=
          time_of_call(call) *
          std::max(1L, std::lround(std::ceil(calls_per_node(examination, call) /
                                             slots_of(examination.design().system, *call.store))));
  return std::max(time, measured_time_of_job(examination, held));
}

// For how long that call and those that come with it may take a whole node of several, so that only a few other
// calls queue behind them. All timers may be due together. Calls that are no longer than `seen` are left out.
core::Duration time_with_node(Examination& examination, const DataUses& uses, const DataUse& call,
                              core::Duration seen) {
  const auto is_long = [&](const DataUse& other) {
    return other.function == core::Function::call && time_of_call(other) > seen;
  };
  if (!is_long(call) || call.store->count == 1) return {};
  double calls = 0;
  for (const DataUse& other : uses)
    if (other.store == call.store && is_long(other) && !other.precedes(call) &&
        !call.precedes(other) &&
        (other.request == call.request ||
         (other.period > core::Duration{} && call.period > core::Duration{})))
      calls += calls_per_node(examination, other);
  return time_of_call(call) *
         std::lround(std::floor(calls / slots_of(examination.design().system, *call.store)));
}

// The runs have had a few draws of each job. Within a week, long ones may all reach that group together.
core::Duration time_for_all_jobs(const world::System& system, const world::Group& group) {
  core::Duration sum{};
  double jobs = 0;
  for (const Period& timer : timers_of(system))
    for (const auto& [name, handler] : handlers_behind(system, jobs_of(timer))) {
      if (name != group.name) continue;
      sum += time_of_handler(group, handler);
      ++jobs;
    }
  const double slots = slots_of(system, group);
  return jobs >= slots ? from_seconds(seconds(sum) / slots) : core::Duration{};
}

// A run may never have had a message for the one lock, row or node that a timer or a slow request holds.
Delay longest_wait_for_others(Examination& examination, const DataUses& uses,
                              const world::Group& subscriber) {
  const world::System& system = examination.design().system;
  const DataUses locks = trace_locks(system);
  const core::Duration seen = longest_lag(examination, subscriber);
  Delay longest;
  const auto consider = [&](core::Duration time, const std::string& what, const DataUse& other) {
    if (time > longest.time)
      longest = {time, {what + " that " + wording::group(other.service->name) + " holds"}};
  };
  const auto is_needed_in = [&](const DataUses& all, const DataUse& other, auto meet) {
    return std::ranges::any_of(all, [&](const DataUse& own) {
      const auto is_on_way = [&](const Hop& hop) {
        return delivers(hop) && hop.callee->name == subscriber.name;
      };
      return own.step != other.step && (own.*meet)(other) &&
             std::ranges::any_of(own.path, is_on_way);
    });
  };
  if (const core::Duration jobs = time_for_all_jobs(system, subscriber); jobs > seen)
    longest = {jobs - seen, {"more jobs at once, or longer ones, than these runs have had"}};
  for (const DataUse& held : locks)
    if (!held.has_private_key() && is_needed_in(locks, held, &DataUse::meets))
      consider(time_with_lock(examination, uses, held), "a lock", held);
  for (const DataUse& other : uses) {
    if (other.is_in_transaction() && !other.has_private_key() &&
        is_needed_in(uses, other, &DataUse::meets))
      consider(time_of_step(other.action), "a row", other);
    // If the runs have had so long a lag, they have met that call.
    if (other.store != nullptr && is_needed_in(uses, other, &DataUse::has_same_store))
      consider(time_with_node(examination, uses, other, seen),
               "a node of " + wording::group(other.store->name), other);
  }
  return longest;
}

// A subscriber's lag is counted from its own message. That may be sent by another subscriber, which lags
// too, or by a timer that polls for work, or wait for a cache to write back.
Delay longest_delay_before(Examination& examination, const world::Group& subscriber) {
  const DataUses uses = trace_data(examination.design().system);
  Delay longest;
  for (const DataUse& message : uses) {
    if (!delivers(message.path.back()) || message.store->name != subscriber.name) continue;
    const Delay delay = delay_before(examination, uses, message);
    if (std::pair(delay.is_unbounded, delay.time) > std::pair(longest.is_unbounded, longest.time))
      longest = delay;
  }
  const Delay held = longest_wait_for_others(examination, uses, subscriber);
  longest.time += held.time;
  std::ranges::copy(held.groups, std::back_inserter(longest.groups));
  return longest;
}

std::string gap_before(Delay before, core::Duration spare) {
  before.groups.erase(std::unique(before.groups.begin(), before.groups.end()), before.groups.end());
  const std::string groups = strings::join_list(before.groups);
  if (before.is_unbounded)
    return "But before that, its work waits for " + groups +
           ", and a scan of a moving range may pass over it. Scan a whole prefix.";
  if (before.time <= spare) return "";
  return "But before that, its work waits up to " + wording::time(before.time) + " for " + groups +
         ". Shorten that wait, or allow a longer lag.";
}

}  // namespace

Judgment judge_lag(Examination& examination, const std::string& subscriber, core::Duration limit) {
  const LoadResult& load = run_with_longest_lag(examination, subscriber);
  const Evidence& run = load.point.load_run;
  if (!load.point.holds) return missed_for({overload_at(examination, load)}, "overloaded", kFarOff);
  for (const world::Group& candidate : load.system.groups) {
    const std::string& group = candidate.name;
    if (strings::to_lower(group) != subscriber || !load.lags.contains(subscriber)) continue;
    const core::Duration lag = load.lags.at(subscriber);
    const std::string sentence = load.occasion + ", " + wording::group(group) + " is up to " +
                                 wording::time(lag) + " behind.";
    const char* const scope = load.point.rate < 0.99 * examination.peak().point.rate
                                  ? " It is no worse at the peak."
                                  : "";
    if (lag <= limit) {
      Verdict verdict = verdict_of(Status::met, "no violation", sentence + scope, run);
      add_doubt(verdict, {gap_before(longest_delay_before(examination, candidate), limit - lag)});
      return {.verdict = verdict};
    }
    return missed_for({{.weakness = {Weakness::Type::backlog, group, sentence, run}}},
                      wording::time(lag) + " behind", seconds(lag));
  }
  return {.verdict = verdict_of(
              Status::not_measured, "",
              "No group " + wording::group(subscriber) + " gets any messages. Name a subscriber.",
              run)};
}

}  // namespace review
