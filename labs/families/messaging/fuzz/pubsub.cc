// A topic broker under every fault: subscribers get messages in order, and durable ones miss none
// as long as publishers are made to wait.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {

check::Scenario pubsub_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const std::string when_full = pick_random(rng, {"block", "block", "drop_oldest", "disconnect"});
  const bool durable = rng.chance(0.75);
  world::Group broker{"broker", require_kind("topic-broker"), 1, {"clients"}, {}};
  broker.settings = {
      {"when_full", when_full}, {"capacity", pick_random(rng, {"3", "50"})}, {"expiry", "500ms"}};
  const world::Group publishers{"publishers",
                                require_kind("users"),
                                2,
                                {"broker"},
                                {{"rate", "10"}, {"to.broker.history", "on"}}};
  world::Group clients{
      "clients", require_kind("service"), pick_random<std::size_t>(rng, {2, 3}), {}, {}};
  clients.settings = {{"time", varying(pick_random(rng, {"0s", "60ms"}))},
                      {"to.broker.shared", "off"},
                      {"to.broker.durable", durable ? "on" : "off"},
                      {"to.broker.concurrency", "1"},
                      {"to.broker.history", "on"}};
  check::Scenario draw =
      make_scenario({broker, publishers, clients}, std::chrono::milliseconds(100), rng, flaws);
  draw.promises = {check::Promise::ordered, check::Promise::phantom_free};
  if (durable && when_full == "block") {
    draw.promises.push_back(check::Promise::lossless);
    draw.drain = {"set publishers active=off"};
  }
  draw.faults.push_back({"crash clients-1", "restart all"});
  draw.faults.push_back({"isolate clients-1", "heal"});
  return draw;
}

}  // namespace catalog
