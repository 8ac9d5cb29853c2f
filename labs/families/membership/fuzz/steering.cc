// Users on three continents are steered between three regions, which fail and are evacuated.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario steering_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  using enum core::Region;
  world::Group servers{"servers", require_kind("service"), 3, {}, {{"time", varying("1ms")}}};
  servers.place = {{ireland}, {frankfurt}, {virginia}};
  const world::Group registry{"registry",
                              require_kind("registry"),
                              1,
                              {"servers"},
                              {{"check_every", "100ms"},
                               {"lease", "300ms"},
                               {"ttl", "200ms"},
                               {"push", pick_random(rng, {"on", "off"})},
                               {"steering", pick_random(rng, {"latency", "place", "place", "weight",
                                                              "failover", "anycast"})}}};
  world::Group users{"users", require_kind("users"), 3, {"registry"}, {{"rate", "20"}}};
  users.place = {{ireland}, {virginia}, {mumbai}};
  check::Scenario draw =
      make_scenario({servers, registry, users}, std::chrono::milliseconds(100), rng, flaws);
  draw.faults.insert(draw.faults.end(),
                     {{"crash us-east-1", "restart all"},
                      {"isolate eu-central-1", "heal"},
                      {"crash registry-1", "restart all"},
                      {"send registry-1 weigh eu-west-1 0", "send registry-1 weigh eu-west-1 2"}});
  return draw;
}

}  // namespace catalog
