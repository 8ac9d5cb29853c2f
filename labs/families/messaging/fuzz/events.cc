// An event-sourced ledger, a parallel job and actors under every fault. They generate their own load, so
// their roles show whether they recover.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {
namespace {

constexpr std::chrono::milliseconds kEventPace(100);

check::Scenario scenario_with_brokers(const world::Group& services, core::Rng& rng,
                                      const std::vector<std::string>& flaws) {
  const world::Group log{
      "brokers", require_kind("broker"), pick_random<std::size_t>(rng, {1, 2}), {}, {}};
  const world::Group controller{"controller", require_kind("controller"), 1, {"brokers"}, {}};
  check::Scenario draw = make_scenario({services, log, controller}, kEventPace, rng, flaws);
  draw.faults.insert(draw.faults.end(), {{"crash B1", "restart all"},
                                         {"partition $ -> brokers", "heal"},
                                         {"partition brokers -> $", "heal"}});
  draw.promises = {check::Promise::ordered, check::Promise::phantom_free};
  // A torn write can keep a step's read position although the step's poll never reaches the
  // history, which then shows a false gap. So only the seeds without torn writes check for missing
  // events. From a copy of the generator, so the others keep their faults.
  if (core::Rng(rng).chance(0.5)) return draw;
  std::erase_if(draw.faults, [](const auto& fault) { return fault.command.ends_with("torn"); });
  draw.promises.push_back(check::Promise::lossless);
  draw.drain = {"set " + services.name + " rate=0"};
  return draw;
}

}  // namespace

check::Scenario ledger_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  world::Group ledger{"ledger", require_kind("ledger"), 3, {"brokers"}, {}};
  ledger.settings = {{"snapshot_every", pick_random(rng, {"0", "3", "10"})},
                     {"work", pick_random(rng, {"1ms", "15ms"})},
                     {"read_your_writes", pick_random(rng, {"on", "off"})}};
  check::Scenario draw = scenario_with_brokers(ledger, rng, flaws);
  draw.faults.insert(draw.faults.end(), {{"send $ rebuild", ""},
                                         {"set ledger.view=spending", "set ledger.view=balance"}});
  draw.unserved = {"replaying"};
  return draw;
}

check::Scenario fork_join_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  world::Group workers{"workers", require_kind("fork-join"), 5, {}, {}};
  workers.settings = {{"workers", pick_random(rng, {"2", "5"})},
                      {"work", "100ms"},
                      {"stragglers", pick_random(rng, {"0", "0.2"})},
                      {"backup_after", pick_random(rng, {"3", "10"})}};
  check::Scenario draw = make_scenario({workers}, kEventPace, rng, flaws);
  draw.unserved = {"retrying"};
  return draw;
}

check::Scenario actors_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  world::Group hosts{"hosts", require_kind("actor-host"), 3, {}, {}};
  hosts.settings = {
      {"actors", "4"},
      {"hot", "0.5"},
      {"poison", pick_random(rng, {"0", "0.05"})},
      {"persistent", pick_random(rng, {"on", "off"})},
      {"supervisor.strategy", pick_random(rng, {"one-for-one", "rest-for-one", "one-for-all"})}};
  check::Scenario draw = make_scenario({hosts}, kEventPace, rng, flaws);
  // Only the host that has the actor accepts a move, so it takes many attempts.
  draw.gap /= 3;
  for (const std::string to : {"H1", "H2", "H3"})
    draw.faults.insert(draw.faults.end(), 15, {"send $ move a1 " + to, "send $ revive"});
  draw.unserved = {"moving"};
  return draw;
}

}  // namespace catalog
