#include "labs/analysis/compare/summary.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "labs/analysis/compare/preferred_direction.h"
#include "labs/analysis/compare/run_inputs.h"
#include "labs/analysis/compare/table.h"
#include "labs/engine/catalog/metric_traits.h"
#include "labs/guide/figures.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace compare {
namespace {

// Both are lists such as `1 cache, 3 raft`. What they share is left out.
std::string describe_changed_nodes(const std::string& before, const std::string& after) {
  const auto only_in = [](const std::string& list, const std::string& other) {
    std::vector<std::string> items;
    for (const std::string_view item : strings::split(list, ','))
      if (const std::string trimmed(strings::trim(item));
          (", " + other + ",").find(", " + trimmed + ",") == std::string::npos)
        items.push_back(trimmed);
    return strings::join(items, ", ");
  };
  const std::string gone = only_in(before, after), added = only_in(after, before);
  if (gone.empty()) return "adds the nodes " + added;
  return added.empty() ? "removes the nodes " + gone
                       : "changes nodes from " + gone + " to " + added;
}

constexpr std::size_t kMaxNamedChanges = 3;
constexpr double kNoticeableChange = 0.05;

double figure_value(const Run& run, const std::string& name) {
  const auto figure = std::ranges::find(run.figures, name, &Figure::name);
  return figure == run.figures.end() ? 0 : figure->value.value_or(0);
}

bool differs_noticeably(double was, double is) {
  return std::abs(is - was) > kNoticeableChange * std::abs(was);
}

std::string instead_of(const std::string& was, const std::string& is) {
  return is + (was == is ? " in both" : " instead of " + was);
}

std::string bare_input_value(const std::string& value) {
  if (value == kAsInLab) return "the lab's value";
  return strings::replace_all(value, std::string(", ") + kAsInLab, "");
}

// In this file, `pair` has two runs, of which the first is the baseline.
std::string describe_changes(const RunComparison& pair) {
  std::vector<std::string> changes;
  for (const InputRow& input : compare_inputs(pair.runs)) {
    const std::string was = bare_input_value(input.values[0]),
                      is = bare_input_value(input.values[1]);
    if (was == is) continue;
    changes.push_back(input.name == "nodes"
                          ? describe_changed_nodes(was, is)
                          : "changes " + input.name + " from " + was + " to " + is);
  }
  for (const CommandRow& row : compare_commands(pair.runs))
    if (row.in[0] != row.in[1])
      changes.push_back(
          (row.in[1] ? "adds \"" : "leaves out \"") + row.command + "\" at " +
          (row.at == core::kStart ? "the start" : strings::format_duration(row.at - core::kStart)));
  const record::RunHeader &first = pair.runs[0]->recording->header(),
                          &second = pair.runs[1]->recording->header();
  if (first.lab == second.lab && first.lab_text != second.lab_text)
    changes.emplace_back("uses an edited lab");
  const double was = figure_value(*pair.runs[0], "length"),
               is = figure_value(*pair.runs[1], "length");
  // It affects every figure, so it is not among those that a long list leaves out.
  if (differs_noticeably(was, is))
    changes.insert(changes.size() < kMaxNamedChanges ? changes.end() : changes.begin(),
                   "lasts " + instead_of(number_text(was, "s"), number_text(is, "s")));
  if (changes.empty()) return "has the same setup and commands.";
  if (const std::size_t count = changes.size(); count > kMaxNamedChanges) {
    changes.resize(kMaxNamedChanges - 1);
    changes.push_back("differs in " + std::to_string(count - changes.size()) + " more ways");
  }
  return strings::join_list(changes) + ".";
}

double unsuccessful_share(const Run& run) {
  const double bad =
      figure_value(run, "operations failed") + figure_value(run, "operations unknown");
  return bad == 0 ? 0 : bad / (bad + figure_value(run, "operations ok"));
}

std::string describe_clients(const Run& baseline, const Run& other) {
  const double rate_was = figure_value(baseline, "operations ok a second"),
               rate_is = figure_value(other, "operations ok a second");
  const double bad_was = unsuccessful_share(baseline), bad_is = unsuccessful_share(other);
  if (rate_was + rate_is + bad_was + bad_is == 0)
    return "the number of messages sent is " +
           instead_of(number_text(figure_value(baseline, "messages sent"), ""),
                      number_text(figure_value(other, "messages sent"), "")) +
           ".";
  const std::string rate = "client operations succeed at " +
                           instead_of(number_text(rate_was, "/s"), number_text(rate_is, "/s"));
  if (bad_was + bad_is == 0) return rate + ", and none fail.";
  const auto percent = [](double share) { return strings::format_general(100 * share, 3) + " %"; };
  return rate + ", and " + instead_of(percent(bad_was), percent(bad_is)) + " fail or time out.";
}

std::string describe_violations(const Run& baseline, const Run& other) {
  const bool before = figure_value(baseline, "guarantees broken") > 0;
  if (figure_value(other, "guarantees broken") > 0)
    return before ? "both violate a guarantee; " : "it violates a guarantee; ";
  return before ? "it no longer violates a guarantee; " : "";
}

struct MetricEffect {
  bool is_timing = false;
  std::string text;
  double weight = 0;
};

std::optional<MetricEffect> effect_in_row(const Row& row) {
  const Cell &before = row.cells[0], &after = row.cells[1];
  // A counter that a run never reported is zero.
  const bool is_count = catalog::is_counter(row.name);
  if (row.words.empty() || (!is_count && !(before.value && after.value))) return std::nullopt;
  const double was = before.value.value_or(0), is = after.value.value_or(0);
  if (!differs_noticeably(was, is) || before.text == after.text) return std::nullopt;
  // The constant keeps a step from 0 to 1 from outranking a latency that has tripled.
  double weight = std::abs(is - was) / (std::abs(is) + std::abs(was) + (is_count ? 3 : 0.5));
  if (preferred_direction(row.name) == core::BetterDirection::neither) weight /= 4;
  return MetricEffect{.is_timing = catalog::is_timing(guide::metric_of(row.name)),
                      .text = "\"" + row.words + (is > was ? "\" rises from " : "\" falls from ") +
                              (before.value ? before.text : "0") + " to " +
                              (after.value ? after.text : "0"),
                      .weight = weight};
}

std::string describe_metrics(const RunComparison& pair) {
  std::vector<MetricEffect> effects;
  for (const Row& row : figure_rows(pair, 0))
    if (const auto effect = effect_in_row(row)) effects.push_back(*effect);
  std::ranges::stable_sort(effects, std::greater(), &MetricEffect::weight);
  // Latencies move together, so one of them is named, and one other metric.
  std::set<bool> sorts;
  std::vector<std::string> named;
  for (const MetricEffect& effect : effects)
    if (sorts.insert(effect.is_timing).second) named.push_back(effect.text);
  if (named.empty())
    return "No other metric that both measure differs by more than " +
           strings::format_percent(kNoticeableChange) + ".";
  return strings::join(named, ", and ") + ".";
}

}  // namespace

std::vector<std::string> summarize(const RunComparison& compared, std::size_t run) {
  RunComparison pair;
  pair.runs = {compared.runs[compared.baseline], compared.runs[run]};
  const Run &baseline = *pair.runs[0], &other = *pair.runs[1];
  if (run == compared.baseline || !baseline.recording || !other.recording) return {};
  const auto letter = [](std::size_t i) { return std::string(1, static_cast<char>('A' + i)); };
  return {
      "Compared with " + letter(compared.baseline) + ", run " + letter(run) + " " +
          describe_changes(pair),
      strings::capitalize(describe_violations(baseline, other) + describe_clients(baseline, other)),
      describe_metrics(pair)};
}

}  // namespace compare
