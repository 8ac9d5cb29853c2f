#include "labs/analysis/desk/run.h"

#include <algorithm>

#include "labs/analysis/desk/witness.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "mechanisms/core/text.h"

namespace desk {
namespace {

using namespace std::chrono_literals;

world::System system_of(std::size_t transactions, const Level& level) {
  world::Group database{"database", catalog::require_kind("database"), 1, {}, {}};
  database.settings = {{"control", level.control},
                       {"isolation", level.isolation},
                       {"write_conflicts", "at-write"},
                       {"pause", "0"},
                       {"patience", "1h"},
                       {"attempts", "1"},
                       {"collect", "1h"},
                       {"accounts", "0"}};
  world::Group clients{"clients", catalog::require_kind("transaction-client"), transactions, {"database"}, {}};
  clients.settings = {{"active", "false"}, {"timeout", "1h"}, {"give_up", "1h"}};
  world::System system;
  system.groups = {database, clients};
  system.link.delay = 1us;
  return system;
}

// A client's admin command: each step at its time. A transaction with no commit or rollback stays open.
std::string words_of(const Script& script, std::size_t who) {
  std::string all = "txn";
  for (std::size_t i = 0; i < script.steps.size(); ++i) {
    if (script.steps[i].who != who) continue;
    all += " at " + core::text(moment_of(i));
    if (script.steps[i].words == "commit") return all;
    all += " " + script.steps[i].words;
    if (script.steps[i].words == "rollback") return all;
  }
  return all + " at 30m";
}

}  // namespace

Result run(const Script& script, const Level& level) {
  check(script);
  const std::size_t transactions = script.transactions();
  world::SimulatedWorld world(system_of(transactions, level), 1);
  Witness witness(script, world.nodes());
  world.listen(&witness);
  const auto tell = [&](std::size_t who, const std::string& words) {
    world.apply("tell C" + std::to_string(who + 1) + " " + words);
  };
  std::string given;
  for (const auto& [key, value] : script.given) given += " put " + key + " " + value;
  // Let the clients discover the database first, or their first step would be delayed.
  for (std::size_t i = 0; i < transactions; ++i) tell(i, "txn" + (i == 0 && !given.empty() ? given : " get nothing"));
  world.run_for(1s);
  witness.begin(world.now());
  for (std::size_t i = 0; i < transactions; ++i) tell(i, words_of(script, i));
  const core::Time start = world.now();
  for (std::size_t i = 0; i < script.steps.size(); ++i) {
    world.run_until(start + moment_of(i) + kMoment / 2);
    witness.end_moment();
  }
  return witness.result();
}

std::string found_text(const Step& step, const StepResult& result) {
  const bool scans = step.words.starts_with("scan ");
  if (result.state != StepResult::State::done || (!scans && !step.words.starts_with("get "))) return "";
  std::string all;
  for (const Found& one : result.found) all += (all.empty() ? "" : " ") + (scans ? one.key + "=" : "") + one.value;
  return all.empty() ? "nothing" : all;
}

}  // namespace desk
