// A leaderless cluster with a copy in each zone of two regions, while zones fail and lose contact with each other.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario local_quorums_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  world::Group nodes{"nodes",
                     require_kind("dynamo"),
                     pick_random<std::size_t>(rng, {6, 8}),
                     {},
                     {{"n", "6"},
                      {"quorum", "local"},
                      {"timeout", "150ms"},
                      {"max_suspect", "1s"},
                      {"read_repair", pick_random(rng, {"0", "1"})}}};
  world::Group users{"users",
                     require_kind("users"),
                     4,
                     {"nodes"},
                     {{"rate", "10"}, {"keys.count", "3"}, {"mix.reads", "0.5"}}};
  nodes.place = users.place = {{core::Region::ireland}, {core::Region::frankfurt}};
  check::Scenario draw = make_scenario({nodes, users}, std::chrono::milliseconds(100), rng, flaws);
  draw.faults.insert(draw.faults.end(), {{"crash eu-west-1a", "restart all"},
                                         {"isolate eu-central-1", "heal"},
                                         {"partition N1 | N3,N5", "heal"},
                                         {"partition N4 | N2,N6", "heal"}});
  draw.promises.clear();  // A client that fails over to the other region may read older values.
  return draw;
}

}  // namespace catalog
