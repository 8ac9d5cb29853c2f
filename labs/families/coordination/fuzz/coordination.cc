// A coordination service on Raft or Paxos under every fault: its clients see one tree that changes
// one step at a time, and are notified of a watched change before they see it.
#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

namespace {

// Workers that take turns holding a lock, or two in either order. Their clocks are skewed at random,
// which must not matter.
void add_locks(check::Scenario& draw, core::Duration timeout, core::Rng& rng) {
  const auto about = [&](std::initializer_list<double> factors) {
    return core::text(scale_duration(timeout, pick_random(rng, factors)));
  };
  world::Group workers{"workers",
                       require_kind("service"),
                       pick_random<std::size_t>(rng, {2, 3, 5}),
                       {"servers"},
                       {}};
  const std::string work = "work " + about({0.5, 5.0, 50.0});
  workers.settings = {{"to.servers.timeout", "1h"},
                      {"to.servers.check_lease", "on"},
                      {"to.servers.detect_deadlocks", "on"},
                      {"to.servers.watch_all", pick_random(rng, {"on", "off"})},
                      {"to.servers.attempt_timeout", about({1.0, 3.0})},
                      {"to.servers.session_timeout", about({1.0, 4.0})}};
  if (rng.chance(0.7))
    workers.settings.emplace_back("on.every-" + about({0.5, 1.0}), "servers.acquire a; " + work);
  else
    workers.settings.insert(workers.settings.end(),
                            {{"on.every-100ms", "servers.acquire a; servers.acquire b; " + work},
                             {"on.every-150ms", "servers.acquire b; servers.acquire a; " + work}});
  draw.system.groups.push_back(std::move(workers));
  draw.begin = {"skew workers -" + about({1.0, 20.0})};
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

  world::Group clients{
      "clients", require_kind("users"), pick_random<std::size_t>(rng, {1, 2, 3}), {"servers"}, {}};
  clients.settings = {{"rate", "0"},
                      {"sessions", pick_random(rng, {"1", "2", "3"})},
                      {"think", about(pick_random(rng, {0.04, 0.1, 0.5}))},
                      {"keys.count", pick_random(rng, {"1", "1", "3"})},
                      {"mix.reads", pick_random(rng, {"0.3", "0.6"})},
                      {"mix.cas", "0.1"},
                      {"mix.deletes", "0.1"},
                      {"to.servers.watches", pick_random(rng, {"0", "0.5"})},
                      {"to.servers.attempt_timeout", about(pick_random(rng, {0.3, 1.0, 3.0}))},
                      {"to.servers.session_timeout", about(pick_random(rng, {3.0, 10.0}))},
                      {"deadline", core::text(timeout * 20)}};
  if (core::Rng other = rng; flaws.empty() && other.chance(0.15))
    clients.settings.insert(
        clients.settings.end(),
        {{"mix.cas", "0"}, {"mix.deletes", "0"}, {"mix.counters", "0.3"}, {"mix.sets", "0.3"}});
  draw.system.groups = {servers, clients};
  if (rng.chance(0.6)) add_locks(draw, timeout, rng);
  for (const auto& flaw : flaws) {
    if (servers.kind->check_setting("flaw." + flaw, "on").empty())
      draw.system.groups[0].settings.emplace_back("flaw." + flaw, "on");
    else draw.system.groups.back().settings.emplace_back("to.servers.flaw." + flaw, "on");
  }
  draw.system.link.delay = scale_duration(timeout, pick_random(rng, {0.01, 0.05}));
  draw.system.link.jitter = scale_duration(timeout, pick_random(rng, {0.0, 0.05, 0.15}));
  if (rng.chance(0.3)) draw.system.machine.sync = scale_duration(timeout, 0.03);

  draw.faults = rng.chance(0.5) ? leader_faults(timeout) : common_faults(timeout);
  if (draw.system.groups.size() > 2)
    for (const auto& more : lock_holder_faults()) draw.faults.push_back(more);
  draw.gap = scale_duration(timeout, pick_random(rng, {0.5, 2.0, 5.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.1, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 25, timeout * 30, timeout * 80);
  if (rng.chance(0.3)) draw.system.groups[0].settings.emplace_back("witnesses", "2");
  return draw;
}

// Without `sync`, reads may be stale, but the store stays sequentially consistent.
check::Scenario local_reads_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw = coordination_scenario(rng, flaws);
  draw.promises = {check::Promise::sequential};
  // With unique values, each read names its write, which keeps the search for an order short.
  auto& clients = draw.system.groups[1].settings;
  clients.insert(
      clients.end(),
      {{"to.servers.sync", "off"}, {"mix.deletes", "0"}, {"mix.counters", "0"}, {"mix.sets", "0"}});
  return draw;
}

}  // namespace catalog
