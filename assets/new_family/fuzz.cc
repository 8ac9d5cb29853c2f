// The targets of `faultline fuzz`. For each seed, a target draws a system and the faults that may hit it.
#include "labs/analysis/fuzz/draws.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Draw draw_token_ring(core::Rng& rng, const std::vector<std::string>& flaws) {
  world::Group ring{"ring", find_kind("token-ring"), pick<std::size_t>(rng, {3, 4, 5}), {}, {}};
  ring.settings = {{"hold", "50ms"}};
  check::Draw draw = draw_of({ring}, std::chrono::milliseconds(100), rng, flaws);
  draw.unserved = {"starved"};  // Once the faults are healed, no node may stay in this role.
  return draw;
}

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "token-ring", .draw = draw_token_ring, .flaws = flaws_of({"token-ring"})});
}

}  // namespace catalog
