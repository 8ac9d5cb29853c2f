// Ranges in three zones, whose copies are rebalanced and replaced while nodes and whole zones fail.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario zones_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  world::Group stores{"stores",
                      require_kind("ranges"),
                      pick_random<std::size_t>(rng, {4, 5, 6}),
                      {},
                      {{"copies", "3"}, {"rebalance", "100ms"}, {"replace_after", "500ms"}}};
  stores.place = {{core::Region::ireland}};
  const world::Group users{"users", require_kind("users"), 1, {"stores"}, {{"rate", "20"}}};
  check::Scenario draw = make_scenario({stores, users}, std::chrono::milliseconds(100), rng, flaws);
  draw.faults.insert(draw.faults.end(),
                     {{"crash eu-west-1b", "restart all"}, {"isolate eu-west-1c", "heal"}});
  draw.converge = std::chrono::seconds(10);
  return draw;
}

}  // namespace catalog
