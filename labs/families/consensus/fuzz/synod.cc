// Proposers that compete for decree after decree, under every fault: only one value is ever chosen
// for each.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario synod_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const world::Group acceptors{
      "acceptors", require_kind("synod"), pick_random<std::size_t>(rng, {3, 4, 5}), {}, {}};
  const world::Group proposers{"proposers",
                               require_kind("synod"),
                               3,
                               {"acceptors"},
                               {{"decree_every", "200ms"}, {"retry", "20ms..80ms"}}};
  check::Scenario draw =
      make_scenario({acceptors, proposers}, std::chrono::milliseconds(100), rng, flaws);
  draw.faults.push_back({"crash P1", "restart all"});
  draw.faults.push_back({"partition P2 | $$", "heal"});
  draw.unserved = {"preparing", "proposing"};
  draw.converge = std::chrono::milliseconds(4700);  // Not in step with the decrees.
  return draw;
}

}  // namespace catalog
