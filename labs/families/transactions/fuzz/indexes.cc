// An indexed table under every fault, while its kind of index is changed: rows are linearizable, and the index agrees with them.
#include "labs/analysis/fuzz/draws.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Draw draw_indexes(core::Rng& rng, const std::vector<std::string>& flaws) {
  world::Group shards{"shards", require_kind("table"), pick<std::size_t>(rng, {1, 3, 4}), {}, {}};
  shards.settings = {{"index", pick(rng, {"local", "global", "global", "global-async"})},
                     {"resend", pick(rng, {"10ms", "100ms"})},
                     {"rows", "12"},
                     {"values", "4"},
                     {"lag", pick(rng, {"0s", "50ms"})}};
  world::Group clients{"clients", require_kind("table-client"), 2, {"shards"}, {}};
  clients.settings = {{"think", "20ms"}, {"keys", pick(rng, {"2", "8"})}, {"values", "4"}, {"timeout", "100ms"}};
  check::Draw draw = draw_of({shards, clients}, std::chrono::milliseconds(100), rng, flaws);
  draw.promises = {check::Promise::linearizable};
  if (rng.chance(0.3)) draw.begin = {"jitter shards <-> shards 40ms", "reorder shards <-> shards 50%", "duplicate shards 30%"};
  for (const char* index : {"none", "local", "global-async"})
    draw.faults.push_back({std::string("set shards.index=") + index, "set shards.index=global"});
  return draw;
}

}  // namespace catalog
