// Runs the benchmarks in this folder, each with its baseline. tests/bench/run builds and starts it.
#include <algorithm>
#include <condition_variable>
#include <csignal>
#include <iostream>
#include <thread>

#include "app/cli/cli.h"
#include "labs/text/strings.h"
#include "tests/bench/bench.h"

namespace {

int refuse_argument(const std::string& argument) {
  std::vector<std::string> names;
  for (const bench::Bench& benchmark : bench::all()) names.push_back(benchmark.name);
  std::cerr << "bench: unexpected argument `" << argument << "`\n"
            << "Usage: tests/bench/run [GROUP ..] [--save FILE] [--compare FILE]\n"
            << "The groups are " << strings::join_list(names, "and") << ".\n";
  return cli::kUsage;
}

// Some figures take a minute.
void print_signs_of_life(std::stop_token stop, const std::string& group) {
  constexpr std::chrono::seconds kInterval(15);
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any never;
  for (auto elapsed = kInterval;; elapsed += kInterval) {
    if (never.wait_for(lock, stop, kInterval, [&] { return stop.stop_requested(); })) return;
    std::cerr << "    ... " + group + ", " + std::to_string(elapsed.count()) + " s\n";
  }
}

void run_benchmarks(const std::vector<bench::Bench>& groups, const bench::Report::Files& files) {
  bench::Report report(std::cout, files);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    report.begin_group(groups[i].name, i, groups.size());
    const std::jthread progress(print_signs_of_life, groups[i].name);
    groups[i].run(report);
  }
  report.print_summary();
}

}  // namespace

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);  // Some benchmarks write to sockets that close.
  std::vector<bench::Bench> groups;
  bench::Report::Files files;
  for (int i = 1; i < argc; ++i) {
    const std::string argument = argv[i];
    const auto group = std::ranges::find(bench::all(), argument, &bench::Bench::name);
    if (argument == "--save" && i + 1 < argc) files.save = argv[++i];
    else if (argument == "--compare" && i + 1 < argc) files.earlier = argv[++i];
    else if (group != bench::all().end()) groups.push_back(*group);
    else return refuse_argument(argument);
  }
  try {
    run_benchmarks(groups.empty() ? bench::all() : groups, files);
  } catch (const std::exception& error) {
    std::cerr << "bench: " << error.what() << "\n";
    return EXIT_FAILURE;
  }
}
