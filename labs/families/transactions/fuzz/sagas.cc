// Sagas under every fault: each ends with all of its steps done, or all undone exactly once. The
// invariants check that. Clients are promised no isolation.
#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Scenario sagas_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration pause = pick_random<core::Duration>(rng, {500us, 1ms, 3ms});
  const core::Duration patience = pause * pick_random(rng, {10, 50});
  world::Group services{
      "services", require_kind("saga"), pick_random<std::size_t>(rng, {2, 3, 5}), {}, {}};
  services.settings = {
      {"style", pick_random(rng, {"orchestrated", "choreographed"})},
      {"semantic_locks", pick_random(rng, {"on", "on", "off"})},
      {"pause", core::text(pause)},
      {"step_timeout", core::text(patience)},
      {"resend", core::text(std::max<core::Duration>(
                     scale_duration(patience, pick_random(rng, {0.1, 0.4})), 1ms))},
      {"accounts", "6"},
      {"balance", pick_random(rng, {"10", "20"})}};
  for (const auto& flaw : flaws) services.settings.emplace_back("flaw." + flaw, "on");
  world::Group clients{
      "clients", require_kind("users"), pick_random<std::size_t>(rng, {1, 3}), {"services"}, {}};
  clients.settings = {{"rate", "0"},
                      {"sessions", pick_random(rng, {"2", "4"})},
                      {"think", core::text(scale_duration(pause, pick_random(rng, {0.5, 3.0})))},
                      {"txn.transfers", "1"},
                      {"txn.accounts", pick_random(rng, {"3", "6"})},
                      {"to.services.attempt_timeout",
                       core::text(scale_duration(patience, pick_random(rng, {0.5, 2.0})))},
                      {"deadline", core::text(patience * 20)}};
  draw.system.link.delay = scale_duration(pause, pick_random(rng, {0.1, 0.5}));
  draw.system.link.jitter = scale_duration(pause, pick_random(rng, {0.0, 2.0}));
  if (rng.chance(0.5))
    draw.system.machine.sync = scale_duration(pause, pick_random(rng, {0.1, 0.5}));
  draw.system.groups = {services, clients};

  draw.promises = {};
  draw.faults = faults_not_targeting_leader(patience);
  draw.gap = scale_duration(patience, pick_random(rng, {0.3, 1.0, 3.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.1, 0.3, 0.5}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 20, patience * 5, patience * 15);
  return draw;
}

}  // namespace catalog
