// PBFT under every fault, with as many Byzantine replicas as it tolerates: its clients see a linearizable store.
#include "mechanisms/consensus/pbft/pbft.h"

#include <algorithm>

#include "labs/analysis/fuzz/draws.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Draw draw_pbft(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Draw draw;
  const core::Duration timeout = pick(rng, {40ms, 80ms, 150ms});
  const std::size_t count = pick<std::size_t>(rng, {4, 4, 4, 5, 7});
  world::Group replicas{"servers", require_kind("pbft"), count, {}, {}};
  const auto setting = [&](const char* name, const std::string& value) { replicas.settings.emplace_back(name, value); };
  draw.system.link.delay = times(timeout, pick(rng, {0.01, 0.04}));
  draw.system.link.jitter = times(timeout, pick(rng, {0.0, 0.03, 0.06}));
  if (rng.chance(0.3)) draw.system.disk.sync = times(timeout, pick(rng, {0.02, 0.05}));
  setting("view_timeout", core::text(timeout));
  setting("resend", core::text(times(timeout, pick(rng, {0.3, 0.5}))));
  setting("checkpoint_every", pick(rng, {"3", "10", "100"}));
  setting("max_batch", pick(rng, {"1", "4", "64"}));
  setting("max_in_flight", pick(rng, {"1", "4", "16"}));
  for (const auto& flaw : flaws)
    if (flaw != "trust_first") setting(("flaw." + flaw).c_str(), "on");

  // For the whole run: a replica that has lied never counts as honest again.
  std::size_t liar = 1 + rng.below(count);
  for (std::size_t left = rng.below((count - 1) / 3 + 1); left > 0; --left, liar = liar % count + 1)
    draw.begin.push_back("lie " + std::to_string(liar) +
                         pick(rng, {" equivocate", " equivocate", " forge", " replay", " silent"}));
  draw.gap = times(timeout, pick(rng, {1.0, 3.0, 6.0}));
  draw.undo = times(draw.gap, pick(rng, {0.3, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 20, timeout * 30, timeout * 60);
  draw.converge = 20s;  // The timeout doubles with each view that makes no progress.
  const double think = pick(rng, {0.1, 0.3, 1.0});
  const char* const keys = pick(rng, {"1", "2", "4"});  // One draw per call: compilers evaluate arguments in different orders.
  world::Group clients = kv_clients("clients", timeout, think, pick(rng, {"0", "0.3", "0.6"}), keys, true, rng);
  clients.kind = require_kind("pbft-client");
  if (std::find(flaws.begin(), flaws.end(), "trust_first") != flaws.end())
    clients.settings.emplace_back("flaw.trust_first", "on");
  draw.system.groups = {replicas, clients};
  draw.faults = of_role(rng.chance(0.5) ? leader_faults(timeout) : common_faults(timeout), "primary");
  draw.faults.push_back({"tell $ change-view", ""});
  return draw;
}

}  // namespace catalog
