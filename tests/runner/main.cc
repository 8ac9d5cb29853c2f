// Runs the cases of GoogleTest programs on all cores, many to a process. tests/run calls it.
//
//   test_runner [--match REGEX] [--later REGEX] [--alone REGEX] [--jobs N] [--limit SECONDS]
//               [--times FILE] PROGRAM..
//
// --match selects cases by their full names. Of those, --later leaves some to a slower tier, and
// --alone runs some last, one at a time. --limit is the time that one case may take; those that run
// alone may build a project, and get twenty times as much. --times writes how long each case took.
#include <poll.h>

#include <algorithm>
#include <deque>
#include <iostream>
#include <list>
#include <regex>
#include <stdexcept>

#include "tests/runner/report.h"
#include "tests/runner/worker.h"

namespace runner {
namespace {

// An empty list of alternatives matches no name.
std::regex any_of(const std::string& names) { return std::regex(names.empty() ? "^$" : names); }

struct Options {
  std::regex match{""};
  std::regex later = any_of("");
  std::regex alone = any_of("");
  std::size_t jobs = 1;
  std::chrono::seconds case_limit{60};
  std::string times_file;
  std::vector<std::string> programs;
};

Options parse_options(const std::vector<std::string>& arguments) {
  Options options;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& argument = arguments[i];
    if (argument == "--match") options.match = arguments.at(++i);
    else if (argument == "--alone") options.alone = any_of(arguments.at(++i));
    else if (argument == "--later") options.later = any_of(arguments.at(++i));
    else if (argument == "--jobs") options.jobs = std::max(1, std::stoi(arguments.at(++i)));
    else if (argument == "--limit")
      options.case_limit = std::chrono::seconds(std::stoi(arguments.at(++i)));
    else if (argument == "--times") options.times_file = arguments.at(++i);
    else options.programs.push_back(argument);
  }
  return options;
}

// Batches are large enough that starting a process costs little, and small enough that the cores
// finish together.
void add_batches(const Batch& all, std::size_t jobs, std::deque<Batch>& queue) {
  const std::size_t size = std::clamp<std::size_t>(all.cases.size() / (2 * jobs), 4, 100);
  for (std::size_t i = 0; i < all.cases.size(); ++i) {
    if (i % size == 0) queue.push_back({.program = all.program, .cases = {}});
    queue.back().cases.push_back(all.cases[i]);
  }
}

void wait_for_output(const std::list<Worker>& workers) {
  std::vector<pollfd> pipes;
  for (const Worker& worker : workers)
    pipes.push_back({.fd = worker.descriptor(), .events = POLLIN, .revents = 0});
  ::poll(pipes.data(), pipes.size(), 200);
}

void run_batches(std::deque<Batch> queue, std::size_t jobs, Clock::duration case_limit,
                 Report& report) {
  std::list<Worker> workers;
  while (!queue.empty() || !workers.empty()) {
    for (; workers.size() < jobs && !queue.empty(); queue.pop_front())
      workers.emplace_back(queue.front(), case_limit);
    wait_for_output(workers);
    for (Worker& worker : workers) {
      for (const Result& result : worker.poll()) report.add(result);
      if (worker.exited() && !worker.remaining().cases.empty())
        queue.push_front(worker.remaining());
    }
    report.show_progress(workers.front().running_case());
    workers.remove_if([](const Worker& worker) { return worker.exited(); });
  }
}

int run(const Options& options) {
  std::deque<Batch> parallel;
  std::deque<Batch> serial;
  std::size_t total = 0;
  std::size_t later = 0;
  for (const std::string& program : options.programs) {
    Batch together{.program = program, .cases = {}};
    Batch alone = together;
    for (const std::string& name : list_cases(program)) {
      if (!std::regex_search(name, options.match)) continue;
      if (std::regex_search(name, options.later)) ++later;
      else if (std::regex_search(name, options.alone)) alone.cases.push_back(name);
      else together.cases.push_back(name);
    }
    total += together.cases.size() + alone.cases.size();
    add_batches(together, options.jobs, parallel);
    add_batches(alone, 1, serial);
  }
  if (total == 0)
    throw std::runtime_error(later > 0 ? "these tests need --system or --long"
                                       : "no test has such a name");

  Report report(total);
  run_batches(std::move(parallel), options.jobs, options.case_limit, report);
  run_batches(std::move(serial), 1, 20 * options.case_limit, report);
  if (!options.times_file.empty()) report.write_times(options.times_file);
  report.print_summary(later);
  return report.all_passed() ? 0 : 1;
}

}  // namespace
}  // namespace runner

int main(int argc, char** argv) {
  try {
    return runner::run(runner::parse_options({argv + 1, argv + argc}));
  } catch (const std::exception& error) {
    // A run that tested nothing has failed.
    std::cerr << "tests/run: " << error.what() << "\n";
    std::cout << "0 passed, 1 failed\n";
    return 1;
  }
}
