// What a test run prints: a progress line, each failure in full, what was skipped and why, and
// `N passed, N failed`.
#pragma once
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "tests/runner/worker.h"

namespace runner {

class Report {
 public:
  explicit Report(std::size_t total) : total_(total) {}

  void add(const Result& result);
  // Updates one line in place on a terminal; otherwise prints a line every 10 %, and names the running
  // case after a long silence, so that the log of a run that was cut off shows where it was.
  void show_progress(const std::string& running_case);
  // `later`: how many cases were left to a slower tier.
  void print_summary(std::size_t later);
  // One line for each case, the slowest first.
  void write_times(const std::string& path) const;

  bool all_passed() const { return failed_.empty(); }

 private:
  void clear_progress();

  std::size_t total_;
  std::size_t passed_ = 0;
  std::vector<std::string> failed_;
  std::map<std::string, std::vector<std::string>> skipped_;  // By reason.
  std::multimap<Clock::duration, std::string, std::greater<>> times_;
  Clock::time_point start_ = Clock::now();
  Clock::time_point shown_at_ = start_;
  std::size_t shown_tenth_ = 0;
  std::string shown_line_;
};

}  // namespace runner
