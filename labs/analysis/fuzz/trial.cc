#include "labs/analysis/fuzz/trial.h"

#include <set>

#include "labs/analysis/check/transaction.h"
#include "labs/analysis/fuzz/fault_injector.h"
#include "labs/analysis/trials/trial_run.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/audit.h"

namespace check {
namespace {

using namespace std::chrono_literals;
using Endpoints = std::map<std::string, outcome::Requests>;

constexpr core::Duration kDowntime = 1s;  // Nothing that was sent before the crash arrives after.
constexpr core::Duration kReadTime = 6s;  // For elections, and then for reads of the old keys.
constexpr core::Duration kSettleTime = 10s;  // For elections, and for relays to catch up.
constexpr core::Duration kReadBackGap = 5ms;
constexpr std::size_t kMaxReadBacks = 1000;
constexpr core::Duration kWindow = 2s;  // Over which a share of failed requests is measured.
constexpr double kTolerance = 0.1;      // Some requests are refused by design, and by chance.

void give_command(world::World& world, const std::string& command) {
  apply_if_possible(world, world::parse_command(command));
}

// Empty unless the key is one of an audited store, and a command can name it.
std::string read_back_command(const Trial& trial, const std::string& key) {
  const auto reader = trial.readers.find(key.substr(0, key.find('/')));
  if (reader == trial.readers.end() || key.find_first_of(" \t\n\"';#") != key.npos) return "";
  return "send " + std::to_string(reader->second) + " " + std::string(interfaces::kReadBack) + " " +
         key;
}

std::vector<std::string> audited_writes(const Operation& operation) {
  if (is_read(operation)) return {};
  if (operation.function != core::Function::txn) return {operation.key};
  std::vector<std::string> keys;
  for (const RegisterStep& step : parse_statements(operation.value))
    if (step.writes()) keys.push_back(operation.key + step.name);
  return keys;
}

// The latest writes come first: they are the most likely to be lost.
std::vector<std::string> read_back_commands(const Trial& trial, const History& history) {
  std::vector<std::string> commands;
  std::set<std::string> keys;
  const std::vector<Operation>& operations = history.operations();
  for (auto write = operations.rbegin();
       write != operations.rend() && commands.size() < kMaxReadBacks; ++write)
    for (const std::string& key : audited_writes(*write))
      if (std::string command = read_back_command(trial, key);
          !command.empty() && keys.insert(key).second)
        commands.push_back(std::move(command));
  return commands;
}

void cut_power(const Trial& trial, world::SimulatedWorld& world, const History& history) {
  give_command(world, "crash " + strings::join(trial.power_cut, " "));
  if (!trial.readers.empty()) give_command(world, "load off");
  world.run_for(kDowntime);
  give_command(world, "mark quiet");
  give_command(world, "restart all");
  if (trial.readers.empty()) return world.run_for(kReadTime);
  world.run_for(kSettleTime);
  for (const std::string& command : read_back_commands(trial, history)) {
    give_command(world, command);
    world.run_for(kReadBackGap);
  }
  world.run_for(kWindow);
}

Endpoints measure_endpoints(const Trial& trial, world::SimulatedWorld& world) {
  outcome::Account account(world.nodes(), {.measures_nodes = false});
  world.add_listener(&account);
  world.run_for(kWindow);
  world.remove_listener(&account);
  Endpoints endpoints;
  for (const std::string& name : trial.endpoints) {
    outcome::RequestFilter filter{.endpoints = {name}};
    if (name == core::kStoreRequests)
      filter.endpoints = {std::string(outcome::kReads), std::string(outcome::kWrites)};
    endpoints[name] = account.requests(core::kStart, core::Time::max(), filter);
  }
  return endpoints;
}

std::vector<std::string> deadline_commands(const Trial& trial, core::Duration deadline) {
  std::vector<std::string> commands;
  for (const std::string& setting : trial.deadline_settings)
    commands.push_back("set " + setting + "=" + core::text(deadline));
  return commands;
}

std::vector<std::string> calm_commands(const Trial& trial) {
  std::vector<std::string> commands = deadline_commands(trial, trial.deadline / 2);
  commands.emplace_back("mark calm");
  return commands;
}

std::vector<std::string> loss_commands(const Trial& trial) {
  std::vector<std::string> commands = deadline_commands(trial, trial.deadline);
  commands.push_back("crash " + std::to_string(trial.lost_node));
  return commands;
}

std::string lose_node(const Trial& trial, world::SimulatedWorld& world, core::Duration patience) {
  for (const std::string& command : calm_commands(trial)) give_command(world, command);
  Endpoints before = measure_endpoints(trial, world), now;
  for (const std::string& command : loss_commands(trial)) give_command(world, command);
  std::vector<std::string> waiting = trial.endpoints;
  std::erase_if(waiting, [&](const std::string& name) { return before[name].answered() == 0; });
  for (core::Duration waited{}; waited < patience && !waiting.empty(); waited += kWindow) {
    now = measure_endpoints(trial, world);
    std::erase_if(waiting, [&](const std::string& name) {
      return now[name].answered() > 0 &&
             now[name].failed_share() <= before[name].failed_share() + kTolerance;
    });
  }
  for (const std::string& name : waiting)
    if (now[name].failed > 0)
      return core::text(patience) + " after " + world.nodes()[trial.lost_node - 1].name +
             " crashed, `" + name + "` requests still fail: " + now[name].reason;
  return "";
}

class NotedRun final : public TrialRun {
 public:
  NotedRun(world::SimulatedWorld& world, outcome::Account& account, Timetable& given)
      : world_(world), account_(account), given_(given) {}

  bool give(const std::string& command) override try {
    world_.apply(command);
    given_.emplace(world_.now() - core::kStart, command);
    return true;
  } catch (const world::BadCommand&) {
    return false;
  }
  void run_for(core::Duration time) override {
    world_.run_for(time);
    account_.advance_time(world_.now());
  }
  const world::World& world() const override { return world_; }
  const outcome::Account& account() const override { return account_; }

 private:
  world::SimulatedWorld& world_;
  outcome::Account& account_;
  Timetable& given_;
};

// A queue may take half a minute to deliver a dead subscriber's messages again.
std::string await_fresh_subscribers(TrialRun& run) {
  std::string behind;
  for (int round = 0; round < 12; ++round) {
    run.run_for(5s);
    Lags lags = longest_lags(run.account(), run.world().now() - 5s, run.world().now());
    behind.clear();
    for (const world::Rule& rule : run.world().system().rules)
      if (lags[rule.subscriber] > rule.lag)
        behind = "a minute after everything was healed, `" + rule.subscriber + "` is " +
                 strings::format_number(core::to_ms(lags[rule.subscriber]) / 1000) + " s behind";
    if (behind.empty()) break;
  }
  return behind;
}

}  // namespace

std::string try_rules(const Trial& trial, world::SimulatedWorld& world, outcome::Account& account,
                      Timetable& given) {
  NotedRun run(world, account, given);
  const std::string behind = trial.checks_lags ? await_fresh_subscribers(run) : "";
  run.give("load off");
  if (behind.empty() && wait_for_quiet(run)) read_final_values(run);
  return behind;
}

std::string run_trial(const Trial& trial, world::SimulatedWorld& world, const History& history,
                      core::Duration patience) {
  if (trial.power_cut.empty()) return lose_node(trial, world, patience);
  cut_power(trial, world, history);
  return "";
}

std::string trial_as_lab_steps(const Trial& trial, core::Duration patience, const std::string& key,
                               const std::string& verdict) {
  const auto step = [](const std::string& title, const std::string& commands, core::Duration length,
                       const std::string& conditions) {
    return "\n## " + title + "\n\n```do\n" + commands +
           "\n```\n\n```until\nelapsed >= " + core::text(length) + "\n" + conditions + "```\n";
  };
  const std::string crash = "crash " + strings::join(trial.power_cut, " ");
  if (!trial.readers.empty())
    return step("The power fails", crash + "\nload off", kDowntime, "") +
           step("Everything restarts", "mark quiet\nrestart all", kSettleTime, "") +
           step("Nothing may be lost", "mark audit\n" + read_back_command(trial, key), kWindow,
                verdict);
  if (!trial.power_cut.empty())
    return step("The power fails", crash, kDowntime, "") +
           step("Nothing may be lost", "mark quiet\nrestart all", kReadTime, verdict);
  return step("All is well", strings::join(calm_commands(trial), "\n"), kWindow, "") +
         step("A node is lost", strings::join(loss_commands(trial), "\n"), patience - kWindow, "") +
         step("The others must serve", "mark failed over", kWindow,
              "ops failed == 0\nops unknown == 0\n" + verdict);
}

}  // namespace check
