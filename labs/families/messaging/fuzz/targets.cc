#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator log_scenario, queue_scenario, exactly_once_scenario, ledger_scenario,
    fork_join_scenario, actors_scenario, pubsub_scenario;

namespace {

std::vector<std::string> exactly_once_flaws() {
  return {
      "skip_abort",       "act_before_replicated", "accept_late_writes", "serve_open_transactions",
      "ignore_rejection", "skip_to_watermark",     "ignore_committed"};
}

std::vector<std::string> log_flaws() {
  auto flaws = own_flaws_of({"broker", "consumer", "controller"}, "raft");
  for (const auto& flaw : exactly_once_flaws()) std::erase(flaws, flaw);
  return flaws;
}

}  // namespace

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "log", .draw = log_scenario, .flaws = log_flaws()});
  targets.push_back({.name = "queue", .draw = queue_scenario, .flaws = flaws_of({"queue"})});
  targets.push_back(
      {.name = "exactly-once", .draw = exactly_once_scenario, .flaws = exactly_once_flaws()});
  targets.push_back({.name = "ledger", .draw = ledger_scenario, .flaws = flaws_of({"ledger"})});
  targets.push_back(
      {.name = "fork-join", .draw = fork_join_scenario, .flaws = flaws_of({"fork-join"})});
  targets.push_back({.name = "actors", .draw = actors_scenario, .flaws = flaws_of({"actor-host"})});
  targets.push_back(
      {.name = "pubsub", .draw = pubsub_scenario, .flaws = flaws_of({"topic-broker"})});
}

}  // namespace catalog
