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
  guide::RunStats facts(making.world().nodes());
  making.world().listen(&facts);
  try {
    making.advance_to(
        recipe.end, [&, n = 0u]() mutable { return ++n % kEventsBetweenAsking == 0 && stopped(); });
  } catch (const world::BadCommand&) {
    // Simulated time is stuck: use the figures as they are.
  }
  facts.at(making.world().now());
  RunResult run_result;
  for (const auto& some : {guide::figures_of(facts), guide::final_gauge_figures(facts)})
    for (const auto& figure : some)
      if (std::isfinite(figure.value)) run_result.figures.push_back(figure);
  run_result.refusals = !making.refused().empty();
  return run_result;
}

}  // namespace

double FigureRank::place() const {
  const auto [below, above] = std::equal_range(others.begin(), others.end(), value);
  const auto count = [&](auto at) { return static_cast<double>(at - others.begin()); };
  return (count(below) + count(above)) / 2 / static_cast<double>(others.size());
}

double FigureRank::percentile(double part) const {
  std::vector<double> samples = others;
  return timeline::percentile(samples, part);
}

RankResult rank_run(const replay::Recipe& recipe, std::uint64_t first_seed, std::uint64_t last_seed,
                    unsigned jobs, const Progress& told) {
  std::vector<std::uint64_t> seeds;
  for (std::uint64_t seed = first_seed; seed <= last_seed; ++seed)
    if (seed != recipe.header.seed) seeds.push_back(seed);
  std::vector<RunResult> all(seeds.size() + 1);  // The run itself is the last one.
  parallel_for(
      all.size(), jobs,
      [&](std::size_t which, const std::function<bool()>& stopped) {
        replay::Recipe one = recipe;
        if (which < seeds.size()) one.header.seed = seeds[which];
        all[which] = run_to_end(one, stopped);
      },
      told);
  RankResult result;
  result.seeds = seeds.size();
  std::map<std::string, std::vector<double>> values;
  for (std::size_t i = 0; i < seeds.size(); ++i) {
    for (const auto& figure : all[i].figures) values[figure.name].push_back(figure.value);
    result.with_refusals += all[i].refusals ? 1 : 0;
  }
  for (const auto& figure : all.back().figures) {
    auto& others = values[figure.name];
    if (others.size() < 2) continue;
    std::sort(others.begin(), others.end());
    result.figures.push_back({figure.name, figure.value, std::move(others)});
  }
  return result;
}

Histogram histogram_of(const FigureRank& standing, std::size_t bins) {
  Histogram histogram;
  histogram.low = std::min(standing.value, standing.others.front());
  histogram.high = std::max(standing.value, standing.others.back());
  const double width = histogram.high - histogram.low;
  if (width == 0) bins = 1;
  histogram.counts.resize(bins);
  const auto bin_of = [&](double value) {
    return width == 0
               ? 0
               : std::min(bins - 1, static_cast<std::size_t>((value - histogram.low) / width *
                                                             static_cast<double>(bins)));
  };
  for (const double value : standing.others) ++histogram.counts[bin_of(value)];
  histogram.marker = bin_of(standing.value);
  return histogram;
}

}  // namespace compare
