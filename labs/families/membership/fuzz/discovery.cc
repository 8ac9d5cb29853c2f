// Users and a proxy that find their servers through registries: only healthy ones are listed, and
// after any fault users are served again.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario discovery_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const world::Group servers{"servers",
                             require_kind("service"),
                             3,
                             {"database"},
                             {{"time", varying("1ms")},
                              {"health", "deep"},
                              {"to.database.timeout", "20ms"},
                              {"to.database.breakers", "all"},
                              {"to.database.breaker.minimum_calls", "2"},
                              {"to.database.breaker.open_for", "200ms"}}};
  world::Group registries{"registries",
                          require_kind("registry"),
                          pick_random<std::size_t>(rng, {1, 2}),
                          {"servers"},
                          {}};
  registries.settings = {{"check_every", "50ms"},
                         {"lease", "150ms"},
                         {"ttl", "200ms"},
                         {"push", pick_random(rng, {"on", "off"})},
                         {"detector", pick_random(rng, {"heartbeat", "phi", "swim", "lifeguard"})}};
  world::Group proxy{"proxy", require_kind("proxy"), 1, {"registries"}, {}};
  proxy.settings = {{"to.registries.timeout", "100ms"},
                    {"layer", pick_random(rng, {"requests", "connections"})},
                    {"to.registries.health_checks", pick_random(rng, {"on", "off"})},
                    {"to.registries.breakers", pick_random(rng, {"off", "each"})},
                    {"to.registries.breaker.open_for", "200ms"}};
  const world::Group users{"users",
                           require_kind("users"),
                           1,
                           {pick_random(rng, {"proxy", "registries"})},
                           {{"rate", "50"}}};
  check::Scenario draw =
      make_scenario({servers,
                     registries,
                     proxy,
                     users,
                     {"database", require_kind("service"), 1, {}, {{"time", varying("1ms")}}}},
                    std::chrono::milliseconds(100), rng, flaws);
  draw.faults.insert(draw.faults.end(), {{"crash registries-1", "restart all"},
                                         {"partition registries-1 | servers", "heal"},
                                         {"crash proxy", "restart all"},
                                         {"send registries-1 deregister servers-1",
                                          "send registries-1 register servers-1"},
                                         {"partition $ | database", "heal"}});
  return draw;
}

}  // namespace catalog
