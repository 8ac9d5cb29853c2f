// PBFT under every fault, with as many Byzantine replicas as it tolerates: its clients see a
// linearizable store.
#include "mechanisms/consensus/pbft/pbft.h"

#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Scenario pbft_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration timeout = pick_random(rng, {40ms, 80ms, 150ms});
  const std::size_t count = pick_random<std::size_t>(rng, {4, 4, 4, 5, 7});
  world::Group replicas{"servers", require_kind("pbft"), count, {}, {}};
  const auto setting = [&](const char* name, const std::string& value) {
    replicas.settings.emplace_back(name, value);
  };
  draw.system.link.delay = scale_duration(timeout, pick_random(rng, {0.01, 0.04}));
  draw.system.link.jitter = scale_duration(timeout, pick_random(rng, {0.0, 0.03, 0.06}));
  if (rng.chance(0.3))
    draw.system.machine.sync = scale_duration(timeout, pick_random(rng, {0.02, 0.05}));
  setting("view_timeout", core::text(timeout));
  setting("resend", core::text(scale_duration(timeout, pick_random(rng, {0.3, 0.5}))));
  setting("checkpoint_every", pick_random(rng, {"3", "10", "100"}));
  setting("max_batch", pick_random(rng, {"1", "4", "64"}));
  setting("max_in_flight", pick_random(rng, {"1", "4", "16"}));
  for (const auto& flaw : flaws)
    if (flaw != "trust_first") setting(("flaw." + flaw).c_str(), "on");

  // For the whole run: a replica that has lied never counts as honest again.
  std::size_t liar = 1 + rng.below(count);
  for (std::size_t left = rng.below((count - 1) / 3 + 1); left > 0; --left, liar = liar % count + 1)
    draw.begin.push_back(
        "lie " + std::to_string(liar) +
        pick_random(rng, {" equivocate", " equivocate", " forge", " replay", " silent"}));
  draw.gap = scale_duration(timeout, pick_random(rng, {1.0, 3.0, 6.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.3, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 20, timeout * 30, timeout * 60);
  draw.converge = 20s;  // The timeout doubles with each view that makes no progress.
  const double think = pick_random(rng, {0.1, 0.3, 1.0});
  // One draw per call: compilers evaluate arguments in different orders.
  const char* const keys = pick_random(rng, {"1", "2", "4"});
  world::Group clients = store_users("clients", timeout, think,
                                     pick_random(rng, {"0", "0.3", "0.6"}), keys, true, rng);
  if (std::ranges::contains(flaws, "trust_first"))
    clients.settings.emplace_back("to.servers.flaw.trust_first", "on");
  draw.system.groups = {replicas, clients};
  draw.faults = rename_leader_role(
      rng.chance(0.5) ? leader_faults(timeout) : common_faults(timeout), "primary");
  draw.faults.push_back({"send $ change-view", ""});
  return draw;
}

}  // namespace catalog
