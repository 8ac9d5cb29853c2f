#include "labs/analysis/compare/luck.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "labs/analysis/compare/parallel_for.h"
#include "labs/analysis/compare/student_t.h"
#include "labs/engine/replay/record_recipe.h"

namespace compare {
namespace {

struct Repetition {
  std::map<std::string, double> figures;
  bool has_refusals = false;
};

Repetition repeat_with_seed(replay::Recipe recipe, std::uint64_t seed, core::Time until,
                            const Measure& measure, const std::function<bool()>& stopped) {
  struct Stopped {};
  recipe.header.seed = seed;
  recipe.end = std::min(until, recipe.end);
  try {
    const replay::RecordedRun recorded = replay::record_recipe(recipe, "", [&](double) {
      if (stopped()) throw Stopped{};
    });
    const auto run = std::make_shared<Run>();
    run->recording = recorded.recording;
    run->line = std::make_unique<timeline::Timeline>(*run->recording);
    while (!run->line->catch_up(std::chrono::milliseconds(20)))
      if (stopped()) return {};
    return {measure(run), !recorded.refused.empty()};
  } catch (const Stopped&) {
    return {};
  }
}

}  // namespace

FigureOverSeeds::Duel FigureOverSeeds::duel(std::size_t run, std::size_t other) const {
  Duel duel;
  std::vector<double> differences;
  for (std::size_t seed = 0; seed < values[run].size(); ++seed) {
    const double own = values[run][seed], others = values[other][seed];
    if (std::isnan(own) || std::isnan(others)) continue;
    differences.push_back(own - others);
    duel.lower += own < others;
    duel.higher += own > others;
    duel.mean += own;
    duel.other_mean += others;
  }
  duel.seeds = differences.size();
  if (duel.seeds == 0) return duel;
  duel.mean /= static_cast<double>(duel.seeds);
  duel.other_mean /= static_cast<double>(duel.seeds);
  const MeanInterval interval = mean_confidence_interval(differences);
  duel.is_significant = interval.low > 0 || interval.high < 0;
  return duel;
}

FigureOverSeeds::Range FigureOverSeeds::range(std::size_t run) const {
  Range range;
  for (const double other : values[run]) {
    if (std::isnan(other)) continue;
    if (range.seeds++ == 0) range.lowest = range.highest = other;
    range.lowest = std::min(range.lowest, other);
    range.highest = std::max(range.highest, other);
  }
  return range;
}

Luck try_other_seeds(const std::vector<std::shared_ptr<const Run>>& runs, core::Time until,
                     const Measure& measure, unsigned jobs, const Progress& progress) {
  std::vector<replay::Recipe> recipes;
  for (const auto& run : runs) recipes.push_back(replay::recipe_of(*run->recording));
  std::uint64_t last_used = 0;
  for (const replay::Recipe& recipe : recipes) last_used = std::max(last_used, recipe.header.seed);
  std::vector<Repetition> results(runs.size() * kLuckSeeds);
  parallel_for(
      results.size(), jobs,
      [&](std::size_t which, const std::function<bool()>& stopped) {
        results[which] =
            repeat_with_seed(recipes[which / kLuckSeeds], last_used + 1 + which % kLuckSeeds, until,
                             measure, stopped);
      },
      progress);
  Luck luck;
  for (std::size_t which = 0; which < results.size(); ++which) {
    luck.with_refusals += results[which].has_refusals;
    for (const auto& [name, value] : results[which].figures) {
      auto& values = luck.figures[name].values;
      values.resize(runs.size(), std::vector(kLuckSeeds, std::numeric_limits<double>::quiet_NaN()));
      values[which / kLuckSeeds][which % kLuckSeeds] = value;
    }
  }
  return luck;
}

}  // namespace compare
