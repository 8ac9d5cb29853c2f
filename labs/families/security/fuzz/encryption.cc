// An encrypted store under every fault, while its keys are rotated and its disks stolen.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario encryption_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  world::Group store{"store", require_kind(pick_random(rng, {"raft", "paxos"})), 3, {"keys"}, {}};
  store.settings = {{"storage.encrypt", "on"}};
  world::Group keys{"keys", require_kind("key-service"), 1, {}, {}};
  if (rng.chance(0.25)) keys.kind = keys.kind->replicated;
  keys.count = keys.kind->descriptor.nodes;
  world::Group users{"users", require_kind("users"), 1, {"store"}, {}};
  users.settings = {{"rate", "0"},        {"sessions", "3"},
                    {"think", "30ms"},    {"keys.count", pick_random(rng, {"2", "12"})},
                    {"mix.reads", "0.5"}, {"secret_values", "on"}};
  std::vector<world::Group> groups{store, keys, users};
  std::swap(groups[0], groups[rng.below(2)]);  // Most faults hit the first group.
  check::Scenario draw = make_scenario(groups, std::chrono::milliseconds(200), rng, flaws);
  draw.promises = {check::Promise::linearizable};
  for (int i = 0; i < 4; ++i)
    draw.faults.insert(draw.faults.end(), {{"send keys rotate", ""},
                                           {"send S1 rotate", ""},
                                           {"partition keys -> store", "heal"},
                                           {"crash S1", "restart all"},
                                           {"steal store disk", ""}});
  return draw;
}

}  // namespace catalog
