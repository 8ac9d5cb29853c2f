// `faultline fuzz MECHANISM`, or `SYSTEM`: exit 1 when a seed fails. A failure is shrunk to a short script,
// printed, and saved.
#include "labs/analysis/fuzz/fuzz.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <iostream>
#include <sstream>

#include "app/cli/interrupt_guard.h"
#include "app/cli/many_runs.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "app/library/atomic_file.h"
#include "app/version.h"
#include "labs/analysis/fuzz/system_target.h"
#include "labs/analysis/sweep/grid.h"
#include "labs/engine/catalog/fuzz_targets.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/templates.h"
#include "labs/engine/record/run_file.h"
#include "labs/text/format.h"
#include "labs/text/shell_quote.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

using Failure = check::FuzzResult::Failure;

// This many failures are shrunk and printed; the rest are only counted.
constexpr std::size_t kShown = 3;
// This many failed seeds are listed in the last line.
constexpr std::size_t kNamed = 20;

int list_flaws(const check::FuzzTarget& target) {
  for (const auto& flaw : target.flaws) std::cout << flaw << "\n";
  return kValid;
}

// Totals over all seeds.
struct FuzzTotals {
  std::uint64_t seeds = 0, violations = 0, dead = 0, undecided = 0, twice = 0, events = 0,
                operations = 0, commands = 0;
  core::Duration simulated{};
  std::vector<std::string> failed;
  std::string undecided_why;  // For the first undecided seed.
  struct Hazard {
    std::uint64_t seeds = 0;
    std::string first;
  };
  std::map<std::string, Hazard> hazards;
};

void save_failure(const FuzzArguments& a, std::uint64_t seed, const std::string& text) {
  const std::string path = library::save_numbered_lab(
      a.save, "fuzz-" + std::to_string(seed), text, {.replace = a.force, .inputs = {a.mechanism}});
  std::cout << "saved; to run it: faultline run " << strings::shell_quote(path) << "\n";
}

void report_failure(std::uint64_t seed, const check::Search::Finding& finding,
                    const FuzzArguments& a) {
  std::cout << finding.description << "\n";
  std::cout << "again: faultline fuzz " << a.mechanism << " --seeds " << seed;
  for (const auto& flaw : a.flaws) std::cout << " --flaw " << flaw;
  if (!a.promise.empty()) std::cout << " --guarantee " << a.promise;
  if (a.lie != "off") std::cout << " --lie " << a.lie;
  std::cout << "\n" << std::endl;
  if (finding.lab_text.empty()) {
    std::cout << "A lab cannot express this failure. Use the command above to repeat it.\n";
    return;
  }
  std::cout << "The shortest script that reproduces it, as a lab:\n\n";
  std::istringstream lines(finding.lab_text);
  for (std::string line; std::getline(lines, line);)
    std::cout << (line.empty() ? "" : "    ") << line << "\n";
  std::cout << "\n";
  try {
    save_failure(a, seed, finding.lab_text);
  } catch (const record::StoreError& error) {
    if (a.save != FuzzArguments{}.save) throw;
    std::cout << "not saved: " << error.what() << "\n";
  }
}

void print_totals(const FuzzTotals& t) {
  const double hours = std::chrono::duration<double>(t.simulated).count() / 3600;
  std::cout << format_table(
      {{"seeds", "sim-hours", "events", "commands", "ops", "twice", "undecided", "violations",
        "stalled"},
       {strings::format_integer(t.seeds), strings::format_number(hours),
        strings::format_integer(t.events), strings::format_integer(t.commands),
        strings::format_integer(t.operations), strings::format_integer(t.twice),
        strings::format_integer(t.undecided), strings::format_integer(t.violations),
        strings::format_integer(t.dead)}});
  std::vector<std::string> named = t.failed;
  if (named.size() > kNamed) {
    named.resize(kNamed);
    named.emplace_back("others");
  }
  if (named.empty())
    std::cout << "\nno seed failed"
              << (t.undecided > 0 ? ", but some histories were too hard to check" : "") << "\n";

  else
    std::cout << "\n"
              << strings::format_integer(t.failed.size()) << " of "
              << strings::format_integer(t.seeds) << " seeds failed: " << strings::join_list(named)
              << "\n";
  if (t.undecided > 0) std::cout << t.undecided_why << "\n";
  for (const auto& [name, hazard] : t.hazards)
    std::cout << "warning: a " << name << " in " << strings::format_integer(hazard.seeds, "seed")
              << ". " << escape_text(hazard.first) << "\n";
}

void add_to_totals(FuzzTotals& t, std::uint64_t seed, const check::FuzzResult& run) {
  ++t.seeds;
  t.simulated += run.ended;
  t.events += run.events;
  t.operations += run.operations;
  t.commands += run.commands;
  t.twice += check::Search::runs_twice(seed);
  if (!run.undecided.empty() && t.undecided++ == 0)
    t.undecided_why = "seed " + std::to_string(seed) + ": " + run.undecided;
  for (const auto& [name, sentence] : run.hazards)
    if (t.hazards[name].seeds++ == 0)
      t.hazards[name].first = "Seed " + std::to_string(seed) + ": " + sentence;
  if (run.failure == Failure::none) return;
  const bool stalls = run.failure == Failure::not_alive || run.failure == Failure::unavailable;
  ++(stalls ? t.dead : t.violations);
  t.failed.push_back(std::to_string(seed));
}

bool names_a_system(const std::string& name) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(name, ignored) ||
         std::ranges::count(catalog::templates(), name, &catalog::Template::name) > 0;
}

// Also prints what a system guarantees.
check::Search prepare_search(const FuzzArguments& a) {
  check::SearchDefinition definition{
      .name = a.mechanism, .promise = a.promise, .flaws = a.flaws, .lie = a.lie};
  if (catalog::find_fuzz_target(a.mechanism) != nullptr || !names_a_system(a.mechanism))
    return check::Search(definition);
  const guide::Lab lab = catalog::load_lab(a.mechanism);
  definition.lab_text = lab.text;
  check::Search search(definition);
  std::vector<std::vector<std::string>> rows;
  for (const core::Guarantee& guarantee : check::user_guarantees(lab.system))
    rows.push_back({guarantee.endpoint,
                    (guarantee.holds ? "" : "not ") + core::text(guarantee.property),
                    guarantee.reason});
  for (const world::Rule& rule : lab.system.rules) rows.push_back({"all", "rule", rule.text()});
  if (!rows.empty()) std::cout << escape_text(format_headerless_table(rows)) << "\n";
  return search;
}

int execute_search(const FuzzArguments& a, const cluster::Options& options) {
  const check::Search search = prepare_search(a);
  if (a.list_flaws) return list_flaws(search.target());
  std::uint64_t first = 0, last = 0;
  if (!sweep::parse_seed_range(a.seeds, first, last))
    return report_error(kUsage, "--seeds takes A..B, not `" + a.seeds + "`");
  std::cout << app::program_version() << "  fuzz " << search.target().name << "  seeds " << first
            << ".." << last;
  for (const auto& flaw : a.flaws) std::cout << "  flaw " << flaw;
  if (a.lie != "off") std::cout << "  lie " << a.lie;
  std::cout << std::endl;

  const InterruptGuard interruptible;
  FuzzTotals totals;
  ProgressLine ticker;
  const auto on_progress = [&](std::uint64_t done) {
    ticker.print({.done = done, .wanted = last - first + 1, .failed = totals.failed.size()});
  };
  const auto on_result = [&](std::uint64_t seed, const check::FuzzResult& run) {
    add_to_totals(totals, seed, run);
    if (run.failure == Failure::none || totals.failed.size() > kShown || interrupted) return;
    ProgressLine::clear();
    std::cout << "\nseed " << seed << ": " << std::flush;  // Shrinking may take a while.
    report_failure(seed, search.investigate(seed, run, options.go_on), a);
  };
  const bool complete =
      cluster::run_search(search, first, last, a.save, options, {on_progress, on_result});
  ProgressLine::clear();
  std::cout << "\n";
  print_totals(totals);
  if (!complete)
    return report_error(kInterrupted,
                        options.machines.is_local()
                            ? "stopped before seed " + std::to_string(first + totals.seeds)
                            : "stopped; repeat the command to resume");
  if (!totals.failed.empty()) return kInvalid;
  return totals.undecided > 0 ? kUnknown : kValid;
}

}  // namespace

int run_fuzzer(const FuzzArguments& arguments) {
  return with_machines(arguments.machines, [&](const cluster::Options& options) {
    return execute_search(arguments, options);
  });
}

}  // namespace cli
