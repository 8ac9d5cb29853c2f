// `bench [NAME] [--json]`: runs the benchmarks in this folder, each with its baseline.
// tests/bench/run builds and starts it.
#include <algorithm>
#include <csignal>
#include <iostream>
#include <nlohmann/json.hpp>

#include "app/cli/cli.h"
#include "app/cli/text/table.h"
#include "app/version.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "tests/bench/bench.h"

namespace {

int refuse_argument(const std::string& argument) {
  std::vector<std::string> names;
  for (const bench::Bench& benchmark : bench::all()) names.push_back(benchmark.name);
  std::cerr << "bench: unexpected argument `" << argument << "`\n"
            << "Usage: bench [NAME] [--json], where NAME is " << strings::join_list(names, "or")
            << "\n";
  return cli::kUsage;
}

// An empty name selects all benchmarks.
void run_benchmarks(const std::string& name, bool as_json) {
  nlohmann::json json;
  json["program"] = app::program_version();
  std::vector<std::vector<std::string>> rows{{"bench", "measure", "value", "unit", "goal"}};
  for (const bench::Bench& benchmark : bench::all()) {
    if (!name.empty() && benchmark.name != name) continue;
    for (const bench::Figure& figure : benchmark.run()) {
      json["figures"].push_back({{"bench", benchmark.name},
                                 {"measure", figure.measure},
                                 {"value", figure.value},
                                 {"unit", figure.unit},
                                 {"goal", figure.goal}});
      rows.push_back({benchmark.name, figure.measure, strings::format_number(figure.value),
                      figure.unit, figure.goal});
    }
  }
  if (as_json) std::cout << json.dump(2) << "\n";
  else std::cout << cli::format_table(rows);
}

}  // namespace

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);  // Some benchmarks write to sockets that close.
  std::string name;
  bool as_json = false;
  for (const std::string& argument : std::vector<std::string>(argv + 1, argv + argc)) {
    if (argument == "--json") as_json = true;
    else if (name.empty() && std::ranges::count(bench::all(), argument, &bench::Bench::name) > 0)
      name = argument;
    else return refuse_argument(argument);
  }
  run_benchmarks(name, as_json);
}
