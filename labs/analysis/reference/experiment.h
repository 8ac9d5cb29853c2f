// Runs the experiments of a reference page, in the simulated world.
#pragma once
#include <functional>

#include "labs/analysis/reference/page.h"
#include "labs/analysis/review/evidence.h"

namespace reference {

struct Figure {
  double value = 0;  // May be kNever or kNotMeasured (measurement.h).
  std::string text;  // "12.5 ms"
  review::Evidence run;
};

struct Result {
  std::vector<Figure> figures;  // One for each variant.
  bool confirms_claim = false;
};

inline constexpr std::string_view kNotConfirmed = "These runs do not confirm this.";

// Throws guide::BadLab and world::BadCommand.
Result run_experiment(const Experiment& experiment, std::uint64_t seed = 1);
// All of them, on all cores. `progress` may throw to cancel.
std::vector<Result> run_experiments(const Page& page, const std::function<void(double)>& progress);

}  // namespace reference
