// Transactions over many Raft or Paxos groups under every fault, on nodes whose clocks differ by up
// to their declared uncertainty, while ranges split, merge and move.
#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

namespace {

// Clocks must keep to what they say: they are skewed within the bound, and do not drift.
void add_skewed_clocks(check::Scenario& draw, core::Duration error) {
  std::erase_if(draw.faults, [](const auto& fault) { return fault.command.contains("drift"); });
  const std::string early = core::text(error), late = "-" + early;
  for (int i = 0; i < 5; ++i)
    draw.faults.insert(draw.faults.end(), {{"skew $ +" + early, ""}, {"skew $ " + late, ""}});
}

// The bound comes from NTP. Clocks begin far off and drift by up to 3 %, and time servers are slow,
// or out of reach.
void add_time_servers(check::Scenario& draw, core::Duration pace, core::Rng& rng) {
  world::Group& stores = draw.system.groups[0];
  stores.to = {"time"};
  stores.settings.insert(
      stores.settings.end(),
      {{"ntp.poll", core::text(pace * 5)},
       {"ntp.max_drift_ppm", "30000"},
       {"ntp.slew_ppm", "100000"},
       {"ntp.step_threshold", core::text(scale_duration(pace, pick_random(rng, {0.0, 1.0})))}});
  draw.system.groups.push_back(
      {"time", require_kind("ntp"), pick_random<std::size_t>(rng, {1, 3}), {}, {}});
  draw.begin = {"skew 1 +" + core::text(pace * 5), "drift 1 +2%", "drift 2 -3%"};
  draw.clocks_never_jump = true;
  for (int i = 0; i < 3; ++i)
    draw.faults.insert(draw.faults.end(),
                       {{"delay $ -> time " + core::text(pace * 2), "delay all off"},
                        {"delay time -> $ " + core::text(pace * 2), "delay all off"},
                        {"partition $ | time", "heal"},
                        {"crash time", "restart all"},
                        {"drift $ -3%", "drift $ +3%"}});
}

void add_range_changes(check::Scenario& draw, core::Rng& rng) {
  auto& settings = draw.system.groups[0].settings;
  settings.insert(settings.end(), {{"split_keys", pick_random(rng, {"0", "0", "4"})},
                                   {"split_load", pick_random(rng, {"0", "0", "200"})}});
  // Each split is followed by a merge: of a first range, or of one that a split has made.
  for (int i = 0; i < 4; ++i)
    for (int range = 0; range <= 8; ++range) {
      const std::string other = std::to_string(2 + rng.below(10));
      draw.faults.push_back({"send $ split " + std::to_string(range), "send $ merge " + other});
      if (range > 1)
        draw.faults.push_back({"send $ merge " + std::to_string(range), "send $ split 1"});
      if (i == 0) draw.faults.push_back({"send $ move " + std::to_string(range) + " $ 4", ""});
    }
}

// The first store leads, loses the others for longer than a lease, and does not step down. Readers
// still reach it, and writers use another.
void add_stale_leader(check::Scenario& draw, core::Duration pace) {
  std::string cut = "partition 1 |";
  for (std::size_t other = 2; other <= draw.system.groups[0].count; ++other)
    cut += " " + std::to_string(other);
  draw.faults = {{cut, "heal"}};
  draw.begin.push_back("send 1 campaign");
  draw.system.groups[0].settings.emplace_back("check_quorum", "off");
  draw.system.groups[1].count = 1;
  draw.system.groups[1].settings.emplace_back("to.stores.only_server", "2");
  const world::SettingValues audits{{"to.stores.only_server", "1"},
                                    {"rate", "0"},
                                    {"sessions", "1"},
                                    {"deadline", "5s"},
                                    {"txn.audits", "1"},
                                    {"txn.accounts", "2"},
                                    {"think", core::text(pace)}};
  draw.system.groups.push_back({"readers", require_kind("users"), 1, {"stores"}, audits});
  draw.gap = pace * 40;
  draw.undo = pace * 150;
  draw.safety = pace * 150;
}

}  // namespace

check::Scenario spanner_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration pace = pick_random(rng, {10ms, 20ms});
  const core::Duration error = scale_duration(pace, pick_random(rng, {0.2, 0.5, 1.0}));
  const bool hybrid = flaws.empty() && rng.chance(0.25);
  const bool stale = flaws.empty() && rng.chance(0.15);
  world::Group stores{
      "stores", require_kind("spanner"), pick_random<std::size_t>(rng, {3, 3, 4}), {}, {}};
  stores.settings = {{"ranges", pick_random(rng, {"1", "3", "6"})},
                     {"copies", pick_random(rng, {"0", "3"})},
                     {"clocks", hybrid ? "hybrid" : "truetime"},
                     {"clock_error", core::text(hybrid ? error * 2 : error)},
                     {"read_at", pick_random(rng, {"leader", "nearest"})},
                     {"staleness", core::text(pace * (stale ? pick_random(rng, {1, 20}) : 0))},
                     {"lease", core::text(pace * pick_random(rng, {8, 20}))},
                     {"close_interval", core::text(pace)},
                     {"pause", core::text(scale_duration(pace, 0.1))},
                     {"attempt_timeout", core::text(pace * 10)},
                     {"election_timeout", core::text(pace * 6) + ".." + core::text(pace * 12)},
                     {"heartbeat", core::text(pace * 2)},
                     {"snapshot_after", pick_random(rng, {"10", "10000"})}};
  for (const auto& flaw : flaws) stores.settings.emplace_back("flaw." + flaw, "on");
  world::Group clients{"clients", require_kind("users"), 3, {"stores"}, {}};
  clients.settings = {{"rate", "0"},
                      {"sessions", pick_random(rng, {"1", "2", "3"})},
                      {"think", core::text(scale_duration(pace, pick_random(rng, {0.1, 0.5})))},
                      {"keys.count", pick_random(rng, {"1", "3"})},
                      {"mix.reads", "0.6"},
                      {"txn.transfers", "0.3"},
                      {"txn.update", "change"},
                      {"txn.lists", "0.45"},
                      {"txn.audits", pick_random(rng, {"0.1", "0.4"})},
                      {"txn.accounts", pick_random(rng, {"2", "5"})},
                      {"to.stores.attempt_timeout", core::text(pace * 30)},
                      {"deadline", core::text(pace * 200)}};
  draw.system.link.delay = scale_duration(pace, pick_random(rng, {0.02, 0.1}));
  draw.system.link.jitter = scale_duration(pace, pick_random(rng, {0.0, 0.1}));
  draw.system.groups = {stores, clients};
  draw.promises = {hybrid || stale ? check::Promise::serializable
                                   : check::Promise::strict_serializable};
  draw.faults = common_faults(pace);
  if (!hybrid && rng.chance(0.3)) add_time_servers(draw, pace, rng);
  else add_skewed_clocks(draw, error);
  draw.gap = scale_duration(pace, pick_random(rng, {3.0, 10.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.3, 0.6}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 20, pace * 60, pace * 150);
  if (rng.chance(0.25)) add_stale_leader(draw, pace);
  else if (rng.chance(0.7)) add_range_changes(draw, rng);
  if (flaws.empty() && rng.chance(0.4))
    draw.system.groups[0].settings.emplace_back("agreement", "paxos");
  if (flaws.empty() && rng.chance(0.5))
    draw.system.groups[0].settings.emplace_back("retention", core::text(pace * (stale ? 21 : 2)));
  if (flaws.empty())
    draw.system.groups[1].settings.emplace_back("to.stores.range_cache",
                                                pick_random(rng, {"off", "on"}));
  return draw;
}

}  // namespace catalog
