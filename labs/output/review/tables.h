// A review as tables of text, in which each figure has its run. The window, the terminal and HTML
// only lay them out, so they cannot disagree. A table of what was not measured has no rows.
#pragma once
#include "labs/analysis/advice/advice.h"
#include "labs/output/review/reviewed.h"

namespace reports {

enum class Tone : std::uint8_t { plain, muted, good, warn, bad };
constexpr auto names(Tone) {
  return std::array<std::string_view, 5>{"text", "muted", "good", "warn", "bad"};
}
Tone tone_of(review::Status status);

struct Cell {
  std::string text;  // With names in backticks.
  Tone tone{};
  review::Evidence run{};
  std::string detail{};  // For a tooltip.
};
Cell figure(std::string text, const review::Evidence& run, Tone tone = Tone::plain);

using Row = std::vector<Cell>;
struct Table {
  std::string title;
  std::vector<std::string> columns{};  // Empty: it has no heading.
  std::vector<Row> rows{};             // All of the same length.
  bool has_equal_columns = false;      // So that it lines up with its neighbors.
};
using Tables = std::vector<Table>;
bool has_estimates(const Tables& tables);

Table requirements_table(std::string_view design_text);
Table assumptions_table(const review::Assumptions& assumptions);
Row verdict_row(const review::Verdict& verdict);
Table verdicts_table(const review::Report& report);
Table fixes_table(const review::Report& report);
// What users notice: one matrix for groups, and one for zones and regions.
Tables fault_matrices(const review::Report& report);
std::string fault_title(const review::FaultResult& fault);
Cell notice_cell(const review::FaultResult& fault);
// Weaknesses, tenfold load, costs, availability, each fault and each load.
Tables detail_tables(const Reviewed& reviewed);

// The titles, made distinct if need be.
std::array<std::string, 2> comparison_names(const Reviewed& first, const Reviewed& second);
Tables comparison_tables(const Reviewed& first, const Reviewed& second);

Table conflicts_table(const advice::Advice& advice);
// Why, what it gives up, what to avoid, what to monitor, and its limits.
Table reasons_table(const advice::Candidate& candidate);
Cell monthly_cost(const review::Report& report);

}  // namespace reports
