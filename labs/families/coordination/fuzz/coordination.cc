// A coordination service on Raft or Paxos under every fault: its clients see one tree that changes
// one step at a time, and are notified of a watched change before they see it.
#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

namespace {

// Workers that take turns holding a lock. Their clocks are skewed
// at random, which must not matter.
void add_locks(check::Scenario& draw, core::Duration timeout, core::Rng& rng) {
  const auto about = [&](double factor) { return core::text(scale_duration(timeout, factor)); };
  world::Group workers{"workers",
                       require_kind("lock-client"),
                       pick_random<std::size_t>(rng, {2, 3, 5}),
                       {"servers"},
                       {}};
  workers.settings = {{"recipe", pick_random(rng, {"lock", "lock", "read-write-lock"})},
                      {"watch_all", pick_random(rng, {"on", "off"})},
                      {"locks", pick_random(rng, {"1", "1", "2"})},
                      {"think", about(pick_random(rng, {0.1, 1.0}))},
                      {"hold", about(pick_random(rng, {0.5, 5.0, 50.0}))},
                      {"check_every", about(0.2)},
                      {"timeout", about(pick_random(rng, {1.0, 3.0}))},
                      {"session_timeout", about(pick_random(rng, {1.0, 4.0}))}};
  draw.system.groups.push_back(std::move(workers));
  draw.begin = {"skew workers -" + about(pick_random(rng, {1.0, 20.0}))};
}

std::vector<check::Scenario::Fault> lock_holder_faults() {
  return {{"pause holder", "resume all"},
          {"pause holder", "resume all"},
          {"crash holder", "restart all"},
          {"partition holder | servers", "heal"},
          {"partition holder | servers", "heal"}};
}

}  // namespace

check::Scenario coordination_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration timeout = pick_random(rng, {40ms, 80ms, 150ms});
  const auto about = [&](double factor) { return core::text(scale_duration(timeout, factor)); };
  const char* const agreement = pick_random(rng, {"raft", "paxos"});
  world::Group servers{
      "servers", require_kind("coordination"), pick_random<std::size_t>(rng, {3, 3, 5}), {}, {}};
  servers.settings = {{"election_timeout", about(1) + ".." + about(2.5)},
                      {"heartbeat", about(0.3)},
                      {"snapshot_after", pick_random(rng, {"5", "50", "10000"})},
                      {"snapshot_chunk", pick_random(rng, {"200", "32768"})},
                      {"leader_retry", about(pick_random(rng, {0.3, 1.0}))},
                      {"min_timeout", "1ms"},
                      {"history", pick_random(rng, {"0", "10", "1000"})},
                      {"agreement", agreement}};

  world::Group clients{"clients",
                       require_kind("coordination-client"),
                       pick_random<std::size_t>(rng, {1, 2, 3}),
                       {"servers"},
                       {}};
  clients.settings = {{"sessions", pick_random(rng, {"1", "2", "3"})},
                      {"think", about(pick_random(rng, {0.04, 0.1, 0.5}))},
                      {"keys", pick_random(rng, {"1", "1", "3"})},
                      {"reads", pick_random(rng, {"0.3", "0.6"})},
                      {"cas", "0.1"},
                      {"deletes", "0.1"},
                      {"watches", pick_random(rng, {"0", "0.5"})},
                      {"timeout", about(pick_random(rng, {0.3, 1.0, 3.0}))},
                      {"session_timeout", about(pick_random(rng, {3.0, 10.0}))},
                      {"give_up", core::text(timeout * 20)}};
  if (core::Rng other = rng; flaws.empty() && other.chance(0.15))
    clients.settings.insert(clients.settings.end(),
                            {{"cas", "0"}, {"deletes", "0"}, {"counters", "0.3"}, {"sets", "0.3"}});
  draw.system.groups = {servers, clients};
  if (rng.chance(0.6)) add_locks(draw, timeout, rng);
  for (world::Group& group : draw.system.groups)
    for (const auto& flaw : flaws)
      if (group.kind->check_setting("flaw." + flaw, "on").empty())
        group.settings.emplace_back("flaw." + flaw, "on");
  draw.system.link.delay = scale_duration(timeout, pick_random(rng, {0.01, 0.05}));
  draw.system.link.jitter = scale_duration(timeout, pick_random(rng, {0.0, 0.05, 0.15}));
  if (rng.chance(0.3)) draw.system.disk.sync = scale_duration(timeout, 0.03);

  draw.faults = rng.chance(0.5) ? leader_faults(timeout) : common_faults(timeout);
  if (draw.system.groups.size() > 2)
    for (const auto& more : lock_holder_faults()) draw.faults.push_back(more);
  draw.gap = scale_duration(timeout, pick_random(rng, {0.5, 2.0, 5.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.1, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 25, timeout * 30, timeout * 80);
  // From a copy of the generator, so that older seeds keep their faults.
  core::Rng more = rng;
  if (more.chance(0.3)) draw.system.groups[0].settings.emplace_back("witnesses", "2");
  for (world::Group& group : draw.system.groups)
    if (group.kind->name == "lock-client" && more.chance(0.3))
      group.settings.emplace_back("nesting", "detect");
  return draw;
}

}  // namespace catalog
