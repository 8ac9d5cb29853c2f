#include "labs/analysis/review/trials/load.h"

#include <cmath>

#include "labs/analysis/review/runs/groups.h"
#include "labs/analysis/review/runs/scaling.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

// Enough to have 20 requests beyond the percentile, or five if only some are timed.
double requests_needed(const Requirements& requirements) {
  using Of = Requirements::Latency::Of;
  const auto latency = requirements.latency.value_or(Requirements::Latency{});
  const double writes = requirements.write_share.value_or(0.1);
  const double timed = latency.of == Of::writes ? writes : latency.of == Of::reads ? 1 - writes : 1;
  return std::max(
      {2000.0, 20 / (1 - latency.share), std::min(200'000.0, 5 / (1 - latency.share) / timed)});
}

bool is_good(const LoadPoint& point, const Design& design) {
  const auto& latency = design.requirements.latency;
  return point.holds && (!latency || point.tail_ms <= core::to_ms(latency->limit));
}

core::Duration from_seconds(double length) {
  return std::chrono::ceil<std::chrono::milliseconds>(std::chrono::duration<double>(length));
}

// The full load on an empty cache could bring the store down for good.
void ramp_up(Experiment& experiment, core::Duration stage) {
  for (const double share : {0.25, 0.5}) {
    experiment.multiply_load(share);
    experiment.run_for(stage);
  }
  experiment.multiply_load(1);
  experiment.run_for(stage / 2);
}

void await_answers(Experiment& experiment, core::Duration step) {
  for (const core::Time until = experiment.now(); experiment.account().settled_until() < until;)
    experiment.run_for(step);
}

// Scaling makes requests slower. But to time them, a load that is known to hold need last only a few
// times as long as they take, and so can be simulated at a far higher rate. Such a burst meets colder
// caches, so it errs on the slow side too, and counts only if it is faster. Returns whether it is.
bool time_with_less_scaling(Runner& runner, const Design& design, LoadPoint& point) {
  const double needed = requests_needed(design.requirements), shortest = 2 * point.tail_ms / 1000;
  const double scale =
      scale_for(point.rate, std::max(needed, 3 * design.assumptions.simulated_rate) / shortest);
  if (scale >= point.run.scale) return false;
  const core::Duration length = from_seconds(std::max(shortest, needed * scale / point.rate));
  Experiment burst(runner, system_under_load(design, point.rate, scale), scale);
  // Client libraries find their leaders first.
  burst.multiply_load(std::min(1.0, 200 * scale / point.rate));
  burst.start_users();
  burst.run_for(2s);
  burst.multiply_load(1);
  burst.run_for(2 * length);
  const core::Time until = burst.now();
  burst.run_for(length / 2);
  burst.give("load off");
  await_answers(burst, length);
  const auto latency = design.requirements.latency.value_or(Requirements::Latency{});
  const outcome::Requests timed = burst.requests(until - length, until, latency.of);
  if (latency_ms(timed, latency.share) >= point.tail_ms) return false;
  point.median_ms = latency_ms(timed, 0.5);
  point.tail_ms = latency_ms(timed, latency.share);
  point.run = burst.evidence("A burst of " + wording::rate(point.rate), until);
  return true;
}

LoadResult measure_load(Runner& runner, const Design& design, double rate, double scale) {
  Experiment experiment(runner, system_under_load(design, rate, scale), scale);
  LoadResult result =
      measure_when_warm(experiment, design, rate, requests_needed(design.requirements));
  while (result.point.holds && time_with_less_scaling(runner, design, result.point)) {}
  return result;
}

// A queue that no worker shows, such as that of a client library, shows in the latency.
bool falls_behind(const Experiment& experiment, core::Time from, core::Duration length) {
  const double early = latency_ms(experiment.requests(from, from + length / 4), 0.5);
  const double late = latency_ms(experiment.requests(from + length * 3 / 4, from + length), 0.25);
  return late > early + 0.05 * core::to_ms(length);
}

std::string group_over_its_limit(const world::System& system, const Usage& usage) {
  for (const world::Group& group : system.groups) {
    const auto service = group.kind->load_model(group.settings, group.count).service;
    if (!service || service->rate_limit == 0) continue;
    for (const core::NodeId node : nodes_of(system, group.name))
      if (usage.nodes[node].answers > service->rate_limit * seconds(usage.length))
        return group.name;
  }
  return "";
}

double round_rate(double rate) {
  double unit = 1;
  while (rate >= 100 * unit) unit *= 10;
  return std::max(1.0, std::round(rate / unit) * unit);
}

// The rates to try next, from the last point that holds and the first that does not; either may be
// null. By the utilization law, the busiest node is full at rate / utilization.
std::vector<double> next_rates(const LoadPoint* good, const LoadPoint* bad) {
  if (good == nullptr) return {bad->rate / 8, bad->rate / 2};
  const double full = good->rate / std::max(good->utilization, 1 / 16.0);
  if (bad == nullptr)
    return {std::max(0.93 * full, 1.05 * good->rate), 1.07 * std::max(full, 1.1 * good->rate)};
  if (bad->rate <= (good->utilization > 0.85 ? 1.18 : 1.08) * good->rate) return {};
  if (1.07 * full < bad->rate) return {0.93 * full, 1.07 * full};
  const double gap = bad->rate - good->rate;
  return {good->rate + gap * 0.4, good->rate + gap * 0.8};
}

}  // namespace

Busiest busiest_of(const world::System& system, const Usage& usage) {
  Busiest busiest;
  for (const core::NodeId node : servers_of(system))
    if (usage.utilization(node) > busiest.utilization || busiest.group.empty())
      busiest = {.group = group_of(system, node).name, .utilization = usage.utilization(node)};
  const Nodes nodes = nodes_of(system, busiest.group);
  for (const core::NodeId node : nodes)
    busiest.group_utilization += usage.utilization(node) / static_cast<double>(nodes.size());
  return busiest;
}

LoadResult measure_window(Experiment& experiment, const Design& design, double rate,
                          double requests) {
  // With few requests for each node, one of many would look saturated by chance.
  for (const world::Group& group : design.system.groups)
    requests = std::max(requests, 150.0 * static_cast<double>(group.count));
  const core::Duration length =
      from_seconds(std::clamp(requests * experiment.scale() / rate, 1.0, 1200.0));
  const core::Time from = experiment.now(), until = from + length;
  const Usage before = experiment.usage();
  experiment.run_for(length);
  LoadResult result{.usage = experiment.usage().since(before), .system = experiment.system()};
  await_answers(experiment, 50ms);
  result.requests = experiment.requests(from, until);
  if (result.requests.ended() == 0)
    throw guide::BadLab(
        "The users send nothing that a review can time. Let them get, put or call an endpoint.");

  const Requirements::Latency latency =
      design.requirements.latency.value_or(Requirements::Latency{});
  const outcome::Requests timed = experiment.requests(from, until, latency.of);
  const Busiest busiest = busiest_of(result.system, result.usage);
  const double failed = result.requests.failed_share();
  result.over_limit = group_over_its_limit(result.system, result.usage);
  result.latency_samples = timed.ended();
  result.point = {.rate = rate,
                  .served = rate * (1 - failed),
                  .median_ms = latency_ms(timed, 0.5),
                  .tail_ms = latency_ms(timed, latency.share),
                  .holds = failed < kMaxFailedShare && result.over_limit.empty() &&
                           busiest.utilization < kSaturated &&
                           !falls_behind(experiment, from, length),
                  .busiest = busiest.group,
                  .utilization = busiest.utilization,
                  .run = experiment.evidence("A load of " + wording::rate(rate), until)};
  result.point.load_run = result.point.run;
  return result;
}

LoadResult measure_when_warm(Experiment& experiment, const Design& design, double rate,
                             double requests) {
  const bool has_cache = std::ranges::any_of(design.system.groups, is_cache);
  experiment.start_users();
  if (has_cache)
    ramp_up(experiment, from_seconds(experiment.scale() * std::min(3.0, 2 * requests / rate)));
  experiment.run_for(design.assumptions.warm_up + (spans_regions(experiment.system()) ? 2s : 0s));
  LoadResult result = measure_window(experiment, design, rate, requests);
  for (int windows = 1; windows < 8; ++windows) {
    const double failed = result.requests.failed_share(), busy = result.point.utilization;
    // Failures without overload may be those of a late first election.
    const bool may_improve =
        has_cache ? !is_good(result.point, design) || failed > 0 : failed > 0 && busy < kSaturated;
    if (!may_improve) break;
    result = measure_window(experiment, design, rate, requests);
    if (result.requests.failed_share() >= 0.9 * failed && result.point.utilization >= 0.9 * busy)
      break;
  }
  return result;
}

LoadResult measure_required_load(Runner& runner, const Design& design, double rate) {
  double scale = scale_for(rate, design.assumptions.simulated_rate);
  LoadResult result = measure_load(runner, design, rate, scale);
  for (int again = 0; again < 2 && scale > 1; ++again) {
    const bool is_overloaded =
        busiest_of(result.system, result.usage).group_utilization >= kSaturated;
    if (is_good(result.point, design) || is_overloaded || !result.point.run.is_estimate()) break;
    const double tail_ms = result.point.tail_ms;
    scale = std::max(1.0, scale / 4);
    result = measure_load(runner, design, rate, scale);
    if (result.point.tail_ms >= 0.8 * tail_ms) break;
  }
  return result;
}

std::vector<LoadPoint> measure_curve(Runner& runner, const Design& design,
                                     const std::vector<double>& rates) {
  return runner.map(rates, [&](double rate) {
    return measure_load(runner, design, rate, scale_for(rate, design.assumptions.simulated_rate))
        .point;
  });
}

void find_knee(Runner& runner, const Design& design, LoadTest& test) {
  std::vector<LoadPoint>& curve = test.curve;
  const double ceiling =
      std::max(4 * kMaxScale * design.assumptions.simulated_rate, 1.5 * design.requirements.peak);
  const auto add = [&](std::vector<double> rates, double nearest) {
    std::ranges::transform(rates, rates.begin(), round_rate);
    std::erase_if(rates, [&](double rate) {
      return rate > ceiling || std::ranges::any_of(curve, [&](const LoadPoint& known) {
               return std::abs(known.rate - rate) < nearest * rate;
             });
    });
    std::ranges::move(measure_curve(runner, design, rates), std::back_inserter(curve));
    std::ranges::stable_sort(curve, {}, &LoadPoint::rate);
    return !rates.empty();
  };
  for (int round = 0;; ++round) {
    const auto first_bad = std::ranges::find(curve, false, &LoadPoint::holds);
    const LoadPoint* const bad = first_bad == curve.end() ? nullptr : &*first_bad;
    const LoadPoint* const good = first_bad == curve.begin() ? nullptr : &first_bad[-1];
    test.knee = good != nullptr ? good->rate : 0;
    test.saturates = bad != nullptr && bad->utilization >= 0.85 ? bad->busiest : "";
    const bool is_broken = good == nullptr && test.saturates.empty() && round > 0;
    if (round == 7 || is_broken || !add(next_rates(good, bad), 0.02)) break;
  }
  if (test.knee > 0) add({0.2 * test.knee, 0.6 * test.knee, 0.85 * test.knee}, 0.12);
}

}  // namespace review
