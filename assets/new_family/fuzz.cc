// The targets of `faultline fuzz`. For each seed, a target draws a system and the faults that may
// hit it.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario token_ring_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const auto count = pick_random<std::size_t>(rng, {3, 4, 5});
  world::Group ring{"ring", find_kind("token-ring"), count, {}, {}};
  ring.settings = {{"hold", "50ms"}};
  check::Scenario scenario = make_scenario({ring}, std::chrono::milliseconds(100), rng, flaws);
  scenario.unserved = {"starved"};  // Once the faults are healed, no node may stay in this role.
  return scenario;
}

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back(
      {.name = "token-ring", .draw = token_ring_scenario, .flaws = flaws_of({"token-ring"})});
}

}  // namespace catalog
