// Finds when a run's bad outcome was decided. From several points in the run, it continues with
// many seeds (the same history and commands, different randomness from there on). The share that
// still ends badly shows how much was already settled.
#pragma once
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "labs/analysis/compare/figures.h"
#include "labs/analysis/sweep/summary.h"
#include "labs/engine/replay/recipe.h"

namespace compare {

// A question that cannot be asked of this run.
struct BadBisectQuery : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct BisectOptions {
  // The bad outcome, as a lab condition (labs/guide/condition.h) evaluated at the run's end.
  std::string condition = "violation";
  std::size_t points = 20;  // Evenly spaced points from start to end,
  std::size_t seeds = 100;  // and the number of continuations from each.
  unsigned jobs = 1;
};

struct BisectPoint {
  core::Time at{};
  std::uint64_t seeds = 0, bad = 0;
  double failure_rate() const {
    return seeds == 0 ? 0 : static_cast<double>(bad) / static_cast<double>(seeds);
  }
  sweep::ConfidenceInterval confidence_interval() const {
    return sweep::wilson_interval(bad, seeds);
  }
};
struct BisectResult {
  std::string condition;
  core::Time ended{};  // When the promise broke; for other conditions, the run's end.
  std::vector<BisectPoint> fates;
  // The first point from which at least kDecided of the runs ended this way. Nullopt: none before
  // the end.
  std::optional<core::Time> since;
};
inline constexpr double kDecided = 0.95;

// "Decided at 3.2 s: from then on, at least 95 % of runs end this way."
std::string format_bisect_result(const BisectResult& decided);

// Throws BadBisectQuery if the condition is invalid or the run did not end that way. The result
// does not depend on the number of jobs. `told` may throw.
BisectResult bisect_run(const replay::Recipe& recipe, const BisectOptions& ask,
                        const Progress& progress);

}  // namespace compare
