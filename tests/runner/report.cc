#include "tests/runner/report.h"

#include <unistd.h>

#include <fstream>
#include <iomanip>
#include <iostream>
#include <set>
#include <sstream>

namespace runner {
namespace {

constexpr std::chrono::minutes kLongestSilence{3};

std::string minutes_and_seconds(Clock::duration time) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(time).count();
  return std::to_string(seconds / 60) + (seconds % 60 < 10 ? ":0" : ":") +
         std::to_string(seconds % 60);
}

// GoogleTest prints `FILE:LINE: Skipped`, and the reason on the next line.
std::string skip_reason(const std::string& output) {
  const std::string marker = ": Skipped\n";
  const std::size_t at = output.rfind(marker);
  std::string reason;
  if (at != std::string::npos)
    std::getline(std::istringstream(output.substr(at + marker.size())), reason);
  return reason.empty() ? "no reason given" : reason;
}

// `Labs/LabWalk.TheMouseAloneReachesTheEnd/the_herd` becomes `Labs/LabWalk.TheMouseAloneReachesTheEnd`.
std::string without_parameter(const std::string& name) {
  return name.substr(0, name.find('/', name.find('.')));
}

}  // namespace

void Report::add(const Result& result) {
  times_.emplace(result.time, result.name);
  if (result.outcome == Outcome::passed) {
    ++passed_;
  } else if (result.outcome == Outcome::skipped) {
    skipped_[skip_reason(result.output)].push_back(result.name);
  } else {
    failed_.push_back(result.name);
    clear_progress();
    std::cout << "FAILED " << result.name << "\n" << result.output << std::endl;
  }
}

void Report::show_progress(const std::string& running_case) {
  const std::size_t done = times_.size();
  std::string line = std::to_string(done) + " of " + std::to_string(total_) + " tests, " +
                     minutes_and_seconds(Clock::now() - start_);
  if (!failed_.empty()) line += ", " + std::to_string(failed_.size()) + " failed";
  if (::isatty(STDERR_FILENO)) {
    line = (line + "  " + running_case).substr(0, 79);
    if (line != shown_line_) std::cerr << "\r\033[K" << line;
    shown_line_ = line;
  } else if (const std::size_t tenth = 10 * done / total_; tenth > shown_tenth_) {
    shown_tenth_ = tenth;
    shown_at_ = Clock::now();
    std::cerr << line << "\n";
  } else if (!running_case.empty() && Clock::now() - shown_at_ > kLongestSilence) {
    shown_at_ = Clock::now();
    std::cerr << line << "  " << running_case << "\n";
  }
}

void Report::clear_progress() {
  if (!shown_line_.empty()) std::cerr << "\r\033[K";
  shown_line_.clear();
}

void Report::print_summary(std::size_t later) {
  clear_progress();
  if (later > 0)
    std::cout << later << " left to a slower tier (--system, --long): see tests/tiers.txt\n";
  for (const auto& [reason, cases] : skipped_) {
    std::cout << cases.size() << " skipped: " << reason << "\n";
    std::set<std::string> tests;
    for (const std::string& name : cases) tests.insert(without_parameter(name));
    for (const std::string& test : tests) std::cout << "  " << test << "\n";
  }
  if (!failed_.empty()) std::cout << "Failed:\n";
  for (const std::string& name : failed_) std::cout << "  " << name << "\n";
  std::cout << "The tests took " << minutes_and_seconds(Clock::now() - start_) << ".\n";
  std::cout << passed_ << " passed, " << failed_.size() << " failed" << std::endl;
}

void Report::write_times(const std::string& path) const {
  std::ofstream out(path);
  out << std::fixed << std::setprecision(3);
  for (const auto& [time, name] : times_)
    out << std::chrono::duration<double>(time).count() << " " << name << "\n";
}

}  // namespace runner
