// The draws of databases, sagas and indexed tables, with their shards on replicated ranges. They
// keep the same promises while leaders change and copies move.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

check::ScenarioGenerator transactions_scenario, sagas_scenario, indexes_scenario;

namespace {

check::Scenario on_replicated_ranges(check::Scenario draw, core::Rng& rng) {
  world::Group& shards = draw.system.groups[0];
  shards.kind = shards.kind->replicated;
  shards.count = pick_random<std::size_t>(rng, {3, 3, 4, 5});
  // The draw's timeouts allow for one hop per message. Now a message first waits for up to two
  // round trips to a majority.
  draw.system.link.delay /= 4;
  draw.system.link.jitter /= 4;
  draw.system.machine.sync = draw.system.machine.sync.mean() / 4;
  const core::Duration hop =
      draw.system.link.delay + draw.system.link.jitter + draw.system.machine.sync.mean();
  const core::Duration election =
      std::max<core::Duration>({hop * 10, draw.safety / 20, std::chrono::milliseconds(10)});
  const world::SettingValues settings{
      {"agreement", pick_random(rng, {"raft", "raft", "paxos"})},
      {"election_timeout", core::text(election) + ".." + core::text(election * 2)},
      {"heartbeat", core::text(scale_duration(election, 0.3))},
      {"check_quorum", pick_random(rng, {"on", "off"})},
      {"snapshot_after", pick_random(rng, {"10", "10000"})},
      {"rebalance_leaders", core::text(election * pick_random(rng, {0, 5}))},
      {"replace_after", pick_random(rng, {"0s", "400ms"})}};
  std::erase_if(shards.settings, [&](const auto& old) {
    return old.first == "decisions" ||
           std::ranges::count(settings, old.first, &world::SettingValues::value_type::first) > 0;
  });
  shards.settings.insert(shards.settings.end(), settings.begin(), settings.end());
  for (std::size_t shard = 1; shard <= shards.count; ++shard) {
    const std::string number = std::to_string(shard),
                      other = std::to_string(1 + rng.below(shards.count));
    draw.faults.insert(draw.faults.end(), {{"send $ move " + number + " $ " + other, ""},
                                           {"send $ transfer " + number + " " + other, ""},
                                           {"send $ range " + number + " / campaign", ""},
                                           {"isolate $", "heal"}});
  }
  draw.undo = std::max(draw.undo, election * 2);  // Long enough for another leader to take over.
  return draw;
}

}  // namespace

check::Scenario replicated_transactions_scenario(core::Rng& rng,
                                                 const std::vector<std::string>& flaws) {
  return on_replicated_ranges(transactions_scenario(rng, flaws), rng);
}

check::Scenario replicated_sagas_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  return on_replicated_ranges(sagas_scenario(rng, flaws), rng);
}

check::Scenario replicated_indexes_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  return on_replicated_ranges(indexes_scenario(rng, flaws), rng);
}

}  // namespace catalog
