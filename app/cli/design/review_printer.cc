#include "app/cli/design/review_printer.h"

#include <unistd.h>

#include <iostream>

#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace cli {

void ReviewPrinter::show_progress(double part, const std::string& activity) {
  if (::isatty(STDERR_FILENO) == 0) return;
  shows_progress_ = true;
  std::cerr << "\r" << strings::format_percent(part, 0) << "  "
            << escape_line(strings::truncate(activity, 70)) << "\033[K" << std::flush;
}

void ReviewPrinter::clear_progress() {
  if (std::exchange(shows_progress_, false)) std::cerr << "\r\033[K" << std::flush;
}

void ReviewPrinter::print_line(std::string_view line) {
  if (is_silent_) return;
  clear_progress();
  std::cout << escape_text(line) << std::endl;
}

std::vector<std::string> ReviewPrinter::format_row(const reports::Row& row) {
  std::vector<std::string> cells, runs;
  for (const reports::Cell& cell : row) {
    cells.push_back(escape_line(cell.text));
    has_estimates_ |= cell.run.is_estimate();
    if (runs_ == nullptr || cell.run.empty()) continue;
    const std::string name = runs_->name_of(cell.run);
    if (std::ranges::count(runs, name) == 0) runs.push_back(name);
  }
  if (!runs.empty()) cells.back() += "  [" + strings::join(runs, ", ") + "]";
  return cells;
}

void ReviewPrinter::print(const reports::Table& table) {
  if (table.rows.empty()) return;
  print_line(table.title.empty() ? "" : "\n" + table.title);
  std::vector<std::vector<std::string>> rows;
  if (!table.columns.empty()) rows.push_back(table.columns);
  for (const reports::Row& row : table.rows) rows.push_back(format_row(row));
  const std::string lines = format_headerless_table(rows);
  for (const std::string& line : strings::split_nonempty<std::string>(lines, '\n'))
    print_line("  " + line);
}

void ReviewPrinter::begin_design(const review::Design& design) {
  print_line((printed_.empty() ? "Review of " : "\nReview of ") + design.title);
  printed_.clear();
  print(reports::requirements_table(design.text));
  print_line("");
}

void ReviewPrinter::print_new_verdicts(const review::Report& report) {
  for (const review::Verdict& verdict : report.verdicts) {
    if (std::exchange(printed_[verdict.topic], verdict.status) == verdict.status) continue;
    const std::string measured = reports::mark_estimate(verdict.figure, verdict.run);
    print_line(verdict.title + ": " + reports::verdict_row(verdict).front().text +
               (measured.empty() ? "" : " (" + measured + ")"));
  }
}

void ReviewPrinter::print_estimate_note() {
  if (has_estimates_) print_line("\n" + std::string(reports::kEstimateNote));
}

}  // namespace cli
