#include "labs/analysis/desk/run_script.h"

#include <algorithm>

#include "labs/analysis/desk/script_observer.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "mechanisms/core/text.h"

namespace desk {
namespace {

using namespace std::chrono_literals;

world::System make_system(std::size_t transactions, const IsolationLevel& level) {
  world::Group database{"database", catalog::require_kind("database"), 1, {}, {}};
  database.settings = {{"control", level.control},      {"isolation", level.isolation},
                       {"write_conflicts", "at-write"}, {"pause", "0"},
                       {"attempt_timeout", "1h"},       {"attempts", "1"},
                       {"gc_interval", "1h"},           {"accounts", "0"}};
  world::Group clients{"clients", catalog::require_kind("users"), transactions, {"database"}, {}};
  clients.settings = {
      {"active", "false"}, {"to.database.attempt_timeout", "1h"}, {"deadline", "1h"}};
  world::System system{.machine = world::ideal_machine()};
  system.groups = {database, clients};
  system.link.delay = 1us;
  return system;
}

// A client's admin command: each step at its time. A transaction with no commit or rollback stays
// open.
std::string client_command(const Script& script, std::size_t who) {
  std::string command = "txn";
  for (std::size_t i = 0; i < script.steps.size(); ++i) {
    if (script.steps[i].who != who) continue;
    command += " at " + core::text(step_time(i));
    if (script.steps[i].words == "commit") return command;
    command += " " + script.steps[i].words;
    if (script.steps[i].words == "rollback") return command;
  }
  return command + " at 30m";
}

}  // namespace

ScriptResult run_script(const Script& script, const IsolationLevel& level) {
  validate_script(script);
  const std::size_t transactions = script.transaction_count();
  world::SimulatedWorld world(make_system(transactions, level), 1);
  ScriptObserver witness(script, world.nodes());
  world.add_listener(&witness);
  const auto tell = [&](std::size_t who, const std::string& command) {
    world.apply("send C" + std::to_string(who + 1) + " " + command);
  };
  std::string given;
  for (const auto& [key, value] : script.given) given += " put " + key + " " + value;
  // Let the clients discover the database first, or their first step would be delayed.
  for (std::size_t i = 0; i < transactions; ++i)
    tell(i, "txn" + (i == 0 && !given.empty() ? given : " get nothing"));
  world.run_for(1s);
  witness.begin(world.now());
  for (std::size_t i = 0; i < transactions; ++i) tell(i, client_command(script, i));
  const core::Time start = world.now();
  for (std::size_t i = 0; i < script.steps.size(); ++i) {
    world.run_until(start + step_time(i) + kMoment / 2);
    witness.finish_step();
  }
  return witness.result();
}

std::string format_read_values(const Step& step, const StepResult& result) {
  const bool scans = step.words.starts_with("scan ");
  if (result.state != StepResult::State::done || (!scans && !step.words.starts_with("get ")))
    return "";
  std::string text;
  for (const ReadValue& read_value : result.found)
    text += (text.empty() ? "" : " ") + (scans ? read_value.key + "=" : "") + read_value.value;
  return text.empty() ? "nothing" : text;
}

}  // namespace desk
