// A gateway with every policy, and a service whose version keeps changing, under every fault.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario gateway_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const world::SettingValues handlers{{"on.view", "db.get cart:{user}"},
                                      {"on.buy", "db.put cart:{user}"}};
  const world::Group app{"app", require_kind("service"), 3, {"db"}, handlers};
  const world::Group shadow{"shadow", require_kind("service"), 1, {"db"}, handlers};
  const world::Group db{"db", require_kind("service"), 1, {}, {}};
  const world::Group gateway{
      "gateway",
      require_kind("proxy"),
      2,
      {"app", "shadow"},
      {{"route.carts", "app host shop.example path /view cache 200ms limit 20/s per-user"},
       {"route.buy", "app mirror shadow 50%"},
       {"max_open", pick_random(rng, {"0", "4"})},
       {"to.app.timeout", "100ms"},
       {"to.app.retry.attempts", pick_random(rng, {"1", "3"})},
       {"to.app.connect.time", pick_random(rng, {"0", "5ms"})},
       {"to.app.pool.backups", pick_random(rng, {"0", "1"})},
       {"to.app.outlier_detection", pick_random(rng, {"on", "off"})},
       {"to.app.outliers.probation", "on"}}};
  const world::Group users{
      "users",
      require_kind("users"),
      1,
      {"gateway"},
      {{"rate", "60"}, {"users", "4"}, {"keys.count", "2"}, {"header.host", "shop.example"}}};
  check::Scenario draw =
      make_scenario({app, shadow, db, gateway, users}, std::chrono::milliseconds(100), rng, flaws);
  draw.faults.insert(draw.faults.end(),
                     {{"crash gateway-1", "restart all"},
                      {"crash shadow", "restart all"},
                      {"set gateway.route.buy=shadow", "set gateway.route.buy=app"}});
  return draw;
}

check::Scenario releases_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const world::Group app{
      "app",
      require_kind("service"),
      pick_random<std::size_t>(rng, {2, 3, 5}),
      {},
      {{"on.view", "work 1ms"},
       {"versions.2.on.view", "work 500us"},
       {"versions.3.time", "20ms"},
       {"version", "2"},
       {"startup", "600ms"},
       {"release.strategy", pick_random(rng, {"rolling", "blue_green", "canary"})},
       {"release.batch", pick_random(rng, {"1", "1", "2"})},
       {"release.observe", "500ms"},
       {"release.min_samples", "2"},
       {"release.min_requests", "20"}}};
  const world::Group users{"users", require_kind("users"), 1, {"app"}, {{"rate", "40"}}};
  check::Scenario draw = make_scenario({app, users}, std::chrono::milliseconds(400), rng, flaws);
  draw.faults.insert(draw.faults.end(),
                     {{"set app.version=1", ""},
                      {"set app.version=2", ""},
                      {"set app.version=3", ""},
                      {"set app.release.strategy=blue_green", "set app.release.strategy=canary"},
                      {"set app.running=2", "set app.running=0"}});
  return draw;
}

}  // namespace catalog
