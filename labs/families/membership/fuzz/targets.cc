#include "labs/analysis/fuzz/draws.h"

namespace catalog {

check::DrawFunction draw_membership, draw_gossip, draw_discovery;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "membership", .draw = draw_membership, .flaws = flaws_of({"member"})});
  targets.push_back({.name = "gossip", .draw = draw_gossip, .flaws = flaws_of({"gossip"})});
  targets.push_back({.name = "discovery", .draw = draw_discovery, .flaws = flaws_of({"registry"})});
}

}  // namespace catalog
