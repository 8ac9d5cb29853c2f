#include "labs/analysis/sweep/summary.h"

#include <algorithm>
#include <cmath>

#include "labs/engine/catalog/metric_traits.h"
#include "labs/engine/timeline/percentile.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace sweep {
namespace {

// The most figures shown by default, so that the table fits a screen. Others can be requested by
// name.
constexpr std::size_t kMaxByDefault = 4;

void add_unique(std::vector<std::string>& names, const std::string& name) {
  if (!std::ranges::contains(names, name)) names.push_back(name);
}

}  // namespace

ConfidenceInterval wilson_interval(std::uint64_t hits, std::uint64_t trials) {
  if (trials == 0) return {};
  constexpr double z = 1.959963984540054;  // 97.5 % of a normal distribution lie below it.
  const double n = static_cast<double>(trials), p = static_cast<double>(hits) / n;
  const double middle = (p + z * z / (2 * n)) / (1 + z * z / n);
  const double half = z / (1 + z * z / n) * std::sqrt(p * (1 - p) / n + z * z / (4 * n * n));
  return {hits == 0 ? 0 : middle - half, hits == trials ? 1 : middle + half};
}

void add_zero_counts(std::string_view figure, std::size_t runs, std::vector<double>& values) {
  if (catalog::is_counter(figure)) values.resize(runs, 0);
}

std::vector<CellSummary> summarize(const Grid& grid,
                                   const std::map<std::uint64_t, std::string>& lines,
                                   const std::vector<std::string>& figures) {
  std::vector<CellSummary> summaries;
  auto line = lines.begin();
  for (std::uint64_t cell = 0; cell < grid.cell_count(); ++cell) {
    CellSummary cell_summary{cell, grid.settings_of(cell), 0, 0, 0, {}};
    std::vector<std::vector<double>> values(figures.size());
    for (; line != lines.end() && grid.cell_of(line->first) == cell; ++line) {
      const RunOutcome outcome = parse_result_line(grid, line->second);
      ++cell_summary.runs;
      cell_summary.passed += outcome.passed() ? 1 : 0;
      cell_summary.violated += outcome.violated ? 1 : 0;
      for (std::size_t i = 0; i < figures.size(); ++i)
        for (const auto& figure : outcome.figures)
          if (figure.name == figures[i]) values[i].push_back(figure.value);
    }
    for (std::size_t i = 0; i < figures.size(); ++i)
      add_zero_counts(figures[i], cell_summary.runs, values[i]);
    for (auto& of_figure : values) {
      if (of_figure.empty()) cell_summary.figures.emplace_back();
      else
        cell_summary.figures.push_back(
            Spread{of_figure.size(), timeline::percentile(of_figure, 0.5),
                   timeline::percentile(of_figure, 0.1), timeline::percentile(of_figure, 0.9)});
    }
    summaries.push_back(std::move(cell_summary));
  }
  return summaries;
}

std::vector<std::string> select_figures(const std::string& list, const guide::Lab& lab) {
  std::vector<std::string> selected;
  if (list.empty()) {
    selected = guide::figures_in_conditions(lab);
    if (selected.empty()) selected = {"length", "operations ok"};
    if (selected.size() > kMaxByDefault) selected.resize(kMaxByDefault);
    return selected;
  }
  const std::vector<std::string> valid_names = guide::figure_names(lab);
  for (const std::string& word : strings::split<std::string>(list, ',')) {
    bool found = false;
    for (const auto& name : valid_names)
      if (name == word || guide::metric_of(name) == word) {
        add_unique(selected, name);
        found = true;
      }
    if (found) continue;
    std::vector<std::string> near_ones = valid_names;
    for (const auto& name : valid_names) near_ones.push_back(guide::metric_of(name));
    const std::string near = core::closest_match(word, near_ones);
    throw BadSweep("no run of `" + lab.name + "` has a metric `" + word + "`" +
                   (near.empty() ? "" : ", did you mean `" + near + "`?"));
  }
  return selected;
}

}  // namespace sweep
