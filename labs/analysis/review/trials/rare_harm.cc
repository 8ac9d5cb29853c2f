#include "labs/analysis/review/trials/rare_harm.h"

#include <cmath>

#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/random_times.h"
#include "labs/analysis/review/trials/aftermath.h"
#include "labs/analysis/review/trials/rare_requests.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/format.h"

namespace review {
namespace {

using namespace std::chrono_literals;

RandomTimes longer_than(core::Duration least, double quantile, RandomTimes times) {
  std::erase_if(times, [&](const RandomTime& random) {
    return draws_within({random}, {quantile, quantile})[0] < least;
  });
  return times;
}

// One request in a system without any other load, until its last message is processed.
struct LoneRequest {
  Experiment experiment;
  LoadResult load{};
  bool has_ended = false;
};

// Nullopt if the users cannot be told to send it.
std::optional<LoneRequest> send_alone(const Experiment& settled, const Design& design,
                                      const RareEndpoint& endpoint) {
  const std::set<std::string> subscribers =
      subscribers_behind(settled.system(), requests_to(endpoint.name));
  LoneRequest lone{settled};
  Experiment& experiment = lone.experiment;
  experiment.give("load off");
  await_messages(experiment, design, subscribers);
  // Timers may keep them busy all the time.
  const core::Duration usual_age = oldest_message_age(experiment, subscribers);
  const StretchStart start(experiment);
  if (!experiment.give(endpoint.command())) return std::nullopt;
  measure_window(experiment, design, 1s);
  lone.has_ended = await_messages(experiment, design, subscribers, usual_age);
  lone.load = measure_since(experiment, design, start);
  return lone;
}

// The users must be off. It does not wait for the request's messages.
std::optional<LoadResult> send_now(Experiment experiment, const Design& design,
                                   const RareEndpoint& endpoint) {
  experiment.run_for(1ms);
  const StretchStart start(experiment);
  if (!experiment.give(endpoint.command())) return std::nullopt;
  experiment.run_for(outcome::kTick);
  return measure_since(experiment, design, start);
}

// How often a request may draw the times of that group, by the retries of the connections that lead there.
double attempts_at(const world::System& system, const HandlerNames& way, const std::string& group) {
  double attempts = 1;
  for (const OwnSetting& setting : own_settings(system)) {
    if (!setting.turns_on_retries() ||
        std::ranges::count(way, setting.group->name, &HandlerNames::value_type::first) == 0)
      continue;
    std::set<std::string> behind;
    for (const std::string& callee : setting.group->to)
      if (setting.callee == nullptr || setting.callee->name == callee)
        add_downstream(system, callee, behind);
    if (behind.contains(group)) attempts *= number_of(*setting.group, setting.name);
  }
  return attempts;
}

// It lasts as long as the request has taken alone, or longer if the load slows its messages down. But it
// ends early if that is too costly.
std::optional<LoadResult> send_under_load(Experiment& experiment, const Design& design,
                                          const RareEndpoint& endpoint, core::Duration length,
                                          int copies = 1) {
  const std::set<std::string> subscribers =
      subscribers_behind(experiment.system(), requests_to(endpoint.name));
  const core::Duration usual_age = oldest_message_age(experiment, subscribers);
  for (int i = 0; i < copies; ++i)
    if (!experiment.give(endpoint.command())) return std::nullopt;
  experiment.run_for(1ms);
  const StretchStart start(experiment);
  measure_window(experiment, design, 250ms);
  experiment.run_for(experiment.now() - start.at);  // For the queue that it has left.
  if (subscribers.empty()) return measure_since(experiment, design, start);
  const std::uint64_t last_event = experiment.world().event_count() + events_for_messages(design);
  while (experiment.now() < start.at + length && experiment.world().event_count() < last_event)
    experiment.run_for(1s);
  if (experiment.now() >= start.at + length)
    await_messages(experiment, design, subscribers, usual_age);
  return measure_since(experiment, design, start);
}

// The beginning of a long request stands for its rest, unless a group that users wait for has more to
// do later on. Returns such a group, or else nothing.
std::string group_with_later_work(const LoneRequest& lone, core::Duration followed) {
  constexpr int kSlices = 20;
  const outcome::Outcome& whole = lone.load.outcome;
  const core::Time end = whole.from + followed;
  if (end >= whole.until) return "";
  const outcome::Account& account = lone.experiment.account();
  const outcome::Outcome first = account.between(whole.from, end);
  const core::Duration step = (whole.until - end) / kSlices + outcome::kTick;
  const std::set<std::string> awaited = groups_that_users_wait_for(lone.load.system);
  for (core::Time from = end; from < whole.until; from += step) {
    const outcome::Outcome later = account.between(from, std::min(from + step, whole.until));
    for (const std::string& group : awaited)
      if (busiest_in(later, group).utilization > 0.05 + 1.5 * busiest_in(first, group).utilization)
        return group;
  }
  return "";
}

bool is_late(const LoadResult& probe, const Requirements& required) {
  return required.latency && probe.tail.ms > core::to_ms(required.latency->limit);
}

bool share_a_group(const world::System& system, const Starts& one, const Starts& other) {
  const HandlerNames first = handlers_behind(system, one), second = handlers_behind(system, other);
  return std::ranges::find_first_of(first, second, {}, &HandlerNames::value_type::first,
                                    &HandlerNames::value_type::first) != first.end();
}

// Starts that job, waits at most `timeout` for its last step, and then runs until its last message is
// processed. False if that is too costly.
bool run_whole_job(Experiment& experiment, const Design& design, const Period& timer,
                   core::Duration timeout) {
  const std::set<std::string> subscribers = subscribers_behind(experiment.system(), jobs_of(timer));
  const core::Duration usual_age = oldest_message_age(experiment, subscribers);
  const core::Time began = experiment.now();
  const std::uint64_t last_event = experiment.world().event_count() + events_for_messages(design);
  experiment.start_job(timer);
  while (!experiment.has_run_job(timer, began) && experiment.now() < began + timeout) {
    if (experiment.world().event_count() > last_event) return false;
    experiment.run_for(std::min<core::Duration>(1s, timeout / 100));
  }
  return await_messages(experiment, design, subscribers, usual_age);
}

// A job that lasts for an hour fails a twenty-fourth of the requests that cannot wait for it. The other
// trials have too few of these to meet one, so they are sent at many moments of all its phases.
Doubt gap_during_job(const Design& design, const LoadResult& steady, const RareEndpoint& endpoint,
                     const Period& timer) {
  constexpr double kMaxProbes = 50;
  if (!share_a_group(steady.system, requests_to(endpoint.name), jobs_of(timer))) return {};
  const Requirements& required = design.requirements;
  const std::string job = wording::group(timer.group + "." + timer.setting);
  Experiment experiment = *steady.settled;
  experiment.give("load off");
  Experiment ahead = experiment;
  const bool has_ended = run_whole_job(ahead, design, timer, timer.length);
  const core::Duration length = std::min(ahead.now() - experiment.now(), timer.length);
  const double least = tolerated_share(design) * seconds(timer.length) / 2,
               most = std::max(least, seconds(length) / kMaxProbes);
  experiment.start_job(timer);
  const core::Time began = experiment.now();
  double harmed = 0;
  // Each probe stands for the step that it ends. The first steps are short, and double.
  for (double step = least; experiment.now() + from_seconds(step) < began + length;
       step = std::min(2 * step, most)) {
    experiment.run_for(from_seconds(step));
    const std::optional<LoadResult> probe = send_now(experiment, design, endpoint);
    if (!probe || (probe->outcome.all.failed == 0 && !is_late(*probe, required))) continue;
    harmed += step / seconds(timer.length);
    const bool fails = probe->outcome.all.failed > 0;
    if (harmed > (fails ? allowed_failures(required) : 1 - required.latency->share))
      return {"But the " + class_name(endpoint.name) + (fails ? " fail" : " are too slow") +
                  " while " + job +
                  " runs, and that takes too long. Give that job workers of its own.",
              probe->point.run};
  }
  if (has_ended) return {};
  return {"But the " + class_name(endpoint.name) + " have met only the first " +
              wording::time(length) + " of " + job + " and its messages. " + kAdviceOnLongMessages,
          ahead.evidence("A long job", ahead.now())};
}

// Such as one that works off the orders that those requests leave in a table.
std::vector<Period> timers_fed_by(const world::System& system, const std::string& endpoint) {
  const HandlerNames writers = handlers_behind(system, requests_to(endpoint));
  const DataUses uses = trace_possible_data(system);
  std::vector<Period> timers = timers_of(system);
  std::erase_if(timers, [&](const Period& timer) {
    for (const DataUse& read : uses)
      for (const DataUse& write : uses)
        if (read.origin->name == timer.group && read.period == timer.length &&
            read.depends_on_value() && write.writes() && write.meets(read) &&
            is_users(*write.origin) && writers.contains({write.step.group, write.step.handler}))
          return false;
    return true;
  });
  return timers;
}

// The share of all time in which at least `count` requests are under way, if `mean` are on average. Their number
// has a Poisson distribution, however their lengths vary (the M/G/infinity queue).
double chance_of_overlap(double mean, int count) {
  double fewer = 0, exactly = std::exp(-mean);
  for (int n = 0; n < count; exactly *= mean / ++n) fewer += exactly;
  return 1 - fewer;
}

// Adds up what the rare requests of a design do, and doubts the steady state once that is too much.
class RareHarm {
 public:
  RareHarm(const Design& design, const LoadResult& steady)
      : design_(design), steady_(steady), harm_(design, steady) {}

  double dollars() const { return harm_.dollars(); }
  // `rate` of them a second are like the one that this experiment would send.
  Doubt add(const Experiment& experiment, const RareEndpoint& endpoint, double rate) {
    const std::optional<LoneRequest> lone = send_alone(experiment, design_, endpoint);
    if (!lone) return {};
    // Otherwise the steady state has had its share of them.
    if (rate * seconds(steady_.usage.length) < 0.1)
      if (Doubt overload = add_work(endpoint, rate, lone->load); !overload.empty()) return overload;
    if (!lone->has_ended)
      return {"But the messages of one " + wording::group(endpoint.name) +
                  " request are still not done after " + wording::time(lone->load.usage.length) +
                  ". " + kAdviceOnLongMessages,
              lone->load.point.run};
    if (Doubt doubt = add_harm(experiment, endpoint, rate, *lone); !doubt.empty()) return doubt;
    return add_overlaps(experiment, endpoint, rate, lone->load.outcome.all.waited_ms / 1000);
  }

 private:
  // One request of each kind may be harmless, while all of them together are more than a node has to spare.
  Doubt add_work(const RareEndpoint& endpoint, double rate, const LoadResult& alone) {
    const double time_share = rate * seconds(alone.usage.length);
    for (const world::Group& group : steady_.system.groups) {
      double& added = utilization_[group.name];
      added += time_share * busiest_in(alone.outcome, group.name).group_utilization;
      const double total = added + busiest_in(steady_.outcome, group.name).group_utilization;
      if (added > 0.05 && total > 1)
        return {"But with rare requests such as " + wording::group(endpoint.name) + ", " +
                    wording::group(group.name) + " would be " + wording::percent(total) +
                    " busy in the long run. Give it more workers.",
                alone.point.run};
    }
    return {};
  }

  Doubt add_harm(Experiment experiment, const RareEndpoint& endpoint, double rate,
                 const LoneRequest& lone) {
    const std::string request = wording::group(endpoint.name) + " request";
    const core::Duration duration = lone.load.usage.length;
    const std::optional<LoadResult> during =
        send_under_load(experiment, design_, endpoint, duration);
    if (!during) return {};
    const core::Duration followed = during->usage.length;
    const bool has_messages =
        !subscribers_behind(steady_.system, requests_to(endpoint.name)).empty();
    const double time_share =
        rate * seconds(has_messages ? std::max(followed, duration) : followed);
    harm_.add(*during, time_share);
    if (harm_.is_too_much())
      return {
          "But each " + request + " delays too many other requests. Give it workers of its own.",
          during->point.run};
    if (!has_messages || followed >= duration) return add_later_harm(experiment, endpoint, rate);
    if (const std::string group = group_with_later_work(lone, followed); !group.empty())
      return {"But the messages of one " + request + " keep " + wording::group(group) +
                  " busy later than the full load was run. Raise the assumption `soak_events`.",
              lone.load.point.run};
    // Only the idle system has seen the last of its messages, so the users come back to that one.
    Experiment later = lone.experiment;
    later.start_users();
    return add_later_harm(later, endpoint, rate);
  }

  // A spare worker absorbs one long request, but not two. Those of the earlier kinds count as if they were like
  // this one, which lasts `length` seconds.
  Doubt add_overlaps(const Experiment& ready, const RareEndpoint& endpoint, double rate,
                     double length) {
    const double earlier = std::exchange(under_way_, under_way_ + rate * length);
    const double negligible = tolerated_share(design_) / 10;
    for (int count = 2; chance_of_overlap(under_way_, count) > negligible; ++count) {
      const double share = chance_of_overlap(under_way_, count) - chance_of_overlap(earlier, count);
      if (share < negligible) continue;
      Experiment experiment = ready;
      const std::optional<LoadResult> during =
          send_under_load(experiment, design_, endpoint, from_seconds(length), count);
      if (!during) return {};
      harm_.add(*during, share * seconds(during->usage.length) / length);
      if (harm_.is_too_much())
        return {"But " + std::to_string(count) + " long requests such as " +
                    wording::group(endpoint.name) +
                    " are sometimes under way at once, and then delay too many others. Give them "
                    "workers of their own.",
                during->point.run};
    }
    return {};
  }

  // The request is done. But it may have changed what others find, or have left work for a timer.
  Doubt add_later_harm(Experiment& experiment, const RareEndpoint& endpoint, double rate) {
    const std::string request = wording::group(endpoint.name) + " request";
    if (const Evidence run = add_aftermath(experiment, rate); !run.empty())
      return {"But after each " + request +
                  ", too many others fail or are slow, as when a cache has to fill again. Open the "
                  "run to see what it has changed.",
              run};
    for (const Period& timer : timers_fed_by(steady_.system, endpoint.name)) {
      const double runs = std::min(rate, 1 / seconds(timer.length));
      const StretchStart start(experiment);
      run_whole_job(experiment, design_, timer,
                    std::min({timer.length, 1min + 5 * longest_work(experiment.system()),
                              3 * affordable_time(experiment)}));
      const LoadResult during = measure_since(experiment, design_, start);
      harm_.add(during, runs * seconds(during.usage.length));
      harm_.add_traffic(during, rate * seconds(during.usage.length));
      if (const Evidence run =
              harm_.is_too_much() ? during.point.run : add_aftermath(experiment, runs);
          !run.empty())
        return {"But each " + request + " gives " +
                    wording::group(timer.group + "." + timer.setting) +
                    " work that delays too many other requests. Give that job workers of its own.",
                run};
    }
    return {};
  }

  // Returns its run if that makes the harm too much.
  Evidence add_aftermath(Experiment& experiment, double rate) {
    const std::optional<Aftermath> after = follow_aftermath(experiment, design_, steady_);
    if (!after) return {};
    harm_.add(after->load, after->time_share(rate));
    harm_.add_traffic(after->load, after->time_share(rate));
    return harm_.is_too_much() ? after->load.point.run : Evidence{};
  }

  const Design& design_;
  const LoadResult& steady_;
  LongRunHarm harm_;
  std::map<std::string, double> utilization_;  // That they add to each group.
  double under_way_ = 0;                       // How many of them are, on average.
};

}  // namespace

Doubt gap_in_rare_requests(const Design& design, const LoadResult& load, core::Duration length,
                           double& dollars) {
  constexpr double kOften = 20;
  const std::vector<Band> bands{{0, 0.5}, {0.5, 0.9}, {0.9, 0.99}, {0.99, 1}};
  RareHarm harm(design, load);
  for (const RareEndpoint& endpoint : endpoints_below(*load.settled, kOften / seconds(length))) {
    for (const Period& timer : timers_of(load.system))
      if (Doubt doubt = gap_during_job(design, load, endpoint, timer); !doubt.empty()) return doubt;
    const RandomTimes times = longer_than(
        500ms, 0.999,
        times_of_steps(load.system, handlers_only_behind(load.system, requests_to(endpoint.name))));
    for (const Band band : times.empty() ? std::vector{Band{}} : bands)
      if (Doubt doubt = harm.add(with_draws(*load.settled, times, draws_within(times, band)),
                                 endpoint, band.share() * endpoint.rate);
          !doubt.empty())
        return doubt;
  }
  dollars += harm.dollars();
  return {};
}

Doubt gap_in_slow_requests(const Design& design, const LoadResult& load, core::Duration length,
                           double allowed) {
  for (const RareEndpoint& endpoint :
       endpoints_below(*load.settled, 10 / allowed / seconds(length))) {
    const HandlerNames way = handlers_behind(load.system, requests_to(endpoint.name));
    // Each attempt draws its times anew, and all of them must be slow.
    const auto band_of = [&](const RandomTimes& times) {
      double attempts = kCountless;
      for (const RandomTime& random : times)
        attempts = std::min(attempts, attempts_at(design.system, way, random.group));
      const double quantile = 1 - std::pow(allowed, 1 / attempts);
      return Band{quantile, quantile};
    };
    const RandomTimes all = longer_than(50ms, 1 - allowed, times_on_way(load.system, way));
    // Each time may pass a timeout of its own, and their sum may pass one that they share.
    std::vector<RandomTimes> suspects;
    for (const RandomTime& random : all) suspects.push_back({random});
    if (all.size() > 1) suspects.push_back(all);
    for (const RandomTimes& times : suspects) {
      Experiment slow = with_draws(*load.settled, times, draws_within(times, band_of(times)));
      slow.give("load off");
      const std::optional<LoadResult> probe = send_now(slow, design, endpoint);
      if (probe && probe->outcome.all.failed > 0)
        return {"But one " + wording::group(endpoint.name) + " request in " +
                    strings::format_integer(static_cast<std::uint64_t>(std::round(1 / allowed))) +
                    " takes so long that it fails, and these runs have too few to show that. Raise "
                    "its timeouts and the users' `deadline`.",
                probe->point.run};
    }
  }
  return {};
}

}  // namespace review
