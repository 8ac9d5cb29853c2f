#include "labs/analysis/fuzz/draws.h"

namespace catalog {

check::DrawFunction draw_indexes, draw_spanner, draw_transactions, draw_three_phase, draw_sagas, draw_replicated_transactions,
    draw_replicated_sagas, draw_replicated_indexes;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "indexes", .draw = draw_indexes, .flaws = flaws_of({"table"})});
  targets.push_back({.name = "spanner",
                     .model = check::Model::list_append,
                     .draw = draw_spanner,
                     .flaws = {"understate_error", "no_commit_wait", "keep_lease", "no_drain"}});
  targets.push_back({.name = "transactions",
                     .model = check::Model::list_append,
                     .draw = draw_transactions,
                     .flaws = own_flaws_of({"database"}, "raft")});
  targets.push_back({.name = "three-phase",
                     .model = check::Model::list_append,
                     .draw = draw_three_phase,
                     .flaws = {"unlogged_votes", "impatient_voters", "early_release"}});
  targets.push_back({.name = "sagas", .model = check::Model::list_append, .draw = draw_sagas, .flaws = flaws_of({"saga"})});
  targets.push_back({.name = "replicated-transactions",
                     .model = check::Model::list_append,
                     .draw = draw_replicated_transactions,
                     .flaws = own_flaws_of({"database"}, "raft")});
  targets.push_back({.name = "replicated-sagas",
                     .model = check::Model::list_append,
                     .draw = draw_replicated_sagas,
                     .flaws = flaws_of({"saga"})});
  targets.push_back({.name = "replicated-indexes", .draw = draw_replicated_indexes, .flaws = flaws_of({"table"})});
}

}  // namespace catalog
