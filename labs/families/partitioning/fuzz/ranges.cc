// A store on many Raft or Multi-Paxos groups, whose ranges are split, merged and moved under every
// fault.
#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Scenario ranges_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration pace = pick_random(rng, {10ms, 20ms, 40ms});
  draw.system.link.delay = scale_duration(pace, pick_random(rng, {0.02, 0.1, 0.3}));
  draw.system.link.jitter = scale_duration(pace, pick_random(rng, {0.0, 0.1, 0.3}));
  if (rng.chance(0.3))
    draw.system.machine.sync = scale_duration(pace, pick_random(rng, {0.05, 0.2}));
  world::Group stores{
      "stores", require_kind("ranges"), pick_random<std::size_t>(rng, {3, 4, 5}), {}, {}};
  stores.settings = {{"ranges", pick_random(rng, {"1", "2", "4"})},
                     {"copies", pick_random(rng, {"0", "3", "3"})},
                     {"rebalance", core::text(pace * pick_random(rng, {3, 10}))},
                     {"rebalance_leaders", pick_random(rng, {"0", "1s"})},
                     {"split_load", pick_random(rng, {"0", "20"})},
                     {"split_keys", pick_random(rng, {"0", "3"})},
                     {"merge_load", pick_random(rng, {"0", "9"})},
                     {"replace_after", core::text(pace * pick_random(rng, {0, 30}))},
                     {"workers", "8"},
                     {"time", varying(core::text(scale_duration(pace, 0.01)))},
                     {"raft.election_timeout", core::text(pace * 4) + ".." + core::text(pace * 8)},
                     {"raft.heartbeat", core::text(pace)},
                     {"raft.snapshot_after", pick_random(rng, {"10", "10000"})},
                     {"raft.max_sessions", "100000"}};
  for (const auto& flaw : flaws) stores.settings.emplace_back("flaw." + flaw, "on");
  world::Group users{
      "users", require_kind("users"), pick_random<std::size_t>(rng, {1, 2}), {"stores"}, {}};
  users.settings = {{"rate", "0"},
                    {"sessions", pick_random(rng, {"2", "4"})},
                    {"think", core::text(scale_duration(pace, pick_random(rng, {0.1, 0.5, 1.0})))},
                    {"deadline", core::text(pace * 40)},
                    {"keys.count", pick_random(rng, {"3", "6", "10"})},
                    {"mix.reads", pick_random(rng, {"0.3", "0.6"})},
                    {"mix.appends", pick_random(rng, {"0.5", "0.9"})},
                    {"to.stores.timeout", core::text(pace * 4)},
                    {"to.stores.retry.attempts", "12"},
                    {"to.stores.retry.base", core::text(scale_duration(pace, 0.3))},
                    {"to.stores.retry.cap", core::text(pace * 4)}};
  if (flaws.empty()) add_random_operations(users, rng);
  draw.system.groups = {stores, users};
  draw.gap = scale_duration(pace, pick_random(rng, {2.0, 5.0, 15.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.3, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 30, pace * 60, pace * 200);
  draw.converge = 10s;
  if (rng.chance(0.3)) draw.system.groups[0].settings.emplace_back("agreement", "paxos");
  draw.faults = faults_not_targeting_leader(pace);
  for (int i = 0; i < 3; ++i)
    for (const char* tell :
         {"send 1 split 1", "send 2 split 2", "send $ split 3", "send $ merge 2", "send $ merge 3",
          "send $ merge 4", "send $ move 1 1 4", "send $ move 2 2 $", "send $ move 1 $ 1"})
      draw.faults.push_back({tell, ""});
  return draw;
}

}  // namespace catalog
