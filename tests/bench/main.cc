// Runs the benchmarks in this folder, each with its baseline. tests/bench/run builds and starts it.
#include <algorithm>
#include <csignal>
#include <iostream>

#include "app/cli/cli.h"
#include "labs/text/strings.h"
#include "tests/bench/bench.h"

namespace {

int list_groups() {
  for (const bench::Bench& group : bench::all()) std::cout << group.name << "\n";
  return EXIT_SUCCESS;
}

int refuse_argument(const std::string& argument) {
  std::vector<std::string> names;
  for (const bench::Bench& benchmark : bench::all()) names.push_back(benchmark.name);
  std::cerr << "bench: unexpected argument `" << argument << "`\n"
            << "Usage: tests/bench/run [--list] [GROUP ..] [--save FILE] [--compare FILE]\n"
            << "The groups are " << strings::join_list(names, "and") << ".\n";
  return cli::kUsage;
}

}  // namespace

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);  // Some benchmarks write to sockets that close.
  std::vector<bench::Bench> groups;
  bench::Report::Files files;
  for (int i = 1; i < argc; ++i) {
    const std::string argument = argv[i];
    const auto group = std::ranges::find(bench::all(), argument, &bench::Bench::name);
    if (argument == "--list") return list_groups();
    if (argument == "--save" && i + 1 < argc) files.save = argv[++i];
    else if (argument == "--compare" && i + 1 < argc) files.earlier = argv[++i];
    else if (group != bench::all().end()) groups.push_back(*group);
    else return refuse_argument(argument);
  }
  try {
    bench::Report report(std::cout, files);
    report.run(groups.empty() ? bench::all() : groups);
    report.print_summary();
    return report.has_failures() ? EXIT_FAILURE : EXIT_SUCCESS;
  } catch (const std::exception& error) {
    std::cerr << "bench: " << error.what() << "\n";
    return EXIT_FAILURE;
  }
}
