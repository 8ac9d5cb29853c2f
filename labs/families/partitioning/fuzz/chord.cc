// A ring of a few or many peers under every fault.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario chord_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  constexpr core::Duration kPace = std::chrono::milliseconds(300);
  world::Group peers{
      "peers", require_kind("chord"), pick_random<std::size_t>(rng, {3, 8, 12}), {}, {}};
  peers.settings = {{"copies", pick_random(rng, {"1", "3"})}};
  world::Group users{"users", require_kind("users"), 1, {"peers"}, {}};
  users.settings = {
      {"rate", "30"}, {"keys.count", "20"}, {"mix.reads", "0.5"}, {"mix.deletes", "0.1"}};
  check::Scenario draw = make_scenario({peers, users}, kPace, rng, flaws);
  draw.faults = faults_not_targeting_leader(kPace);
  draw.promises = {};
  draw.converge = std::chrono::seconds(10);
  return draw;
}

}  // namespace catalog
