#include "labs/analysis/review/trials/rare_harm.h"

#include <cmath>

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/trials/rare_requests.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

// One request in a system without any other load, until its last message is processed.
struct LoneRequest {
  Experiment experiment;
  LoadResult load{};
  bool has_ended = false;
};

// Nullopt if the users cannot be told to send it.
std::optional<LoneRequest> send_alone(const Experiment& settled, const Design& design,
                                      const RareEndpoint& endpoint) {
  const std::set<std::string> subscribers = subscribers_behind(settled.system(), endpoint.name);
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

// It lasts as long as the request has taken alone, or longer if the load slows its messages down. But it
// ends early if that is too costly.
std::optional<LoadResult> send_under_load(const LoadResult& steady, const Design& design,
                                          const RareEndpoint& endpoint, core::Duration length) {
  Experiment experiment = *steady.settled;
  const std::set<std::string> subscribers = subscribers_behind(steady.system, endpoint.name);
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

// One request of each kind may be harmless, while all of them together are more than a node has to spare.
class AddedWork {
 public:
  explicit AddedWork(const LoadResult& steady) : steady_(steady) {}

  Doubt add(const RareEndpoint& endpoint, const LoadResult& alone) {
    const double time_share = endpoint.rate * seconds(alone.usage.length);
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

 private:
  const LoadResult& steady_;
  std::map<std::string, double> utilization_;  // By group.
};

}  // namespace

Doubt gap_in_rare_requests(const Design& design, const LoadResult& load, core::Duration length) {
  constexpr double kOften = 20;
  const Requirements& required = design.requirements;
  HarmShares failed(count_failures(load.outcome), /*least=*/10);
  HarmShares late(count_late(load.system, load.outcome, required), /*least=*/2);
  AddedWork work(load);
  for (const RareEndpoint& endpoint : endpoints_below(*load.settled, kOften / seconds(length))) {
    const std::string request = wording::group(endpoint.name) + " request";
    const std::optional<LoneRequest> lone = send_alone(*load.settled, design, endpoint);
    if (!lone) continue;
    // Otherwise the steady state has had its share of them.
    if (endpoint.rate * seconds(load.usage.length) < 0.1)
      if (Doubt overload = work.add(endpoint, lone->load); !overload.empty()) return overload;
    const core::Duration duration = lone->load.usage.length;
    if (!lone->has_ended)
      return {"But the messages of one " + request + " are still not done after " +
                  wording::time(duration) + ". " + kAdviceOnLongMessages,
              lone->load.point.run};

    const std::optional<LoadResult> during = send_under_load(load, design, endpoint, duration);
    if (!during) continue;
    const core::Duration followed = during->usage.length;
    const bool has_messages = !subscribers_behind(load.system, endpoint.name).empty();
    const double time_share =
        endpoint.rate * seconds(has_messages ? std::max(followed, duration) : followed);
    failed.add(count_failures(during->outcome), time_share);
    late.add(count_late(load.system, during->outcome, required), time_share);
    if (failed.exceed(std::min(kMaxFailedShare, 1 - required.availability.value_or(0))) ||
        (required.latency && late.exceed(1 - required.latency->share)))
      return {"But each " + request +
                  " holds up the others, and that is too often. Give it workers of its own.",
              during->point.run};
    if (const std::string group = has_messages ? group_with_later_work(*lone, followed) : "";
        !group.empty())
      return {"But the messages of one " + request + " keep " + wording::group(group) +
                  " busy later than the full load was run. Raise the assumption `soak_events`.",
              lone->load.point.run};
  }
  return {};
}

}  // namespace review
