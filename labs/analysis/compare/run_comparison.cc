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
std::optional<core::Time> divergence_time(const RunComparison& comparison, std::size_t run) {
  std::optional<core::Time> first;
  for (std::size_t i = 0; i < comparison.parting.size(); ++i)
    if (comparison.parting[i].row != timeline::kNone && (run == comparison.baseline || run == i))
      first = std::min(first.value_or(core::Time::max()), comparison.parting[i].at);
  return first;
}

}  // namespace

RunComparison compare_runs(std::vector<std::shared_ptr<const Run>> runs, std::size_t baseline,
                           const std::string& alignment, const Progress& progress) {
  RunComparison comparison;
  comparison.runs = std::move(runs);
  comparison.baseline = baseline;
  comparison.alignment = alignment;
  const double share =
      1 / static_cast<double>(3 * std::max<std::size_t>(1, comparison.runs.size()));
  double begun = 0;
  const auto part_of = [&](double done) { progress(begun + share * done); };
  for (std::size_t i = 0; i < comparison.runs.size(); ++i, begun += share)
    comparison.parting.push_back(
        divergence_of(*comparison.runs[baseline], *comparison.runs[i], part_of));
  for (std::size_t i = 0; i < comparison.runs.size(); ++i, begun += share) {
    const Run& run = *comparison.runs[i];
    try {
      if (!run.line) comparison.aligned.emplace_back();
      else
        comparison.aligned.push_back(alignment == kAtParting
                                         ? divergence_time(comparison, i)
                                         : find_alignment_time(alignment, *run.line, part_of));
    } catch (const BadAlignment& bad) {
      comparison.trouble = bad.what();
      comparison.aligned.emplace_back();
    }
  }
  for (std::size_t i = 0; i < comparison.runs.size(); ++i, begun += share) {
    if (alignment == kAtStart || !comparison.aligned[i]) comparison.halves.emplace_back();
    else
      comparison.halves.emplace_back(
          split_figures_at(*comparison.runs[i]->recording, *comparison.aligned[i], part_of));
  }
  comparison.whole = true;
  return comparison;
}

}  // namespace compare
