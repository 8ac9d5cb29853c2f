#include "labs/analysis/review/trials/knee.h"

#include <cmath>

#include "labs/analysis/review/trials/soak.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

constexpr double kGivesWay = 0.85;  // Utilization.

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
  if (bad->rate <= (good->utilization > kGivesWay ? 1.18 : 1.08) * good->rate) return {};
  if (1.07 * full < bad->rate) return {0.93 * full, 1.07 * full};
  const double gap = bad->rate - good->rate;
  return {good->rate + gap * 0.4, good->rate + gap * 0.8};
}

// Returns whether any of those rates was new, and not within that share of a known one.
bool add_points(Runner& runner, const Design& design, std::vector<double> rates, double nearest,
                std::vector<LoadPoint>& curve) {
  // A knee far beyond the requirement takes long to find, and decides nothing.
  const double ceiling =
      std::min(design.assumptions.simulated_rate, std::max(10'000.0, 4 * design.requirements.peak));
  for (double& rate : rates) rate = std::min(round_rate(rate), ceiling);
  rates.erase(std::unique(rates.begin(), rates.end()), rates.end());
  std::erase_if(rates, [&](double rate) {
    return std::ranges::any_of(curve, [&](const LoadPoint& known) {
      return std::abs(known.rate - rate) < nearest * rate;
    });
  });
  std::ranges::move(measure_curve(runner, design, rates), std::back_inserter(curve));
  std::ranges::stable_sort(curve, {}, &LoadPoint::rate);
  return !rates.empty();
}

void name_what_gives_way(const LoadPoint& bad, LoadTest& test) {
  test.contention = bad.contention;
  test.full_queue = bad.queue_utilization >= kGivesWay ? bad.queue : "";
  if (!bad.behind.empty() && bad.utilization < kSaturated) test.saturates = bad.behind;
  else test.saturates = bad.utilization >= kGivesWay ? bad.busiest : "";
}

void narrow_down(Runner& runner, const Design& design, LoadTest& test) {
  std::vector<LoadPoint>& curve = test.curve;
  for (int round = 0;; ++round) {
    const auto first_bad = std::ranges::find(curve, false, &LoadPoint::holds);
    const LoadPoint* const bad = first_bad == curve.end() ? nullptr : &*first_bad;
    const LoadPoint* const good = first_bad == curve.begin() ? nullptr : &first_bad[-1];
    test.knee = good != nullptr ? good->rate : 0;
    // Below its capacity, what a burst brings down need not be nearly full.
    if (bad != nullptr && !bad->is_fragile) name_what_gives_way(*bad, test);
    const bool is_broken =
        good == nullptr && test.saturates.empty() && test.full_queue.empty() && round > 1;
    if (round == 7 || is_broken || !add_points(runner, design, next_rates(good, bad), 0.02, curve))
      return;
  }
}

// A rate that has only just held in a short run may well fail in a review of its own. Returns whether the
// knee has stood up to that.
bool confirm(Runner& runner, const Design& design, LoadTest& test) {
  const auto knee = std::ranges::find(test.curve, test.knee, &LoadPoint::rate);
  if (knee == test.curve.end() || knee + 1 == test.curve.end() ||
      knee->rate == design.requirements.load || knee->rate == design.requirements.peak)
    return true;
  if (knee != test.curve.begin() && knee->is_rough && knee->utilization > 0.96 &&
      knee[-1].rate > 0.85 * knee->rate) {
    test.knee = knee[-1].rate;
    test.curve.erase(knee);
    return confirm(runner, design, test);
  }
  *knee = soak_briefly(runner, design, *knee);
  return knee->holds;
}

// For a system whose short runs hold at rates that its soaks do not.
void bisect_with_soaks(Runner& runner, const Design& design, LoadTest& test) {
  constexpr int kMostSoaks = 6;
  std::vector<LoadPoint>& curve = test.curve;
  double bad = std::ranges::find(curve, false, &LoadPoint::holds)->rate;
  std::erase_if(curve, [&](const LoadPoint& point) {
    return point.holds && point.rate != design.requirements.load &&
           point.rate != design.requirements.peak;
  });
  test.knee = 0;
  for (const LoadPoint& required : curve)
    if (required.holds && required.rate < bad) test.knee = required.rate;
  for (int soaks = 0; soaks < kMostSoaks && bad > 1.15 * test.knee; ++soaks) {
    const double rate = round_rate((test.knee + bad) / 2);
    if (rate <= test.knee || rate >= bad) break;
    LoadPoint& point = curve.emplace_back(measure_curve(runner, design, {rate}).front());
    if (point.holds) point = soak_briefly(runner, design, point);
    (point.holds ? test.knee : bad) = rate;
  }
  std::ranges::stable_sort(curve, {}, &LoadPoint::rate);
  if (const auto first = std::ranges::find(curve, false, &LoadPoint::holds); !first->is_fragile)
    name_what_gives_way(*first, test);
}

}  // namespace

Doubt gap_in_hidden_knee(Runner& runner, const Design& design, const LoadResult& load) {
  constexpr double kMore = 1.25;
  const double utilization = fullest_queue(load);
  if (utilization < 0.5 || utilization > kQueuesUp || load.tail.ms < 2 * load.tail.median_ms ||
      2 * load.tail.ms < core::to_ms(design.requirements.latency->limit) ||
      kMore * load.point.rate > design.assumptions.simulated_rate)
    return {};
  const LoadResult more = measure_briefly(runner, design, kMore * load.point.rate);
  if (more.point.holds || more.point.utilization < kNearlyFull) return {};
  return {
      "But " + wording::group(more.point.busiest) +
          " is nearer to its limit than it looks, since " + wording::rate(more.point.rate) +
          " is already too much. A longer run may have a far slower tail. Give it more headroom.",
      more.point.load_run};
}

void find_knee(Runner& runner, const Design& design, LoadTest& test) {
  constexpr int kMostSearches = 3;
  bool is_confirmed = false;
  for (int searches = 0; searches < kMostSearches && !is_confirmed; ++searches) {
    narrow_down(runner, design, test);
    is_confirmed = confirm(runner, design, test);
  }
  if (!is_confirmed) bisect_with_soaks(runner, design, test);
  if (test.knee > 0)
    add_points(runner, design, {0.2 * test.knee, 0.6 * test.knee, 0.85 * test.knee}, 0.12,
               test.curve);
  mark_lucky_points(design.requirements, test.curve);
}

void mark_lucky_points(const Requirements& required, std::vector<LoadPoint>& curve) {
  for (LoadPoint& point : curve)
    for (const LoadPoint& lighter : curve) {
      if (!point.holds || point.rate == required.load || point.rate == required.peak ||
          !lighter.holds || lighter.rate >= point.rate || lighter.busiest != point.busiest ||
          lighter.utilization < 1.15 * point.utilization + 0.05)
        continue;
      point.is_rough = true;
      point.tail_error =
          std::max(point.tail_error, std::min(1.0, lighter.utilization / point.utilization - 1));
    }
}

}  // namespace review
