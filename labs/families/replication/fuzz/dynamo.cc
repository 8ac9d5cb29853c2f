// A leaderless cluster under every fault, with or without overlapping quorums. There is no leader,
// so leader faults are omitted.
#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Scenario dynamo_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration timeout = pick_random(rng, {20ms, 40ms, 80ms});
  const std::size_t count = pick_random<std::size_t>(rng, {3, 4, 5, 5, 6});
  const unsigned n = pick_random(rng, {2u, 3u, 3u, 3u}),
                 r = 1 + static_cast<unsigned>(rng.below(n)),
                 w = 1 + static_cast<unsigned>(rng.below(n));
  const bool strict = rng.chance(0.5);
  // Last write wins uses the nodes' clocks, so its guarantees depend on them.
  const bool by_clock = rng.chance(0.3), clocks_agree = by_clock && rng.chance(0.6);
  const bool moving = rng.chance(0.4), forgetting = rng.chance(0.3);
  world::Group nodes{"nodes", require_kind("dynamo"), moving ? count + 2 : count, {}, {}};
  nodes.settings = {
      {"n", core::text(n)},
      {"r", core::text(r)},
      {"w", core::text(w)},
      {"quorum", strict ? "strict" : "sloppy"},
      {"conflicts", by_clock ? "newest" : "siblings"},
      {"virtual_nodes", pick_random(rng, {"1", "4", "8"})},
      {"timeout", core::text(timeout)},
      {"suspect", core::text(scale_duration(timeout, pick_random(rng, {1.0, 3.0, 10.0})))},
      {"max_suspect", core::text(timeout * 10)},
      {"handoff_every", core::text(scale_duration(timeout, pick_random(rng, {2.0, 10.0})))},
      {"read_repair", pick_random(rng, {"0", "0.5", "1", "1"})},
      {"anti_entropy_every",
       core::text(scale_duration(timeout, pick_random(rng, {0.0, 3.0, 10.0})))}};
  if (moving) {
    nodes.settings.emplace_back("members", std::to_string(count + 1));
    nodes.settings.emplace_back("gossip_every",
                                core::text(scale_duration(timeout, pick_random(rng, {2.0, 10.0}))));
  }
  if (forgetting) {
    nodes.settings.emplace_back("hint_expiry", core::text(timeout * 15));
    nodes.settings.emplace_back("tombstone_grace", core::text(timeout * 20));
  }
  for (const auto& flaw : flaws) nodes.settings.emplace_back("flaw." + flaw, "on");
  draw.system.link.delay = scale_duration(timeout, pick_random(rng, {0.01, 0.05, 0.2}));
  draw.system.link.jitter = scale_duration(timeout, pick_random(rng, {0.0, 0.05, 0.2}));
  if (rng.chance(0.4))
    draw.system.machine.sync = scale_duration(timeout, pick_random(rng, {0.02, 0.1}));
  world::Group clients{
      "clients", require_kind("users"), pick_random<std::size_t>(rng, {1, 2, 2}), {"nodes"}, {}};
  clients.settings = {
      {"rate", "0"},
      {"to.nodes.read_first", "off"},
      {"sessions", pick_random(rng, {"1", "2", "4"})},
      {"think", core::text(scale_duration(timeout, pick_random(rng, {0.05, 0.3, 1.0})))},
      {"keys.count", pick_random(rng, {"1", "2", "5", "20"})},
      {"mix.reads", pick_random(rng, {"0.3", "0.6"})},
      {"mix.deletes", forgetting ? "0.5" : pick_random(rng, {"0", "0.1"})},
      {"to.nodes.attempt_timeout", core::text(timeout * 4)},
      {"deadline", core::text(timeout * 20)}};
  draw.system.groups = {nodes, clients};
  draw.gap = scale_duration(timeout, pick_random(rng, {1.0, 3.0, 6.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.3, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 30, timeout * 30, timeout * 100);
  draw.faults = faults_not_targeting_leader(timeout);
  draw.faults.push_back({"send $ repair", ""});
  if (clocks_agree) {
    std::erase_if(draw.faults,
                  [](const auto& fault) { return fault.command.starts_with("drift"); });
  } else {
    draw.faults.push_back({"skew $ +" + core::text(timeout * 5), "skew $ off"});
    draw.faults.push_back({"jump $ -" + core::text(timeout * 2), ""});
  }
  // N nodes never leave. If nodes are told to leave at nearly the same time, none hears of the
  // others first, and too few might remain to ever form a quorum (seed 701155).
  if (moving)
    for (int i = 0; i < 3; ++i) {
      draw.faults.push_back({"send $ join", ""});
      draw.faults.push_back(
          {"send " + std::to_string(n + 1 + rng.below(count + 1 - n)) + " leave", ""});
    }
  // The invariants check the nodes' guarantees (mechanisms/replication/leaderless/replica.h). Few
  // client promises apply: a client with strict, overlapping quorums reads its own writes, and one
  // that always asks all of a key's nodes has monotonic reads. Even these fail while nodes join and
  // leave, when skewed clocks let a write lose, or when an old hint resurrects a deleted value.
  draw.promises.clear();
  if (moving || forgetting || (by_clock && !clocks_agree)) return draw;
  if (strict && r + w > n) draw.promises = {check::Promise::read_your_writes};
  if (strict && r == n) draw.promises.push_back(check::Promise::monotonic_reads);
  return draw;
}

}  // namespace catalog
