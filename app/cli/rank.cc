// `faultline rank RUN`: ranks a run among other seeds with the same lab, settings and commands.
#include "labs/analysis/compare/rank.h"

#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/rerun_helpers.h"
#include "app/cli/text/progress.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/analysis/compare/table.h"
#include "labs/analysis/sweep/grid.h"
#include "labs/analysis/sweep/summary.h"
#include "labs/text/format.h"

namespace cli {
namespace {

constexpr std::size_t kBins = 20, kMaxBar = 50;

void print_ranks(const std::vector<compare::FigureRank>& ranks) {
  std::vector<std::vector<std::string>> rows{
      {"metric", "this run", "percentile", "p10", "median", "p90"}};
  for (const auto& rank : ranks)
    rows.push_back({escape_line(rank.name), strings::format_number(rank.value),
                    strings::format_fixed(100 * rank.fraction_below(), 1),
                    strings::format_number(rank.percentile(0.1)),
                    strings::format_number(rank.percentile(0.5)),
                    strings::format_number(rank.percentile(0.9))});
  std::cout << format_table(rows);
}

void print_histogram(const compare::FigureRank& rank) {
  const auto histogram = compare::histogram_of(rank, kBins);
  const std::size_t most = *std::max_element(histogram.counts.begin(), histogram.counts.end());
  const double width =
      (histogram.high - histogram.low) / static_cast<double>(histogram.counts.size());
  std::cout << "\n" << escape_line(rank.name) << "\n";
  std::vector<std::vector<std::string>> rows;
  for (std::size_t i = 0; i < histogram.counts.size(); ++i) {
    const std::size_t bar = most == 0 ? 0 : (histogram.counts[i] * kMaxBar + most - 1) / most;
    rows.push_back(
        {strings::format_number(histogram.low + width * static_cast<double>(i)),
         strings::format_integer(histogram.counts[i]),
         "|" + std::string(bar, '#') +
             (i == histogram.marker ? " <- this run, " + strings::format_number(rank.value) : "")});
  }
  std::cout << format_headerless_table(rows);
}

// The figures selected by --metric. Without it, the table lists all of them and there is no
// histogram.
std::vector<compare::FigureRank> selected_metric_ranks(const compare::RankResult& result,
                                                       const std::string& metrics,
                                                       const guide::Lab& lab) {
  if (metrics.empty()) return result.figures;
  std::vector<compare::FigureRank> some;
  for (const auto& name : sweep::select_figures(metrics, lab))
    for (const auto& rank : result.figures)
      if (rank.name == name) some.push_back(rank);
  return some;
}

int run_rank(const RankArguments& a) {
  std::uint64_t first = 0, last = 0;
  if (!sweep::parse_seed_range(a.seeds, first, last) || last - first >= sweep::kMaxRuns)
    return report_error(kUsage, "--seeds takes A..B, at most " +
                                    strings::format_integer(sweep::kMaxRuns) + " seeds, not `" +
                                    a.seeds + "`");
  const replay::Recipe recipe = load_recipe(a.path);
  // Validate the arguments before running anything.
  if (!a.metric.empty()) sweep::select_figures(a.metric, recipe.lab);
  const auto line = make_interruptible_progress_printer();
  const compare::RankResult result =
      compare::rank_run(recipe, first, last, thread_count(a.jobs), line);
  line(1);
  if (result.seeds < 2)
    return report_error(kUsage, "--seeds takes at least two seeds other than the run's own");
  std::cout << format_run_header(recipe.header) << "among " << strings::format_integer(result.seeds)
            << " other seeds with the same " << strings::format_integer(recipe.commands.size())
            << " commands\n\n";
  const auto some = selected_metric_ranks(result, a.metric, recipe.lab);
  print_ranks(some);
  if (!a.metric.empty())
    for (const auto& rank : some) print_histogram(rank);
  if (result.with_refusals > 0)
    std::cout << "\nin " << strings::format_integer(result.with_refusals)
              << " of them a command was refused because its target did not exist at that time\n";
  return kValid;
}

}  // namespace

int rank_run(const RankArguments& a) {
  return catch_rerun_errors(a.path, [&] {
    try {
      return run_rank(a);
    } catch (const sweep::BadSweep& bad) {  // There is no such metric.
      return report_error(kUsage, bad.what());
    }
  });
}

}  // namespace cli
