#include "labs/analysis/compare/run_comparison.h"

#include <algorithm>

namespace compare {
namespace {

Divergence divergence_of(const Run& baseline, const Run& other, const Progress& progress) {
  Divergence parting;
  if (!baseline.recording || !other.recording) parting.why_not = "one of them cannot be opened";
  else if (&baseline != &other)
    parting = find_divergence(*baseline.recording, *other.recording, progress);
  return parting;
}

// For the baseline, the time at which the first other run diverges from it.
std::optional<core::Time> divergence_time(const RunComparison& all, std::size_t run) {
  std::optional<core::Time> first;
  for (std::size_t i = 0; i < all.parting.size(); ++i)
    if (all.parting[i].row != timeline::kNone && (run == all.baseline || run == i))
      first = std::min(first.value_or(core::Time::max()), all.parting[i].at);
  return first;
}

}  // namespace

RunComparison compare_runs(std::vector<std::shared_ptr<const Run>> runs, std::size_t baseline,
                           const std::string& alignment, const Progress& progress) {
  RunComparison all;
  all.runs = std::move(runs);
  all.baseline = baseline;
  all.alignment = alignment;
  const double share = 1 / static_cast<double>(3 * std::max<std::size_t>(1, all.runs.size()));
  double begun = 0;
  const auto part_of = [&](double done) { progress(begun + share * done); };
  for (std::size_t i = 0; i < all.runs.size(); ++i, begun += share)
    all.parting.push_back(divergence_of(*all.runs[baseline], *all.runs[i], part_of));
  for (std::size_t i = 0; i < all.runs.size(); ++i, begun += share) {
    const Run& run = *all.runs[i];
    try {
      if (!run.line) all.aligned.emplace_back();
      else
        all.aligned.push_back(alignment == kAtParting
                                  ? divergence_time(all, i)
                                  : find_alignment_time(alignment, *run.line, part_of));
    } catch (const BadAlignment& bad) {
      all.trouble = bad.what();
      all.aligned.emplace_back();
    }
  }
  for (std::size_t i = 0; i < all.runs.size(); ++i, begun += share) {
    if (alignment == kAtStart || !all.aligned[i]) all.halves.emplace_back();
    else
      all.halves.emplace_back(split_figures_at(*all.runs[i]->recording, *all.aligned[i], part_of));
  }
  all.whole = true;
  return all;
}

}  // namespace compare
