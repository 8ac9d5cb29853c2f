// Users are moved between cells in two regions while routers, stores and zones fail. Every key stays
// linearizable, and in its region if it has one.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario cells_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const std::vector<core::Location> europe{{core::Region::ireland}, {core::Region::frankfurt}};
  world::Group routers{"routers",
                       require_kind("cell-router"),
                       pick_random<std::size_t>(rng, {1, 2}),
                       {"stores"},
                       {{"move_timeout", "1s"},
                        {"to.stores.timeout", "400ms"},
                        {"to.stores.attempt_timeout", "200ms"}}};
  world::Group stores{
      "stores", require_kind("raft"), 3, {}, {{"election_timeout", "100ms..200ms"}}};
  world::Group users{"users",
                     require_kind("users"),
                     2,
                     {"routers"},
                     {{"rate", "20"},
                      {"keys.count", "2"},
                      {"deadline", "500ms"},
                      {"regional_keys", pick_random(rng, {"off", "off", "on"})}}};
  routers.place = stores.place = users.place = europe;
  stores.cells = 3;
  check::Scenario draw =
      make_scenario({routers, stores, users}, std::chrono::milliseconds(100), rng, flaws);
  draw.faults.insert(draw.faults.end(),
                     {{"crash eu-west-1a", "restart all"},
                      {"isolate eu-central-1", "heal"},
                      {"clog routers-1 -> stores", "clog routers-1 -> stores off"}});
  for (const std::string key : {"k0", "k1", "eu-west-1/k0"})
    for (const char* cell : {" 2", " 3"})
      draw.faults.push_back(
          {"send routers-1 move " + key + cell, "send routers-1 move " + key + " 1"});
  return draw;
}

}  // namespace catalog
