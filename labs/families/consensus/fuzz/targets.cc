#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator raft_scenario, paxos_scenario, pbft_scenario, synod_scenario,
    broadcast_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "raft", .draw = raft_scenario, .flaws = flaws_of({"raft"})});
  targets.push_back({.name = "paxos", .draw = paxos_scenario, .flaws = flaws_of({"paxos"})});
  targets.push_back({.name = "pbft", .draw = pbft_scenario, .flaws = flaws_of({"pbft"})});
  targets.push_back({.name = "synod", .draw = synod_scenario, .flaws = flaws_of({"synod"})});
  targets.push_back({.name = "broadcast",
                     .draw = broadcast_scenario,
                     .flaws = own_flaws_of({"broadcast"}, "raft")});
}

}  // namespace catalog
