#include "labs/analysis/fuzz/draws.h"

namespace catalog {

check::DrawFunction draw_raft, draw_paxos, draw_pbft, draw_synod, draw_broadcast;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "raft", .draw = draw_raft, .flaws = flaws_of({"raft"})});
  targets.push_back({.name = "paxos", .draw = draw_paxos, .flaws = flaws_of({"paxos"})});
  targets.push_back({.name = "pbft", .draw = draw_pbft, .flaws = flaws_of({"pbft", "pbft-client"})});
  targets.push_back({.name = "synod", .draw = draw_synod, .flaws = flaws_of({"proposer", "acceptor"})});
  targets.push_back({.name = "broadcast", .draw = draw_broadcast, .flaws = own_flaws_of({"broadcast"}, "raft")});
}

}  // namespace catalog
