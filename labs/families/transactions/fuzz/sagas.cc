// Sagas under every fault: each ends with all of its steps done, or all undone exactly once. The invariants check that. Clients
// are promised no isolation.
#include <algorithm>

#include "labs/analysis/fuzz/draws.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Draw draw_sagas(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Draw draw;
  const core::Duration pause = pick<core::Duration>(rng, {500us, 1ms, 3ms});
  const core::Duration patience = pause * pick(rng, {10, 50});
  world::Group services{"services", require_kind("saga"), pick<std::size_t>(rng, {2, 3, 5}), {}, {}};
  services.settings = {{"way", pick(rng, {"orchestrated", "choreographed"})},
                       {"semantic_locks", pick(rng, {"on", "on", "off"})},
                       {"pause", core::text(pause)},
                       {"patience", core::text(patience)},
                       {"ask_again", core::text(times(patience, pick(rng, {0.1, 0.4})))},
                       {"accounts", "6"},
                       {"balance", pick(rng, {"10", "20"})}};
  for (const auto& flaw : flaws) services.settings.emplace_back("flaw." + flaw, "on");
  world::Group clients{"clients", require_kind("transaction-client"), pick<std::size_t>(rng, {1, 3}), {"services"}, {}};
  clients.settings = {{"sessions", pick(rng, {"2", "4"})},
                      {"think", core::text(times(pause, pick(rng, {0.5, 3.0})))},
                      {"transfers", "1"},
                      {"audits", "0"},
                      {"accounts", pick(rng, {"3", "6"})},
                      {"update", "add"},
                      {"timeout", core::text(times(patience, pick(rng, {0.5, 2.0})))},
                      {"give_up", core::text(patience * 20)}};
  draw.system.link.delay = times(pause, pick(rng, {0.1, 0.5}));
  draw.system.link.jitter = times(pause, pick(rng, {0.0, 2.0}));
  if (rng.chance(0.5)) draw.system.disk.sync = times(pause, pick(rng, {0.1, 0.5}));
  draw.system.groups = {services, clients};

  draw.promises = {};
  draw.faults = leaderless_faults(patience);
  draw.gap = times(patience, pick(rng, {0.3, 1.0, 3.0}));
  draw.undo = times(draw.gap, pick(rng, {0.1, 0.3, 0.5}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 20, patience * 5, patience * 15);
  return draw;
}

}  // namespace catalog
