// `faultline fuzz MECHANISM`, or `SYSTEM`: exit 1 when a seed fails. A failure is shrunk to a short script,
// printed, and saved.
#include "labs/analysis/fuzz/fuzz.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>

#include "app/cli/cli.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "app/version.h"
#include "labs/analysis/fuzz/system_target.h"
#include "labs/engine/catalog/fuzz_targets.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/templates.h"
#include "labs/engine/record/run_file.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

using Failure = check::FuzzResult::Failure;

// One in this many seeds runs twice to check determinism.
constexpr std::uint64_t kTwiceEvery = 20;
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
};

// Shows progress on a terminal.
class ProgressPrinter {
 public:
  ~ProgressPrinter() { clear(); }
  void print_progress(std::uint64_t seed, std::uint64_t last, std::size_t failed) {
    if (!talk_ || Clock::now() - last_printed_ < std::chrono::milliseconds(100)) return;
    last_printed_ = Clock::now();
    std::fprintf(stderr, "\rseed %llu of %llu, %zu failed ", static_cast<unsigned long long>(seed),
                 static_cast<unsigned long long>(last), failed);
  }
  void clear() const {
    if (talk_) std::fprintf(stderr, "\r%60s\r", "");
  }

 private:
  using Clock = std::chrono::steady_clock;
  const bool talk_ = ::isatty(STDERR_FILENO) != 0;
  Clock::time_point last_printed_{};
};

void save_failure(const std::string& folder, std::uint64_t seed, const std::string& text) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  const std::string path = folder + "/fuzz-" + std::to_string(seed) + ".md";
  std::ofstream out(path);
  out << text << std::flush;
  if (!out) throw record::StoreError("cannot write " + path);
  std::cout << "saved; to run it: faultline run " << shell_quote(path) << "\n";
}

bool reproduces_as_lab(const std::string& text) {
  const guide::Lab lab = guide::read_lab("found", text, catalog::kind_resolver());
  world::SimulatedWorld world(lab.system, lab.seed);
  guide::RunStats facts(world.nodes());
  world.add_listener(&facts);
  return !guide::run_lab(lab, world, facts, {}).passed();
}

void report_failure(const check::FuzzPlan& plan, const check::FuzzResult& run,
                    const FuzzArguments& a) {
  std::cout << "\nseed " << plan.seed << ": " << check::failure_text(run) << ": " << run.reason
            << "\n";
  std::cout << "again: faultline fuzz " << a.mechanism << " --seeds " << plan.seed;
  for (const auto& flaw : a.flaws) std::cout << " --flaw " << flaw;
  if (!a.promise.empty()) std::cout << " --promise " << a.promise;
  if (a.lie != "off") std::cout << " --lie " << a.lie;
  std::cout << "\n" << std::endl;
  if (run.failure == Failure::not_deterministic) return;
  const check::FuzzPlan shortest = check::shrink(plan, run);
  const std::string text = check::plan_as_lab_file(shortest, check::run_plan(shortest));
  if (!reproduces_as_lab(text)) {
    std::cout << "A lab cannot express this failure. Use the command above to repeat it.\n";
    return;
  }
  std::cout << "The shortest script that reproduces it, as a lab:\n\n";
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);)
    std::cout << (line.empty() ? "" : "    ") << line << "\n";
  std::cout << "\n";
  try {
    save_failure(a.save, plan.seed, text);
  } catch (const record::StoreError& error) {
    if (a.save != FuzzArguments{}.save) throw;
    std::cout << "not saved: " << error.what() << "\n";
  }
}

void print_totals(const FuzzTotals& t, double took) {
  const double hours = std::chrono::duration<double>(t.simulated).count() / 3600;
  std::cout << format_table(
      {{"seeds", "sim-hours", "events", "commands", "ops", "twice", "undecided", "violations",
        "stalled", "seconds", "seeds/s"},
       {strings::format_integer(t.seeds), strings::format_number(hours),
        strings::format_integer(t.events), strings::format_integer(t.commands),
        strings::format_integer(t.operations), strings::format_integer(t.twice),
        strings::format_integer(t.undecided), strings::format_integer(t.violations),
        strings::format_integer(t.dead), strings::format_number(took),
        strings::format_number(static_cast<double>(t.seeds) / took)}});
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
}

FuzzTotals fuzz_seed_range(const check::FuzzTarget& target, std::uint64_t first, std::uint64_t last,
                           world::ByzantineMode lie, const FuzzArguments& a) {
  FuzzTotals t;
  ProgressPrinter ticker;
  for (std::uint64_t seed = first;; ++seed) {
    ticker.print_progress(seed, last, t.failed.size());
    const check::FuzzPlan plan = check::make_plan(target, seed, a.flaws, lie);
    check::FuzzResult run = check::run_plan(plan);
    ++t.seeds;
    t.simulated += run.ended;
    t.events += run.events;
    t.operations += run.operations;
    t.commands += run.commands;
    if (!run.undecided.empty() && t.undecided++ == 0)
      t.undecided_why = "seed " + std::to_string(seed) + ": " + run.undecided;
    if (seed % kTwiceEvery == 0) {
      ++t.twice;
      run = check::check_determinism(plan, run);
    }
    if (run.failure != Failure::none) {
      const bool stalls = run.failure == Failure::not_alive || run.failure == Failure::unavailable;
      ++(stalls ? t.dead : t.violations);
      t.failed.push_back(std::to_string(seed));
      ticker.clear();
      if (t.failed.size() <= kShown) report_failure(plan, run, a);
    }
    if (seed == last) return t;
  }
}

bool names_a_system(const std::string& name) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(name, ignored) ||
         std::ranges::count(catalog::templates(), name, &catalog::Template::name) > 0;
}

// Also prints what the system guarantees.
check::FuzzTarget load_system_target(const FuzzArguments& a) {
  world::System system = catalog::load_lab(a.mechanism).system;
  const auto more =
      a.promise.empty() ? std::vector<check::Promise>() : check::promises_kept_by(a.promise);
  std::vector<std::vector<std::string>> rows;
  for (const core::Guarantee& guarantee : check::user_guarantees(system))
    rows.push_back({guarantee.endpoint,
                    (guarantee.holds ? "" : "not ") + core::text(guarantee.property),
                    guarantee.reason});
  if (!rows.empty()) std::cout << escape_text(format_headerless_table(rows)) << "\n";
  return check::make_system_target(a.mechanism, std::move(system), more);
}

}  // namespace

int run_fuzzer(const FuzzArguments& a) {
  const check::FuzzTarget* target = catalog::find_fuzz_target(a.mechanism);
  if (target != nullptr && !a.promise.empty())
    return report_error(kUsage,
                        "--promise is for a system; `" + a.mechanism + "` has promises of its own");
  std::optional<check::FuzzTarget> system;
  if (target == nullptr && names_a_system(a.mechanism)) try {
      target = &system.emplace(load_system_target(a));
    } catch (const guide::BadLab& bad) {
      return report_error(kUsage, bad.what());
    } catch (const check::UnknownPromise& unknown) {
      return report_error(kUsage, unknown.what());
    }
  if (target == nullptr) {
    const std::vector<std::string> valid_names = catalog::fuzz_target_names();
    const std::string near = core::closest_match(a.mechanism, valid_names);
    return report_error(kUsage,
                        "unknown mechanism `" + a.mechanism + "` to fuzz" +
                            (near.empty() ? "; available: " + strings::join_list(valid_names)
                                          : ", did you mean `" + near + "`?"));
  }
  if (a.list_flaws) return list_flaws(*target);
  for (const auto& flaw : a.flaws)
    if (std::find(target->flaws.begin(), target->flaws.end(), flaw) == target->flaws.end()) {
      const std::string near = core::closest_match(flaw, target->flaws);
      return report_error(kUsage,
                          target->name + " has no flaw `" + flaw + "`" +
                              (near.empty() ? "; available: " + strings::join_list(target->flaws)
                                            : ", did you mean `" + near + "`?"));
    }
  std::uint64_t first = 0, last = 0;
  if (!parse_seed_range(a.seeds, first, last))
    return report_error(kUsage, "--seeds takes A..B, not `" + a.seeds + "`");
  world::ByzantineMode lie{};
  if (!core::parse(a.lie, lie))
    return report_error(kUsage,
                        "--lie takes silent, equivocate, forge or replay, not `" + a.lie + "`");

  std::cout << app::program_version() << "  fuzz " << target->name << "  seeds " << first << ".."
            << last;
  for (const auto& flaw : a.flaws) std::cout << "  flaw " << flaw;
  if (lie != world::ByzantineMode::off) std::cout << "  lie " << a.lie;
  std::cout << std::endl;
  try {
    const auto began = std::chrono::steady_clock::now();
    const FuzzTotals tally = fuzz_seed_range(*target, first, last, lie, a);
    std::cout << "\n";
    print_totals(tally,
                 std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count());
    if (!tally.failed.empty()) return kInvalid;
    return tally.undecided > 0 ? kUnknown : kValid;
  } catch (const record::StoreError& error) {
    return report_error(kCannotWrite, error.what());
  }
}

}  // namespace cli
