// What other seeds say about an overview: whether its differences hold, or whether its one run is typical.
#include <algorithm>
#include <cmath>

#include "labs/output/overview/parts.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace overview {
namespace {

using compare::text_with_unit;

std::string count_of(std::size_t some, std::size_t all) {
  return std::to_string(some) + " of " + std::to_string(all);
}

// Then it matters whether it happens at all.
bool is_mishap(const FigureRow& row) { return row.figure.noise == compare::kAnyCount; }

// A mishap that no run has had gets a row if other seeds have it.
void list_mishaps_of_other_seeds(Overview& overview, const compare::Luck& luck) {
  auto place = overview.user_figures.begin();
  for (const FigureRow& row : overview.absent_mishaps)
    if (const auto seeds = luck.figures.find(row.figure.name);
        seeds != luck.figures.end() && seeds->second.range(0).highest > 0)
      place = std::next(overview.user_figures.insert(place, row));
}

// Returns the sentence about it.
std::string judge_difference(FigureRow& row, const compare::FigureOverSeeds& seeds) {
  const auto [run, other] = rivals_in(row);
  const auto duel = seeds.duel(run, other);
  if (duel.seeds < 2) return "Other seeds gave no such figure to compare.";
  const bool is_higher = row.values[run] > row.values[other];
  const bool is_real = duel.is_significant && (duel.mean > duel.other_mean) == is_higher;
  const std::string wins = count_of(is_higher ? duel.higher : duel.lower, duel.seeds);
  row.luck = (is_real ? "holds: " : "may be luck: ") + wins;
  const std::string how = row.best ? "better" : is_higher ? "higher" : "lower";
  std::string sentence = (is_real ? "That is not luck: " : "That may be luck: ") + run_letter(run) +
                         " was " + how + " with " + wins + " other random seeds";
  return sentence + ", on average " + text_with_unit(duel.mean, row.figure.unit) + " against " +
         text_with_unit(duel.other_mean, row.figure.unit) + ".";
}

// Returns a sentence if the value is well outside those of the other seeds.
std::string judge_value(FigureRow& row, const compare::FigureOverSeeds& seeds) {
  const double value = row.values.front();
  const auto range = seeds.range(0);
  if (range.seeds == 0 || std::isnan(value)) return "";
  const std::string lowest = text_with_unit(range.lowest, row.figure.unit),
                    highest = text_with_unit(range.highest, row.figure.unit);
  row.luck = lowest == highest ? lowest : lowest + " to " + highest;
  if (is_mishap(row) && range.lowest == 0 && range.highest > 0)
    return "Other seeds disagree: \u201c" + row.figure.name + "\u201d ranges from " + row.luck +
           ".";
  // The noise of a spike grows with its value, and the smaller of two sets the scale.
  const double nearest = std::clamp(value, range.lowest, range.highest);
  const bool is_latency = row.figure.topic == compare::UserFigure::Topic::latency;
  if (!compare::differ_noticeably(
          value, nearest,
          is_latency ? std::min(row.figure.noise, std::max(1.0, nearest)) : row.figure.noise))
    return "";
  return "This run is unusual: " + strings::replace_all(row.figure.clause, "@", row.text(0)) +
         ", against " + row.luck + " with " + strings::format_integer(range.seeds, "other seed") +
         ".";
}

}  // namespace

compare::Luck try_other_seeds(const Runs& runs, const Overview& overview, unsigned jobs,
                              const compare::Progress& progress) {
  const std::optional<guide::Lab> lab = lab_of(runs.front()->recording->header());
  const auto measure = [&](const std::shared_ptr<const compare::Run>& run) {
    std::map<std::string, double> values;
    for (const compare::UserFigure& figure : user_figures_of(*run, lab, overview.time))
      values[figure.name] = figure.value;
    if (lab && !overview.inner_figures.empty())
      for (const FigureRow& row : metric_figures({run}, *lab, overview))
        values[row.figure.name] = row.values.front();
    return values;
  };
  return compare::try_other_seeds(runs, overview.time.to, measure, jobs, progress);
}

void add_luck(Overview& overview, const compare::Luck& luck) {
  const bool is_comparison = overview.runs.size() > 1;
  if (!is_comparison) list_mishaps_of_other_seeds(overview, luck);
  std::string verdict;
  for (auto* const rows : {&overview.user_figures, &overview.inner_figures})
    for (FigureRow& row : *rows) {
      const auto seeds = luck.figures.find(row.figure.name);
      if (seeds == luck.figures.end() || (is_comparison && !row.differs)) continue;
      const std::string sentence =
          is_comparison ? judge_difference(row, seeds->second) : judge_value(row, seeds->second);
      if (verdict.empty()) verdict = sentence;
    }
  if (verdict.empty())
    verdict = is_comparison
                  ? "There is no difference that other seeds could confirm."
                  : "This run is typical: its figures are in or near the range of ten other seeds.";
  // In a comparison it belongs to the first sentence, and not to what qualifies that.
  const bool follows_first = is_comparison && decisive_row(overview) != nullptr;
  overview.lead.insert(follows_first ? overview.lead.begin() + 1 : overview.lead.end(), verdict);
  if (luck.with_refusals > 0)
    overview.caveats.push_back(
        "In " + count_of(luck.with_refusals, overview.runs.size() * compare::kLuckSeeds) +
        " repetitions, a command was refused.");
}

}  // namespace overview
