// Broadcast with every guarantee under every fault: each post is delivered as promised, and
// eventually by all nodes.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario broadcast_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const world::Group processes{"processes",
                               require_kind("broadcast"),
                               pick_random<std::size_t>(rng, {3, 4}),
                               {},
                               {{"guarantee", pick_random(rng, {"best-effort", "reliable", "fifo",
                                                                "causal", "total", "total"})},
                                {"agreement", pick_random(rng, {"raft", "paxos"})}}};
  check::Scenario draw = make_scenario({processes}, std::chrono::milliseconds(200), rng, flaws);
  draw.faults.insert(draw.faults.end(), draw.faults.size(),
                     {"send $ post question", "send $$ post answer"});
  draw.faults.push_back({"set processes.guarantee=total", "set processes.guarantee=causal"});
  draw.gap /= 4;
  draw.unserved = {"waiting"};
  return draw;
}

}  // namespace catalog
