// Prints the tables of a review, below a progress line if standard error is a terminal.
#pragma once
#include <map>

#include "labs/output/review/run_index.h"
#include "labs/output/review/tables.h"

namespace cli {

class ReviewPrinter {
 public:
  // `runs`: if not null, each row names its runs. `is_silent`: it prints only progress.
  ReviewPrinter(reports::RunIndex* runs, bool is_silent) : runs_(runs), is_silent_(is_silent) {}
  ~ReviewPrinter() { clear_progress(); }

  void show_progress(double part, const std::string& activity);
  void clear_progress();
  void print_line(std::string_view line);
  void print(const reports::Table& table);
  void begin_design(const review::Design& design);
  // Those that were decided since the last call, or have changed.
  void print_new_verdicts(const review::Report& report);
  void print_estimate_note();  // If any was printed.

 private:
  std::vector<std::string> format_row(const reports::Row& row);

  reports::RunIndex* const runs_;
  const bool is_silent_;
  std::map<review::Topic, review::Status> printed_;
  bool has_estimates_ = false, shows_progress_ = false;
};

}  // namespace cli
