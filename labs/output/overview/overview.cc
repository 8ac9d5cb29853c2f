#include "labs/output/overview/overview.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>

#include "labs/analysis/compare/table.h"
#include "labs/engine/catalog/labs.h"
#include "labs/output/overview/parts.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace overview {
namespace {

// A total would favor the shorter run, so all figures end where that does.
void set_time(const Runs& runs, core::Time from, core::Time until, Overview& overview) {
  constexpr std::int64_t kMostSteps = 240;
  core::Time shortest = until, longest = from;
  for (const auto& run : runs) {
    shortest = std::min(shortest, run->line->end() + core::Duration(1));
    longest = std::max(longest, std::min(until, run->line->end()));
  }
  overview.time = {from, std::max(shortest, from + core::Duration(1))};
  overview.step = outcome::kTick * (1 + overview.time.length() / outcome::kTick / kMostSteps);
  if (compare::differ_noticeably(core::to_ms(shortest - from), core::to_ms(longest - from), 100))
    overview.caveats.push_back(
        "The runs differ in length, so everything here covers only the first " +
        strings::format_seconds(overview.time.length(), 1) + ".");
}

RunCard make_card(const compare::Run& run, std::size_t index, const charts::TimeRange& time) {
  const record::RunHeader& header = run.recording->header();
  RunCard card{.name = run.name,
               .label = run.name,
               .condition = "In run " + run_letter(index),
               .origin = "Lab " + header.lab + ", seed " + std::to_string(header.seed) + ", " +
                         header.world + ", " + header.program,
               .summary = outcome::summarize(run.line->account(), time.from, time.to)};
  for (const std::string& setting : header.settings) card.origin += ", " + setting;
  card.lane = lane_of(*run.line, time);
  return card;
}

// It is graver than anything else that the summary says.
void tell_broken_promise(const compare::UserFigure& promise, outcome::Summary& summary) {
  constexpr std::size_t kLongestReason = 300;
  if (const auto all_clear = std::exchange(summary.all_clear, std::nullopt))
    summary.details.erase(summary.details.begin() + static_cast<std::ptrdiff_t>(*all_clear));
  summary.details.insert(summary.details.begin(),
                         std::exchange(summary.verdict, promise.name + " was broken."));
  if (!promise.why.empty())
    summary.details.insert(summary.details.begin(), strings::truncate(promise.why, kLongestReason));
}

// "7 % of requests failed instead of 64 %"
std::string instead_of(const FigureRow& row, std::size_t run, std::size_t other) {
  return strings::replace_all(row.figure.clause, "@", row.text(run)) + " instead of " +
         row.text(other);
}

const FigureRow* first_row_about(const Overview& overview, compare::UserFigure::Topic topic) {
  const auto row = std::ranges::find(overview.user_figures, topic,
                                     [](const FigureRow& each) { return each.figure.topic; });
  return row == overview.user_figures.end() ? nullptr : &*row;
}

// A run that fails far more often than another answers only the easy requests, so its latency is no merit.
void discount_latency_of_failing_runs(Overview& overview) {
  using Topic = compare::UserFigure::Topic;
  constexpr double kFarMorePercent = 25;
  const FigureRow* const failed = first_row_about(overview, Topic::failures);
  if (failed == nullptr || !failed->best) return;
  for (FigureRow& row : overview.user_figures)
    if (row.figure.topic == Topic::latency && row.best &&
        failed->values[*row.best] >= failed->values[*failed->best] + kFarMorePercent)
      row.best.reset();
}

// The gravest figures in which another run beats the winner, each of another topic.
std::vector<std::string> prices_of(const Overview& overview, std::size_t winner) {
  constexpr std::size_t kMostPrices = 3;
  std::vector<std::string> prices;
  std::set<compare::UserFigure::Topic> told;
  for (const FigureRow& row : overview.user_figures)
    if (row.best && prices.size() < kMostPrices &&
        compare::differ_noticeably(row.values[winner], row.values[*row.best], row.figure.noise) &&
        told.insert(row.figure.topic).second)
      prices.push_back(instead_of(row, winner, *row.best));
  return prices;
}

// A comma between two numbers would make them a list.
std::string under_condition(const RunCard& run, const std::string& clause) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  return run.condition +
         (is_digit(run.condition.back()) && is_digit(clause.front()) ? ": " : ", ") + clause;
}

// A small gain must not hide that all runs are in trouble.
void tell_shared_failures(Overview& overview) {
  const FigureRow* const failed = first_row_about(overview, compare::UserFigure::Topic::failures);
  if (failed == nullptr || failed->differs || !(std::ranges::min(failed->values) >= 1)) return;
  overview.lead.push_back("In each run, about " + failed->text(0) + " of requests failed.");
}

// The gravest figure that differs decides. Whatever speaks against the winner is said too.
void write_comparison(Overview& overview) {
  const FigureRow* const decisive = decisive_row(overview);
  if (std::ranges::none_of(overview.user_figures, &FigureRow::differs)) {
    overview.headline = overview.differences.empty()
                            ? "The runs have the same set-up, and users saw no difference"
                            : "Users saw no clear difference between the runs";
    if (decisive == nullptr) return tell_shared_failures(overview);
    const auto [run, other] = rivals_in(*decisive);
    overview.lead.push_back("The systems differ inside, though. " + overview.runs[run].condition +
                            ", " + instead_of(*decisive, run, other) + ".");
    return tell_shared_failures(overview);
  }
  const std::size_t winner = rivals_in(*decisive).first, loser = rivals_in(*decisive).second;
  overview.headline = under_condition(overview.runs[winner], instead_of(*decisive, winner, loser));
  overview.lead.push_back("Over all " + strings::format_seconds(overview.time.length(), 1) + ", " +
                          run_letter(winner) + " is " +
                          (overview.runs.size() == 2
                               ? "better for users than " + run_letter(loser)
                               : "the best for users, and " + run_letter(loser) + " the worst") +
                          ".");
  if (const std::vector<std::string> prices = prices_of(overview, winner); !prices.empty())
    overview.lead.push_back("It has a price: in " + run_letter(winner) + ", " +
                            strings::join(prices, "; ") + ".");
  tell_shared_failures(overview);
}

}  // namespace

std::optional<guide::Lab> lab_of(const record::RunHeader& header) try {
  guide::Lab lab = guide::read_lab(header.lab, header.lab_text, catalog::kind_resolver());
  guide::apply_settings(lab.system, header.settings);
  return lab;
} catch (const std::runtime_error&) {
  return std::nullopt;
}

std::pair<std::size_t, std::size_t> rivals_in(const FigureRow& row) {
  std::size_t first = row.best.value_or(row.values.size() - 1);
  while (first > 0 && std::isnan(row.values[first])) --first;
  const auto distance = [&](std::size_t run) {
    return std::abs(row.values[run] - row.values[first]);
  };
  std::size_t farthest = first;
  for (std::size_t run = 0; run < row.values.size(); ++run)
    if (distance(run) > distance(farthest)) farthest = run;
  return {first, farthest};
}

const FigureRow* decisive_row(const Overview& overview) {
  for (const auto* const rows : {&overview.user_figures, &overview.inner_figures})
    for (const FigureRow& row : *rows)
      if (row.differs) return &row;
  return nullptr;
}

RunLane lane_of(const timeline::Timeline& line, const charts::TimeRange& time) {
  charts::FaultTracker faults;
  faults.catch_up(line);
  charts::ActionLog log;
  log.catch_up(line);
  RunLane lane{faults.bands(line, {time, 0, 1000}, time.to), log.actions()};
  for (charts::FaultBand& fault : lane.faults) fault.to = std::min(fault.to, time.to);
  // What is done at the very end has no effect to be seen.
  std::erase_if(lane.actions, [&](const charts::Action& action) {
    return action.at < time.from || action.at + outcome::kTick >= time.to;
  });
  return lane;
}

std::string run_letter(std::size_t run) { return std::string(1, static_cast<char>('A' + run)); }

std::string Moment::runs_text() const {
  if (std::ranges::count(in, false) == 0) return in.size() == 2 ? "both" : "all";
  std::vector<std::string> letters;
  for (std::size_t run = 0; run < in.size(); ++run)
    if (in[run]) letters.push_back(run_letter(run));
  return strings::join(letters, ", ");
}

void judge(FigureRow& row, core::BetterDirection better) {
  std::optional<std::size_t> lowest, highest;
  for (std::size_t run = 0; run < row.values.size(); ++run) {
    if (std::isnan(row.values[run])) continue;
    if (!lowest || row.values[run] < row.values[*lowest]) lowest = run;
    if (!highest || row.values[run] > row.values[*highest]) highest = run;
  }
  row.differs =
      lowest &&
      compare::differ_noticeably(row.values[*lowest], row.values[*highest], row.figure.noise) &&
      row.text(*lowest) != row.text(*highest);
  if (row.differs && better != core::BetterDirection::neither)
    row.best = better == core::BetterDirection::lower ? lowest : highest;
}

std::vector<compare::UserFigure> user_figures_of(const compare::Run& run,
                                                 const std::optional<guide::Lab>& lab,
                                                 const charts::TimeRange& time) {
  std::vector<compare::UserFigure> figures;
  if (lab) figures = compare::promise_figures(*run.recording, *lab, time.to);
  std::ranges::move(compare::user_figures(run.line->account(), time.from, time.to),
                    std::back_inserter(figures));
  return figures;
}

// A count of mishaps that no run has had needs no row, and details that do not differ make room.
void add_user_figures(const Runs& runs, const Labs& labs, Overview& overview) {
  constexpr std::size_t kMostRows = 8;
  std::vector<FigureRow>& rows = overview.user_figures;
  for (std::size_t run = 0; run < runs.size(); ++run) {
    std::size_t next = 0;
    for (const compare::UserFigure& figure :
         user_figures_of(*runs[run], labs[run], overview.time)) {
      auto row = std::ranges::find(rows, figure.name,
                                   [](const FigureRow& each) { return each.figure.name; });
      if (row == rows.end())
        row = rows.insert(
            rows.begin() + static_cast<std::ptrdiff_t>(next),
            {figure, std::vector(runs.size(), std::numeric_limits<double>::quiet_NaN())});
      row->values[run] = figure.value;
      if (figure.unit == compare::kKept && figure.value == 0)
        tell_broken_promise(figure, overview.runs[run].summary);
      row->figure.noise = std::min(row->figure.noise, figure.noise);
      next = static_cast<std::size_t>(row - rows.begin()) + 1;
    }
  }
  const auto is_absent = [&](const FigureRow& row) {
    return row.figure.unit.empty() && std::ranges::count(row.values, 0) == std::ssize(runs);
  };
  std::ranges::copy_if(rows, std::back_inserter(overview.absent_mishaps), is_absent);
  std::erase_if(rows, is_absent);
  for (const FigureRow& row : rows)
    if (row.figure.unit == compare::kKept &&
        std::ranges::any_of(row.values, [](double value) { return std::isnan(value); }))
      overview.caveats.push_back(row.figure.name + " could not be checked" +
                                 (runs.size() > 1 ? " in every run." : "."));
  for (FigureRow& row : rows)
    judge(row, row.figure.is_higher_better ? core::BetterDirection::higher
                                           : core::BetterDirection::lower);
  discount_latency_of_failing_runs(overview);
  for (std::size_t i = rows.size(); i-- > 0 && rows.size() > kMostRows;)
    if (!rows[i].differs && rows[i].figure.is_detail)
      rows.erase(rows.begin() + static_cast<std::ptrdiff_t>(i));
}

Overview make_overview(const Runs& runs, core::Time from, core::Time until) {
  Overview overview{.title = runs.front()->recording->header().lab, .headline = ""};
  set_time(runs, from, until, overview);
  Labs labs;
  for (const auto& run : runs) {
    labs.push_back(lab_of(run->recording->header()));
    overview.runs.push_back(make_card(*run, overview.runs.size(), overview.time));
  }
  if (labs.front() && !labs.front()->title.empty()) overview.title = labs.front()->title;
  if (std::ranges::any_of(runs, [](const auto& run) { return run->recording->is_restored(); }))
    overview.caveats.push_back(
        std::string("Another version of Faultline recorded ") +
        (runs.size() == 1 ? "this run" : "a run") +
        ", so its times are exact only to a second, and its latencies are estimates.");
  if (runs.size() > 1) add_differences(runs, labs, overview);
  add_user_figures(runs, labs, overview);
  add_plots(runs, labs, overview);
  add_moments(runs, overview);
  add_sketches(runs, labs, overview);
  if (runs.size() > 1) {
    write_comparison(overview);
  } else {
    overview.headline = overview.runs.front().summary.verdict;
    overview.lead = overview.runs.front().summary.details;
    if (overview.headline.ends_with('.')) overview.headline.pop_back();
  }
  return overview;
}

std::string overview_csv(const Overview& overview) {
  std::string csv = "section,name,unit";
  for (std::size_t run = 0; run < overview.runs.size(); ++run)
    csv += "," + compare::csv_cell(run_letter(run) + ": " + overview.runs[run].name);
  csv += ",better,other seeds\r\n";
  for (const Difference& difference : overview.differences) {
    csv += "set-up," + compare::csv_cell(difference.name) + ",";
    for (const std::string& value : difference.values) csv += "," + compare::csv_cell(value);
    csv += ",,\r\n";
  }
  for (const auto& [section, rows] :
       {std::pair{"users,", &overview.user_figures}, {"inside,", &overview.inner_figures}})
    for (const FigureRow& row : *rows) {
      csv += section + compare::csv_cell(row.figure.name) + "," +
             compare::csv_cell(row.figure.unit.empty() ? "count" : row.figure.unit);
      for (const double value : row.values)
        csv += "," + (std::isnan(value) ? "" : strings::format_general(value, 9));
      csv += "," + (row.best ? run_letter(*row.best) : "") + "," + row.luck + "\r\n";
    }
  return csv;
}

}  // namespace overview
