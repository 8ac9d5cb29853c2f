// An indexed table under every fault, while its kind of index is changed: rows are linearizable,
// and the index agrees with them.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario indexes_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  world::Group shards{
      "shards", require_kind("table"), pick_random<std::size_t>(rng, {1, 3, 4}), {}, {}};
  shards.settings = {{"index", pick_random(rng, {"local", "global", "global", "global-async"})},
                     {"resend", pick_random(rng, {"10ms", "100ms"})},
                     {"rows", "12"},
                     {"values", "4"},
                     {"lag", pick_random(rng, {"0s", "50ms"})}};
  world::Group clients{"clients", require_kind("users"), 2, {"shards"}, {}};
  clients.settings = {{"rate", "0"},
                      {"sessions", "1"},
                      {"think", "20ms"},
                      {"mix.reads", "0.5"},
                      {"find_back", "on"},
                      {"deadline", "5s"},
                      {"keys.count", pick_random(rng, {"2", "8"})},
                      {"values", "4"},
                      {"to.shards.attempt_timeout", "100ms"}};
  check::Scenario draw =
      make_scenario({shards, clients}, std::chrono::milliseconds(100), rng, flaws);
  draw.promises = {check::Promise::linearizable};
  if (rng.chance(0.3))
    draw.begin = {"jitter shards <-> shards 40ms", "reorder shards <-> shards 50%",
                  "duplicate shards 30%"};
  for (const char* index : {"none", "local", "global-async"})
    draw.faults.push_back({std::string("set shards.index=") + index, "set shards.index=global"});
  return draw;
}

}  // namespace catalog
