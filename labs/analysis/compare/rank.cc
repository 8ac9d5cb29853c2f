#include "labs/analysis/compare/rank.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "labs/analysis/compare/parallel_for.h"
#include "labs/analysis/sweep/summary.h"
#include "labs/engine/timeline/percentile.h"
#include "labs/guide/figures.h"

namespace compare {
namespace {

constexpr unsigned kEventsBetweenAsking = 1024;

struct RunResult {
  std::vector<guide::Figure> figures;
  bool refusals = false;
};

RunResult run_to_end(const replay::Recipe& recipe, const std::function<bool()>& stopped) {
  replay::RecipeRunner making(recipe);
  guide::LabState facts(making.world().nodes());
  making.world().add_listener(&facts);
  try {
    making.advance_to(
        recipe.end, [&, n = 0u]() mutable { return ++n % kEventsBetweenAsking == 0 && stopped(); });
  } catch (const world::BadCommand&) {
    // Simulated time is stuck: use the figures as they are.
  }
  facts.advance_time(making.world().now());
  RunResult run_result;
  for (const auto& some : {guide::figures_of(facts), guide::final_gauge_figures(facts)})
    for (const auto& figure : some)
      if (std::isfinite(figure.value)) run_result.figures.push_back(figure);
  run_result.refusals = !making.first_ungiven_command().empty();
  return run_result;
}

}  // namespace

double FigureRank::fraction_below() const {
  const auto [below, above] = std::equal_range(others.begin(), others.end(), value);
  const auto count = [&](auto at) { return static_cast<double>(at - others.begin()); };
  return (count(below) + count(above)) / 2 / static_cast<double>(others.size());
}

double FigureRank::percentile(double part) const {
  std::vector<double> samples = others;
  return timeline::percentile(samples, part);
}

RankResult rank_run(const replay::Recipe& recipe, std::uint64_t first_seed, std::uint64_t last_seed,
                    unsigned jobs, const Progress& progress) {
  std::vector<std::uint64_t> seeds;
  for (std::uint64_t seed = first_seed; seed <= last_seed; ++seed)
    if (seed != recipe.header.seed) seeds.push_back(seed);
  std::vector<RunResult> results(seeds.size() + 1);  // The run itself is the last one.
  parallel_for(
      results.size(), jobs,
      [&](std::size_t which, const std::function<bool()>& stopped) {
        replay::Recipe variant = recipe;
        if (which < seeds.size()) variant.header.seed = seeds[which];
        results[which] = run_to_end(variant, stopped);
      },
      progress);
  RankResult result;
  result.seeds = seeds.size();
  std::map<std::string, std::vector<double>> values;
  for (std::size_t i = 0; i < seeds.size(); ++i) {
    for (const auto& figure : results[i].figures) values[figure.name].push_back(figure.value);
    result.with_refusals += results[i].refusals ? 1 : 0;
  }
  for (const auto& figure : results.back().figures) {
    auto& others = values[figure.name];
    if (others.size() < 2) continue;
    std::sort(others.begin(), others.end());
    result.figures.push_back({figure.name, figure.value, std::move(others)});
  }
  return result;
}

Histogram histogram_of(const FigureRank& rank, std::size_t bins) {
  Histogram histogram;
  histogram.low = std::min(rank.value, rank.others.front());
  histogram.high = std::max(rank.value, rank.others.back());
  const double width = histogram.high - histogram.low;
  if (width == 0) bins = 1;
  histogram.counts.resize(bins);
  const auto bin_of = [&](double value) {
    return width == 0
               ? 0
               : std::min(bins - 1, static_cast<std::size_t>((value - histogram.low) / width *
                                                             static_cast<double>(bins)));
  };
  for (const double value : rank.others) ++histogram.counts[bin_of(value)];
  histogram.marker = bin_of(rank.value);
  return histogram;
}

}  // namespace compare
