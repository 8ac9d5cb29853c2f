// Broadcast with every guarantee under every fault: each post is delivered as promised, and eventually by all nodes.
#include "labs/analysis/fuzz/draws.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Draw draw_broadcast(core::Rng& rng, const std::vector<std::string>& flaws) {
  const world::Group processes{"processes",
                               require_kind("broadcast"),
                               pick<std::size_t>(rng, {3, 4}),
                               {},
                               {{"guarantee", pick(rng, {"best-effort", "reliable", "fifo", "causal", "total", "total"})},
                                {"agreement", pick(rng, {"raft", "paxos"})}}};
  check::Draw draw = draw_of({processes}, std::chrono::milliseconds(200), rng, flaws);
  draw.faults.insert(draw.faults.end(), draw.faults.size(), {"tell $ post question", "tell $$ post answer"});
  draw.faults.push_back({"set processes.guarantee=total", "set processes.guarantee=causal"});
  draw.gap /= 4;
  draw.unserved = {"waiting"};
  return draw;
}

}  // namespace catalog
