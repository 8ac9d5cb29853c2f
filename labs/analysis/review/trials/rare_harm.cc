#include "labs/analysis/review/trials/rare_harm.h"

#include <cmath>
#include <numeric>

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/trials/rare_requests.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/format.h"

namespace review {
namespace {

using namespace std::chrono_literals;

// The requests of an endpoint whose random times lie between two quantiles.
struct Band {
  double from = 0, until = 1;
  double share() const { return until - from; }
};

core::Duration mean_within(const core::Distribution& time, Band band) {
  constexpr std::size_t kDraws = 100'000;
  core::Rng rng(1);
  std::vector<double> draws(kDraws);
  for (double& draw : draws) draw = seconds(time.draw(rng));
  std::ranges::sort(draws);
  const auto first = std::min(static_cast<std::size_t>(band.from * kDraws), kDraws - 1),
             last = std::max(static_cast<std::size_t>(band.until * kDraws), first + 1);
  return from_seconds(std::reduce(draws.begin() + first, draws.begin() + last) /
                      static_cast<double>(last - first));
}

// Fixes each long random time that only this endpoint has at its mean in that band. Nullopt if it has none.
// `only`: the number of the one time that this is done to, from 0.
std::optional<Experiment> with_times_of(Band band, const Experiment& settled,
                                        const RareEndpoint& endpoint,
                                        std::optional<int> only = std::nullopt) {
  int number = 0;
  constexpr core::Duration kLong = 500ms;
  const HandlerNames own = handlers_only_behind(settled.system(), requests_to(endpoint.name));
  std::optional<Experiment> experiment;
  for (world::Group group : settled.system().groups) {
    std::set<std::string> changed;
    change_actions(group, [&](handlers::Action& action, const std::string& handler, std::size_t) {
      if (!own.contains({group.name, handler}) || !action.is_work() ||
          action.work_time().is_fixed() || mean_within(action.work_time(), {.from = 0.999}) < kLong)
        return;
      if (only && number++ != only) return;
      action.arguments = {core::text(mean_within(action.work_time(), band))};
      changed.insert(std::string(handlers::kSettingPrefix) + handler);
    });
    for (const std::string& setting : changed) {
      if (!experiment) experiment.emplace(settled);
      experiment->set(group.name, setting, setting_of(group, setting));
    }
  }
  return experiment;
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

bool is_retried_on_its_way(const world::System& system, const RareEndpoint& endpoint) {
  const HandlerNames own = handlers_only_behind(system, requests_to(endpoint.name));
  const auto is_on_way = [&](const world::Group* group) {
    return group == nullptr ||
           std::ranges::count(own, group->name, &HandlerNames::value_type::first) > 0;
  };
  return std::ranges::any_of(own_settings(system), [&](const OwnSetting& setting) {
    return setting.turns_on_retries() && is_on_way(setting.group) && is_on_way(setting.callee);
  });
}

double allowed_failures(const Requirements& required) {
  return std::min(kMaxFailedShare, 1 - required.availability.value_or(0));
}

// It lasts as long as the request has taken alone, or longer if the load slows its messages down. But it
// ends early if that is too costly.
std::optional<LoadResult> send_under_load(Experiment experiment, const Design& design,
                                          const RareEndpoint& endpoint, core::Duration length) {
  const std::set<std::string> subscribers =
      subscribers_behind(experiment.system(), requests_to(endpoint.name));
  const core::Duration usual_age = oldest_message_age(experiment, subscribers);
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

// A job that lasts for an hour fails a twenty-fourth of the requests that cannot wait for it. The other
// trials have too few of these to meet one.
Doubt gap_during_job(const Design& design, const LoadResult& steady, const RareEndpoint& endpoint,
                     const Period& timer) {
  const Requirements& required = design.requirements;
  Experiment experiment = *steady.settled;
  experiment.give("load off");
  const core::Time began = experiment.now();
  const std::uint64_t last_event = experiment.world().event_count() + events_for_messages(design);
  const auto is_over = [&] {
    return experiment.has_run_job(timer, began) || experiment.world().event_count() > last_event;
  };
  experiment.start_job(timer);
  // Each probe stands for the time until the next, which comes twice as long after the start.
  const double allowed = tolerated_share(design);
  double harmed = 0;
  for (double share = allowed / 2; share < 1; share *= 2) {
    const core::Time due = began + from_seconds(share * seconds(timer.length));
    while (experiment.now() < due && !is_over())
      experiment.run_for(std::min<core::Duration>(due - experiment.now(), 5s));
    if (experiment.has_run_job(timer, began)) break;
    const std::optional<LoadResult> probe = send_now(experiment, design, endpoint);
    if (!probe || (probe->outcome.all.failed == 0 && !is_late(*probe, required))) continue;
    // If the job is too costly to follow, it is taken to go on like this.
    harmed += share;
    const bool fails = probe->outcome.all.failed > 0;
    if (harmed > (fails ? allowed_failures(required) : 1 - required.latency->share))
      return {"But the " + class_name(endpoint.name) + (fails ? " fail" : " are too slow") +
                  " while " + wording::group(timer.group + "." + timer.setting) +
                  " runs, and that takes too long. Give that job workers of its own.",
              probe->point.run};
  }
  return {};
}

// By class of requests: the share of them that rare requests harm in the long run.
class HarmShares {
 public:
  // Fewer than `least` in one stretch may be chance, even if the steady state has had none.
  HarmShares(HarmCounts usual, double least) : usual_(std::move(usual)), least_(least) {}

  // That share of all time is like this stretch.
  void add(const HarmCounts& stretch, double time_share) {
    for (const auto& [name, count] : stretch) {
      const double expected = usual_[name].share() * count.all;
      if (count.harmed > expected + 4 * std::sqrt(expected) + least_)
        added_[name] += time_share * (count.share() - usual_[name].share());
    }
  }

  // If the steady state alone nearly exceeds it, that is not the doing of a rare request.
  bool exceed(double allowed) const {
    return std::ranges::any_of(added_, [&](const auto& entry) {
      return entry.second > std::max(allowed - usual_.at(entry.first).share(), allowed / 10);
    });
  }

 private:
  HarmCounts usual_;  // It has every class of `added_`.
  double least_;
  std::map<std::string, double> added_;
};

// Adds up what the rare requests of a design do, and doubts the steady state once that is too much.
class RareHarm {
 public:
  RareHarm(const Design& design, const LoadResult& steady)
      : design_(design),
        steady_(steady),
        failed_(count_failures(steady.outcome), /*least=*/10),
        late_(count_late(steady.system, steady.outcome, design.requirements), /*least=*/2) {}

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
    return add_harm(experiment, endpoint, rate, *lone);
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

  Doubt add_harm(const Experiment& experiment, const RareEndpoint& endpoint, double rate,
                 const LoneRequest& lone) {
    const Requirements& required = design_.requirements;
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
    failed_.add(count_failures(during->outcome), time_share);
    late_.add(count_late(steady_.system, during->outcome, required), time_share);
    if (failed_.exceed(allowed_failures(required)) ||
        (required.latency && late_.exceed(1 - required.latency->share)))
      return {
          "But each " + request + " delays too many other requests. Give it workers of its own.",
          during->point.run};
    const std::string group = has_messages ? group_with_later_work(lone, followed) : "";
    if (group.empty()) return {};
    return {"But the messages of one " + request + " keep " + wording::group(group) +
                " busy later than the full load was run. Raise the assumption `soak_events`.",
            lone.load.point.run};
  }

  const Design& design_;
  const LoadResult& steady_;
  HarmShares failed_, late_;
  std::map<std::string, double> utilization_;  // That they add to each group.
};

}  // namespace

Doubt gap_in_rare_requests(const Design& design, const LoadResult& load, core::Duration length) {
  constexpr double kOften = 20;
  constexpr std::array<Band, 4> kBands{{{0, 0.5}, {0.5, 0.9}, {0.9, 0.99}, {0.99, 1}}};
  RareHarm harm(design, load);
  for (const RareEndpoint& endpoint : endpoints_below(*load.settled, kOften / seconds(length))) {
    for (const Period& timer : timers_of(load.system))
      if (Doubt doubt = gap_during_job(design, load, endpoint, timer); !doubt.empty()) return doubt;
    for (const Band band : kBands) {
      const std::optional<Experiment> fixed = with_times_of(band, *load.settled, endpoint);
      const Doubt doubt = fixed ? harm.add(*fixed, endpoint, band.share() * endpoint.rate)
                                : harm.add(*load.settled, endpoint, endpoint.rate);
      if (!doubt.empty()) return doubt;
      if (!fixed) break;
    }
  }
  return {};
}

Doubt gap_in_slow_requests(const Design& design, const LoadResult& load, core::Duration length,
                           double allowed) {
  for (const RareEndpoint& endpoint :
       endpoints_below(*load.settled, 10 / allowed / seconds(length))) {
    // Another attempt would have other times.
    if (is_retried_on_its_way(design.system, endpoint)) continue;
    for (int time = 0;; ++time) {
      std::optional<Experiment> slow =
          with_times_of({1 - allowed, 1 - allowed}, *load.settled, endpoint, time);
      if (!slow) break;
      slow->give("load off");
      const std::optional<LoadResult> probe = send_now(*slow, design, endpoint);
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
