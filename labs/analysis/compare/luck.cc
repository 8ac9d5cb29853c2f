#include "labs/analysis/compare/luck.h"

#include <cmath>
#include <limits>

#include "labs/analysis/compare/parallel_for.h"
#include "labs/analysis/compare/student_t.h"
#include "labs/analysis/compare/user_figures.h"
#include "labs/engine/replay/recipe.h"

namespace compare {
namespace {

std::vector<UserFigure> figures_with_seed(replay::Recipe recipe, std::uint64_t seed,
                                          core::Time until, const std::function<bool()>& stopped) {
  constexpr unsigned kEventsPerLook = 1024;
  recipe.header.seed = seed;
  replay::RecipeRunner runner(recipe);
  outcome::Account account(runner.world().nodes(), {.measures_nodes = false});
  runner.world().add_listener(&account);
  try {
    runner.advance_to(std::min(until, recipe.end),
                      [&, n = 0u]() mutable { return ++n % kEventsPerLook == 0 && stopped(); });
  } catch (const world::BadCommand&) {
    // Simulated time is stuck, so the run ends here.
  }
  account.advance_time(runner.world().now());
  return user_figures(account, core::kStart, until);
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

Luck try_other_seeds(const std::vector<std::shared_ptr<const Run>>& runs, core::Time until,
                     unsigned jobs, const Progress& progress) {
  std::vector<replay::Recipe> recipes;
  for (const auto& run : runs) recipes.push_back(replay::recipe_of(*run->recording));
  std::vector<std::vector<UserFigure>> results(runs.size() * kLuckSeeds);
  parallel_for(
      results.size(), jobs,
      [&](std::size_t which, const std::function<bool()>& stopped) {
        results[which] =
            figures_with_seed(recipes[which / kLuckSeeds],
                              recipes.front().header.seed + 1 + which % kLuckSeeds, until, stopped);
      },
      progress);
  Luck luck;
  for (std::size_t which = 0; which < results.size(); ++which)
    for (const UserFigure& figure : results[which]) {
      auto& values = luck[figure.name].values;
      values.resize(runs.size(), std::vector(kLuckSeeds, std::numeric_limits<double>::quiet_NaN()));
      values[which / kLuckSeeds][which % kLuckSeeds] = figure.value;
    }
  return luck;
}

}  // namespace compare
