// Gossiping nodes under every fault: no rumour is forgotten or confused with another, and after healing all nodes go quiet.
#include "labs/analysis/fuzz/draws.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Draw draw_gossip(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Draw draw;
  const core::Duration interval = pick(rng, {20ms, 100ms, 500ms});
  world::Group nodes{"nodes", require_kind("gossip"), pick<std::size_t>(rng, {2, 3, 5, 8}), {}, {}};
  nodes.settings = {{"spread", pick(rng, {"rumours", "rumours", "anti_entropy", "flood"})},
                    {"exchange", pick(rng, {"push", "pull", "push_pull"})},
                    {"interval", core::text(interval)},
                    {"fanout", pick(rng, {"1", "1", "3"})},
                    {"interest", pick(rng, {"1", "2", "4"})},
                    {"tiring", pick(rng, {"counter", "coin"})},
                    {"feedback", pick(rng, {"on", "on", "off"})},
                    {"backup", pick(rng, {"0", "5"})},
                    {"news_every", core::text(times(interval, pick(rng, {100.0, 400.0})))}};
  for (const auto& flaw : flaws) nodes.settings.emplace_back("flaw." + flaw, "on");
  draw.system.groups = {nodes};
  draw.system.link.delay = times(interval, pick(rng, {0.01, 0.1, 0.5}));
  draw.system.link.jitter = times(interval, pick(rng, {0.0, 0.1, 1.0}));
  if (rng.chance(0.3)) draw.system.disk.sync = times(interval, pick(rng, {0.01, 0.2}));
  draw.faults = leaderless_faults(interval * 2);
  draw.gap = times(interval, pick(rng, {2.0, 10.0}));
  draw.undo = times(draw.gap, pick(rng, {0.3, 1.0, 2.0}));
  draw.safety = interval * 100;
  draw.converge = interval * 200;
  draw.promises = {};
  draw.unserved = {"spreading"};
  return draw;
}

}  // namespace catalog
