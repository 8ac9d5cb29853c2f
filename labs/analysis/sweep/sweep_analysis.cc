#include "labs/analysis/sweep/sweep_analysis.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "labs/analysis/sweep/summary.h"
#include "labs/engine/timeline/percentile.h"

namespace sweep {
namespace {

// With more runs, the binomial distribution is effectively normal.
constexpr std::size_t kExactly = 1000;

}  // namespace

RankInterval median_rank_interval(std::size_t runs) {
  const double n = static_cast<double>(runs);
  std::size_t below = 0;  // This many values at each end fall outside.
  if (runs > kExactly) {
    below = static_cast<std::size_t>(
        std::max(0.0, std::floor((n - 1.959963984540054 * std::sqrt(n)) / 2)));
  } else {
    // The probability that at most this many values are below the median, given that each is with
    // probability 1/2.
    double probability = std::exp2(-n), sum = probability;
    while (sum <= 0.025) {
      ++below;
      probability *= (n - static_cast<double>(below) + 1) / static_cast<double>(below);
      sum += probability;
    }
  }
  return {below > 0 ? below - 1 : 0, runs - std::max<std::size_t>(below, 1)};
}

SweepAnalysis::SweepAnalysis(const SweepResults& stored)
    : grid_(stored.grid), runs_(stored.lines.size()), figures_{"passed", "violated"} {
  std::map<std::string, std::size_t> indexes;
  values_.assign(2, std::vector<std::vector<double>>(grid_.cell_count()));
  for (const auto& [run, line] : stored.lines) {
    const RunOutcome outcome = parse_result_line(grid_, line);
    const std::uint64_t cell = grid_.cell_of(run);
    values_[0][cell].push_back(outcome.passed() ? 100 : 0);
    values_[1][cell].push_back(outcome.violated ? 100 : 0);
    for (const auto& figure : outcome.figures) {
      const auto [it, is_new] = indexes.try_emplace(figure.name, figures_.size());
      if (is_new) {
        figures_.push_back(figure.name);
        values_.emplace_back(grid_.cell_count());
      }
      values_[it->second][cell].push_back(figure.value);
    }
  }
  for (std::size_t figure = 0; figure < figures_.size(); ++figure)
    for (std::uint64_t cell = 0; cell < grid_.cell_count(); ++cell)
      add_zero_counts(figures_[figure], values_[0][cell].size(), values_[figure][cell]);
  for (auto& of_figure : values_)
    for (auto& of_cell : of_figure) std::sort(of_cell.begin(), of_cell.end());
}

MedianEstimate SweepAnalysis::median_estimate(std::size_t figure, std::uint64_t cell) const {
  std::vector<double> samples = values(figure, cell);
  if (samples.empty()) return {};
  MedianEstimate middle;
  middle.runs = samples.size();
  if (is_percentage(figure)) {
    const auto hits = static_cast<std::uint64_t>(std::count(samples.begin(), samples.end(), 100.0));
    const ConfidenceInterval sure = wilson_interval(hits, samples.size());
    middle.value = 100 * static_cast<double>(hits) / static_cast<double>(samples.size());
    middle.low = middle.p10 = 100 * sure.low;
    middle.high = middle.p90 = 100 * sure.high;
    return middle;
  }
  const RankInterval sure = median_rank_interval(samples.size());
  middle.value = timeline::percentile(samples, 0.5);
  middle.p10 = timeline::percentile(samples, 0.1);
  middle.p90 = timeline::percentile(samples, 0.9);
  std::sort(samples.begin(), samples.end());
  middle.low = samples[sure.low];
  middle.high = samples[sure.high];
  return middle;
}

// The number of pairs of cells with disjoint intervals.
std::size_t SweepAnalysis::count_significant_pairs(std::size_t figure) const {
  std::vector<double> lows;
  for (std::uint64_t cell = 0; cell < grid_.cell_count(); ++cell)
    if (const MedianEstimate estimate = median_estimate(figure, cell); estimate.runs > 0)
      lows.push_back(estimate.low);
  std::sort(lows.begin(), lows.end());
  std::size_t pairs = 0;
  for (std::uint64_t cell = 0; cell < grid_.cell_count(); ++cell)
    if (const MedianEstimate estimate = median_estimate(figure, cell); estimate.runs > 0)
      pairs += static_cast<std::size_t>(lows.end() -
                                        std::upper_bound(lows.begin(), lows.end(), estimate.high));
  return pairs;
}

std::size_t SweepAnalysis::most_significant_figure(
    const std::function<bool(const std::string& figure)>& counts) const {
  for (std::uint64_t cell = 1; cell < grid_.cell_count(); ++cell)
    if (median_estimate(0, cell).value != median_estimate(0, 0).value) return 0;
  std::size_t best = 0;
  std::pair<bool, std::size_t> most{false, 0};
  for (std::size_t figure = 0; figure < figures_.size(); ++figure) {
    const std::size_t pairs = count_significant_pairs(figure);
    const std::pair telling{pairs > 0 && counts(figures_[figure]), pairs};
    if (telling > most) {
      best = figure;
      most = telling;
    }
  }
  return best;
}

std::uint64_t SweepAnalysis::cell_at(const std::vector<std::size_t>& places) const {
  std::uint64_t cell = 0;
  for (std::size_t axis = 0; axis < grid_.axes.size(); ++axis)
    cell = cell * grid_.axes[axis].values.size() + places[axis];
  return cell;
}

}  // namespace sweep
