// `faultline run LAB`: runs a lab's steps without a window and reports the result.
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <optional>
#include <sstream>
#include <thread>

#include "app/cli/cli.h"
#include "app/cli/interrupt_guard.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "app/version.h"
#include "labs/analysis/review/runs/kept_events.h"
#include "labs/analysis/trials/trial_run.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/outcome/table_builder.h"
#include "labs/engine/record/run_file.h"
#include "labs/engine/record/run_store.h"
#include "labs/engine/world/loopback/loopback.h"
#include "labs/engine/world/simulated.h"
#include "labs/gateways/gateways.h"
#include "labs/guide/challenge_attempt.h"
#include "labs/guide/postmortem.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/text/format.h"
#include "labs/text/shell_quote.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

using WallClock = std::chrono::steady_clock;

// "34.2 MB recorded, 0.6 MB/s, room for 312 min"
std::string format_store_status(const record::StoreStatus& file) {
  std::string text = strings::format_bytes(static_cast<double>(file.bytes)) + " recorded";
  if (file.bytes_per_second > 0) text += ", " + strings::format_bytes(file.bytes_per_second) + "/s";
  if (file.lasts)
    text += ", room for " +
            strings::format_integer(static_cast<std::uint64_t>(file.lasts->count() / 60)) + " min";
  return text;
}

// Paces the world if a speed was given, and shows progress. Run file problems are reported
// immediately on standard error.
class RunPacer {
 public:
  RunPacer(double speed, bool talk, record::RunStore* store)
      : speed_(speed), talk_(talk), store_(store) {}
  bool operator()(const guide::LabState& facts) {
    const auto passed = std::chrono::duration<double>(facts.now().time_since_epoch()).count();
    if (speed_ > 0) sleep_until(std::chrono::duration<double>(passed / speed_));
    if (WallClock::now() - last_printed_ > std::chrono::milliseconds(100)) {
      last_printed_ = WallClock::now();
      if (store_) report_file_errors();
      if (talk_)
        std::fprintf(stderr, "\r%8.2f s  %s events  %-50s", passed,
                     strings::format_integer(facts.events).c_str(),
                     store_ ? format_store_status(store_->status()).c_str() : "");
    }
    return !interrupted;
  }
  ~RunPacer() { clear_line(); }

 private:
  void sleep_until(std::chrono::duration<double> since_start) const {
    constexpr std::chrono::duration<double> kLongestNap = std::chrono::milliseconds(50);
    const auto due = began_ + since_start;
    while (!interrupted && WallClock::now() < due)
      std::this_thread::sleep_until(std::min(due, WallClock::now() + kLongestNap));
  }
  void clear_line() const {
    if (talk_) std::fprintf(stderr, "\r%90s\r", "");
  }
  void print_status(const std::string& text) const {
    clear_line();
    std::fprintf(stderr, "faultline: %s\n", escape_line(text).c_str());
  }
  void report_file_errors() {
    if (const std::string notice = store_->take_repair_notice(); !notice.empty())
      print_status(notice);
    const bool trouble = !store_->status().trouble.empty();
    if (trouble == file_error_) return;
    file_error_ = trouble;
    print_status(trouble ? store_->error_message() : store_->path() + " is writable again");
  }

  double speed_;
  bool talk_;
  record::RunStore* store_;  // Null: nothing is recorded.
  bool file_error_ = false;  // A store problem has been reported.
  WallClock::time_point began_ = WallClock::now(), last_printed_{};
};

// Closes the run file and reports the result.
int close_run_file(record::RunStore& store, const record::Recording& recording) {
  store.finish();
  if (const std::string notice = store.take_repair_notice(); !notice.empty())
    std::cerr << "faultline: " << escape_line(notice) << "\n";
  if (const auto trouble = store.error_message(); !trouble.empty())
    return report_error(kCannotWrite, trouble);
  // Dropped to stay within the limit.
  for (const auto& gap : recording.gaps()) std::cout << record::gap_text(gap) << "\n";
  std::cout << "recorded in " << escape_line(store.path()) << "\n";
  return kValid;
}

std::string read_script_text(const std::string& path) {
  std::error_code ignored;
  std::ifstream in(path, std::ios::binary);
  if (!in || std::filesystem::is_directory(path, ignored))
    throw world::BadCommand("cannot read the script " + path);
  return {std::istreambuf_iterator<char>(in), {}};
}

std::vector<world::ScriptLine> read_script(const std::string& path) {
  const std::string text = read_script_text(path);
  try {
    return world::parse_script(text);
  } catch (const world::BadCommand& bad) {
    throw world::BadCommand(path + ", " + bad.what());
  }
}

void print_conditions(const guide::StepResult& step) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& line : step.lines) {
    const bool held = line.held > core::Duration{};
    const std::string now = "now " + line.now + (held ? ", held for " + core::text(line.held) : "");
    rows.push_back(
        {line.done ? "            [x]" : "            [ ]", line.text, line.done ? "" : now});
  }
  std::cout << escape_text(format_headerless_table(rows));
}

void print_steps(const guide::LabResult& result) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& step : result.steps) {
    const bool begun = step.done || step.ended != core::Time{};
    rows.push_back({step.done ? "  done"
                    : begun   ? "  not done"
                              : "  not begun",
                    begun ? strings::format_seconds(step.ended.time_since_epoch()) : "",
                    escape_line(step.title)});
  }
  std::istringstream lines(format_headerless_table(rows));
  std::string line;
  for (std::size_t i = 0; std::getline(lines, line); ++i) {
    std::cout << line << "\n";
    if (!result.steps[i].done) print_conditions(result.steps[i]);
  }
  for (const auto& refused : result.refused)
    std::cout << "  refused: " << escape_line(refused) << "\n";
}

// Prints the run's result and, if it did not pass, how to reproduce it.
void print_verdict(const RunArguments& a, const guide::LabResult& result,
                   const record::RunHeader& header) {
  if (result.passed()) {
    const auto goals = std::ranges::count_if(
        result.steps, [](const guide::StepResult& step) { return !step.lines.empty(); });
    if (goals == 0) std::cout << "\nfinished; it has no goals to pass\n";
    else
      std::cout << "\npassed the goals of "
                << strings::format_integer(static_cast<std::uint64_t>(goals), "step") << "\n";
    return;
  }
  std::string line = rerun_command(a.lab, header);
  if (!a.script.empty()) line += " --script " + strings::shell_quote(a.script);
  if (!a.length.empty()) line += " --for " + a.length;
  if (a.watch_only) line += " --watch-only";
  std::cout << "\nnot passed: " << escape_line(result.failure_reason()) << "\n"
            << escape_line(line) << "\n";
}

record::RunHeader make_run_header(const RunArguments& a, const guide::Lab& lab,
                                  const world::World& world, std::uint64_t seed) {
  record::RunHeader header;
  header.program = app::program_version();
  header.lab = lab.name;
  header.lab_text = lab.text;
  header.world = a.world;
  header.seed = seed;
  header.settings = a.settings;
  core::parse(a.level, header.level);
  header.nodes = world.nodes();
  return header;
}

// A world with gateways runs until it is stopped; the lab's steps are skipped.
void serve_until_stopped(const RunArguments& a, guide::Lab& lab, guide::RunOptions& options) {
  if (a.world != "loopback")
    throw world::BadCommand("gateways need real sockets: add --world loopback");
  lab.steps.clear();
  if (a.challenge == 0) lab.challenges.clear();
  if (a.length.empty()) options.until = std::chrono::hours(24 * 365);
}

void open_gateways(const RunArguments& a, gateways::Gateways& gateways) {
  for (const auto& request : a.gateways) {
    const auto status = gateways.open(gateways::parse_open_request(request));
    std::string where;
    for (const auto& address : status.addresses) where += " " + address;
    std::cout << "gateway " << status.protocol << " open at" << where
              << (status.node.empty() ? "" : ", to " + escape_line(status.node)) << std::endl;
  }
}

// Throws what opening the gateways would throw, such as for a port that is in use.
void try_gateways(const RunArguments& a, const world::System& system, std::uint64_t seed) {
  world::LoopbackWorld trial(system, seed);
  gateways::Gateways gateways(trial, system.gateway);
  for (const auto& request : a.gateways) gateways.open(gateways::parse_open_request(request));
}

void print_stalls(const world::World& world) {
  constexpr auto kWorthSaying = std::chrono::milliseconds(200);
  const auto* const loopback = dynamic_cast<const world::LoopbackWorld*>(&world);
  if (loopback == nullptr || loopback->stalled() < kWorthSaying) return;
  std::cout << "\nThis machine stalled for " << strings::format_seconds(loopback->stalled())
            << ". The times above leave that out.\n";
}

void print_gateway_stats(const gateways::Gateways& gateways) {
  for (const auto& status : gateways.status())
    std::cout << "gateway " << status.protocol << ": " << strings::format_integer(status.asked)
              << " operations"
              << (status.cut_off == 0
                      ? ""
                      : ", " + strings::format_integer(status.cut_off) + " connections dropped")
              << (status.refused == 0 ? ""
                                      : ", " + strings::format_integer(status.refused) +
                                            " cross-site requests refused")
              << "\n";
}

// A run is written as it goes, so --force has to delete the earlier run first.
void make_room_for_recording(const RunArguments& a) {
  if (a.record.empty()) return;
  const std::vector<std::string> inputs{a.lab, a.script};
  exports::check_outputs(record::run_file_paths(a.record), {.replace = a.force, .inputs = inputs});
  if (a.world == "loopback") {
    const std::string disks = a.record + ".disks";
    exports::check_outputs({disks}, {.replace = true, .inputs = inputs, .is_folder = true});
    if (a.force)
      exports::remove_own_files(disks, [](const std::string& name) {
        return exports::name_matches(name, "node-+([0-9]).disk?(.next)");
      });
  }
  if (a.force) record::remove_run_file(a.record);
}

std::unique_ptr<world::World> make_world(const RunArguments& a, const world::System& system,
                                         std::uint64_t seed) {
  if (a.world != "loopback") return std::make_unique<world::SimulatedWorld>(system, seed);
  // A recorded run keeps its disks next to its file.
  return std::make_unique<world::LoopbackWorld>(system, seed,
                                                a.record.empty() ? "" : a.record + ".disks");
}

const guide::Challenge* find_challenge(const guide::Lab& lab, std::size_t number) {
  if (number == 0) return nullptr;
  if (lab.challenges.empty()) throw guide::BadLab("this lab has no challenges");
  if (number > lab.challenges.size())
    throw guide::BadLab("this lab has " + std::to_string(lab.challenges.size()) +
                        (lab.challenges.size() == 1 ? " challenge" : " challenges"));
  return &lab.challenges[number - 1];
}

void print_goal_checklist(const std::vector<guide::StepProgress::GoalStatus>& lines, bool wanted) {
  for (const auto& line : lines)
    std::cout << (line.done == wanted ? "  [x] " : "  [ ] ") << (wanted ? "" : "never ")
              << escape_line(line.text) << "  now " << escape_line(line.now) << "\n";
}

void print_incident(const guide::Challenge& challenge, std::uint64_t seed,
                    const guide::IncidentStatus& incident) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& [at, text] : guide::incident_timeline(challenge, seed, incident))
    rows.push_back({"  " + strings::format_seconds(at.time_since_epoch()), escape_line(text)});
  std::cout << format_headerless_table(rows);
  for (std::size_t i = 0; i < incident.harm.size(); ++i)
    std::cout << "  " << escape_line(challenge.harm[i].goal) << ": "
              << guide::harm_text(challenge.harm[i], incident.harm[i]) << "\n";
}

int print_attempt(const guide::Challenge& challenge, std::uint64_t seed,
                  const guide::AttemptResult& result) {
  const guide::AttemptStatus& status = result.status;
  std::cout << "challenge: " << escape_line(challenge.title) << "\n";
  if (status.incident) print_incident(challenge, seed, *status.incident);
  print_goal_checklist(status.goals, true);
  print_goal_checklist(status.limits, false);
  if (status.answer)
    std::cout << "  answer: " << escape_line(challenge.bugs[*status.answer].text) << "\n";
  for (const auto& refused : result.refused)
    std::cout << "  refused: " << escape_line(refused) << "\n";
  if (result.won()) {
    std::cout << "\nwon after " << strings::format_seconds(status.ended.time_since_epoch());
    if (status.score) std::cout << ", score: " << guide::score_text(challenge.score, *status.score);
    std::cout << "\n";
    return kValid;
  }
  std::cout << "\nnot won" << (status.why.empty() ? "" : ": " + escape_line(status.why)) << "\n";
  return result.stopped ? kInterrupted : kInvalid;
}

// Of the business rules, and of the checks for doubled effects, lost updates and dual writes.
void print_alerts(const world::World& world, const outcome::Account& account,
                  const review::KeptEvents& alerts) {
  for (const world::Rule& rule : world.system().rules)
    if (rule.type == world::Rule::Type::max_lag)
      if (const core::Duration lag =
              check::longest_lags(account, core::kStart, world.now())[rule.subscriber];
          lag > rule.lag)
        std::cout << "\nalert: The rule \"" << escape_line(rule.text())
                  << "\" is broken. A message has waited " << strings::format_duration(lag)
                  << ".\n";
  for (const auto& check : world.effect_checks())
    if (const auto* const alert = alerts.find(record::EventKind::note, check->name()))
      std::cout << "\nalert at " << strings::format_seconds(alert->event.at.time_since_epoch())
                << ": " << escape_line(alert->text()) << "\n";
}

int execute_lab(const RunArguments& given) {
  RunArguments a = given;
  guide::Lab lab = catalog::load_lab(a.lab);
  if (!lab.rules_error.empty())
    std::cerr << "faultline: the rules are not checked. " << escape_text(lab.rules_error) << "\n";
  const std::uint64_t seed = a.has_seed ? a.seed : lab.seed;
  if (lab.is_incident() && a.challenge == 0 && a.gateways.empty()) a.challenge = 1;
  const guide::Challenge* const challenge = find_challenge(lab, a.challenge);
  if (challenge != nullptr) {
    const auto its = guide::settings_of(*challenge, seed);
    a.settings.insert(a.settings.begin(), its.begin(), its.end());
  }
  guide::apply_settings(lab.system, a.settings);
  guide::RunOptions options;
  options.do_commands = !a.watch_only;
  if (!a.length.empty()) core::parse(a.length, options.until.emplace());
  if (!a.script.empty()) {
    options.script = read_script(a.script);
    // An empty script means that no commands should run.
    if (options.script.empty()) options.do_commands = false;
  }
  if (a.world == "loopback" && a.speed > 0)
    return report_error(kUsage,
                        "--speed applies only to simulated runs: loopback runs in real time");
  if (!a.gateways.empty()) serve_until_stopped(a, lab, options);
  // A run that cannot start must not cost the earlier recording, or leave an empty one.
  if (!a.gateways.empty() && !a.record.empty()) try_gateways(a, lab.system, seed);
  make_room_for_recording(a);
  const auto hosting = make_world(a, lab.system, seed);
  world::World& world = *hosting;

  const InterruptGuard interruptible;
  guide::LabState facts(world.nodes());
  facts.limit_retention(guide::retention_for(lab, challenge));
  world.add_listener(&facts);
  review::KeptEvents alerts([](const record::Event& event) {
    return event.kind == record::EventKind::note && event.value == 1;
  });
  if (!world.effect_checks().empty()) world.add_listener(&alerts);
  std::uint64_t memory = 0;
  core::parse(a.memory, memory);
  record::Recording recording(make_run_header(a, lab, world, seed), memory);
  recording.wall_start(std::chrono::system_clock::now());
  std::unique_ptr<record::RunStore> store;
  if (!a.record.empty()) {
    record::RunStore::Options how{.write_only = true, .tables = outcome::make_table_builder};
    if (!a.record_limit.empty()) core::parse(a.record_limit, how.limit);
    store = std::make_unique<record::RunStore>(recording, a.record, how);
    world.add_listener(&recording);
  }
  std::cout << format_run_header(recording.header()) << std::endl;
  std::optional<gateways::Gateways> gateways;
  if (!a.gateways.empty())
    open_gateways(a,
                  gateways.emplace(dynamic_cast<world::LoopbackWorld&>(world), lab.system.gateway));
  guide::LabResult result;
  guide::AttemptResult attempt;
  {
    RunPacer pace(a.speed, ::isatty(STDERR_FILENO) != 0, store.get());
    options.watch = [&](const guide::LabState& now) { return pace(now); };
    options.interrupted = [] { return interrupted.load(); };
    if (challenge != nullptr)
      attempt = guide::run_challenge(*challenge, seed, world, facts, options);
    else result = guide::run_lab(lab, world, facts, options);
  }
  if (challenge != nullptr) {
    const int verdict = print_attempt(*challenge, seed, attempt),
              store_status = store ? close_run_file(*store, recording) : kValid;
    return store_status != kValid ? store_status : verdict;
  }
  if (gateways) result.stopped = false;  // Ctrl+C is how such a run ends.
  std::cout << format_summary(facts) << (result.steps.empty() ? "" : "\n");
  print_steps(result);
  print_alerts(world, facts.account(), alerts);
  if (!result.violation.empty())
    std::cout << "\nviolation" << (result.violation_expected ? ", as the lab expects: " : ": ")
              << escape_text(result.violation) << "\n";
  std::cout << "\n" << format_counts(facts, world.event_count());
  if (gateways) print_gateway_stats(*gateways);
  print_stalls(world);
  print_verdict(a, result, recording.header());
  if (store)
    if (const int code = close_run_file(*store, recording); code != kValid) return code;
  if (result.stopped) return kInterrupted;
  return result.passed() ? kValid : kInvalid;
}

}  // namespace

int run_lab_command(const RunArguments& arguments) {
  try {
    return execute_lab(arguments);
  } catch (const guide::BadLab& bad) {
    return report_error(kUsage, bad.what());
  } catch (const world::BadCommand& bad) {
    return report_error(kUsage, bad.what());
  } catch (const world::OsError& error) {
    return report_error(kCannotWrite, error.what());
  } catch (const record::StoreError& error) {
    return report_error(kCannotWrite, error.what());
  }
}

}  // namespace cli
