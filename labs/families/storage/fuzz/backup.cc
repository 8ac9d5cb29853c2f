// A store with a backup server under every fault, while snapshots are damaged and restored.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario backup_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const world::Group store{"store", require_kind(pick_random(rng, {"raft", "paxos"})), 3, {}, {}};
  world::Group backup{"backup", require_kind("backup"), 1, {"store"}, {}};
  backup.settings = {{"snapshot_every", pick_random(rng, {"100ms", "400ms"})},
                     {"full_every", pick_random(rng, {"1", "3", "5"})},
                     {"keep", pick_random(rng, {"1", "3"})}};
  world::Group users{"users", require_kind("users"), 1, {"store"}, {}};
  users.settings = {{"rate", "0"},
                    {"sessions", "3"},
                    {"think", "30ms"},
                    {"keys.count", pick_random(rng, {"4", "12"})},
                    {"mix.reads", "0.4"},
                    {"mix.deletes", "0.2"},
                    {"mix.appends", pick_random(rng, {"0", "0.3"})}};
  check::Scenario draw =
      make_scenario({store, backup, users}, std::chrono::milliseconds(200), rng, flaws);
  draw.promises = {check::Promise::linearizable};
  for (int i = 0; i < 3; ++i)
    draw.faults.insert(draw.faults.end(), {{"crash backup-1", "restart all"},
                                           {"disk backup-1 torn", "restart all"},
                                           {"jump backup-1 -300ms", ""},
                                           {"send backup-1 corrupt", ""},
                                           {"send backup-1 restore -300ms", ""}});
  return draw;
}

}  // namespace catalog
