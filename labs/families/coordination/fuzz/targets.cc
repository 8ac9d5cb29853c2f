#include "labs/analysis/fuzz/draws.h"

namespace catalog {

check::DrawFunction draw_coordination, draw_election, draw_lease_election;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "coordination",
                     .draw = draw_coordination,
                     .flaws = own_flaws_of({"coordination", "lock-client", "locked-store"}, "raft")});
  targets.push_back({.name = "election", .draw = draw_election, .flaws = flaws_of({"elector"})});
  targets.push_back({.name = "lease-election", .draw = draw_lease_election, .flaws = flaws_of({"lease-elector"})});
}

}  // namespace catalog
