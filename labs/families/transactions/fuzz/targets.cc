#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator indexes_scenario, spanner_scenario, transactions_scenario,
    three_phase_scenario, sagas_scenario, replicated_transactions_scenario,
    replicated_sagas_scenario, replicated_indexes_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "indexes", .draw = indexes_scenario, .flaws = flaws_of({"table"})});
  targets.push_back({.name = "spanner",
                     .model = check::Model::list_append,
                     .draw = spanner_scenario,
                     .flaws = {"understate_error", "no_commit_wait", "keep_lease", "no_drain"}});
  targets.push_back({.name = "transactions",
                     .model = check::Model::list_append,
                     .draw = transactions_scenario,
                     .flaws = own_flaws_of({"database"}, "raft")});
  targets.push_back({.name = "three-phase",
                     .model = check::Model::list_append,
                     .draw = three_phase_scenario,
                     .flaws = {"unlogged_votes", "abort_after_vote", "early_release"}});
  targets.push_back({.name = "sagas",
                     .model = check::Model::list_append,
                     .draw = sagas_scenario,
                     .flaws = flaws_of({"saga"})});
  targets.push_back({.name = "replicated-transactions",
                     .model = check::Model::list_append,
                     .draw = replicated_transactions_scenario,
                     .flaws = own_flaws_of({"database"}, "raft")});
  targets.push_back({.name = "replicated-sagas",
                     .model = check::Model::list_append,
                     .draw = replicated_sagas_scenario,
                     .flaws = flaws_of({"saga"})});
  targets.push_back({.name = "replicated-indexes",
                     .draw = replicated_indexes_scenario,
                     .flaws = flaws_of({"table"})});
}

}  // namespace catalog
