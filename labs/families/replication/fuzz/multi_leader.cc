// A multi-leader store under every fault, with any topology, merge rule and way of shipping.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Scenario multi_leader_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const core::Duration pace = pick_random(rng, {40ms, 100ms});
  // The checkers follow only registers whose values are all different. The invariants judge all.
  const bool only_puts = rng.chance(0.5);
  const bool is_causal = rng.chance(0.5);
  world::Group leaders{"leaders", require_kind("multi-leader"), 3 + rng.below(3), {}, {}};
  leaders.settings = {
      {"merge", only_puts ? "newest" : pick_random(rng, {"crdt", "crdt", "siblings", "union"})},
      {"topology", pick_random(rng, {"all_to_all", "all_to_all", "ring", "star"})},
      {"causal", core::text(is_causal)},
      {"ship", pick_random(rng, {"deltas", "operations", "states"})},
      {"sync_every", core::text(pace)},
      {"log_bytes", pick_random(rng, {"200", "100000"})}};
  world::Group clients{"clients", require_kind("users"), 2, {"leaders"}, {}};
  clients.settings = {{"rate", "0"},
                      {"sessions", pick_random(rng, {"1", "3"})},
                      {"think", core::text(scale_duration(pace, pick_random(rng, {0.1, 0.5})))},
                      {"keys.count", pick_random(rng, {"2", "8"})},
                      {"mix.reads", "0.4"},
                      {"mix.deletes", only_puts ? "0" : "0.4"},
                      {"mix.counters", only_puts ? "0" : "0.2"},
                      {"mix.sets", only_puts ? "0" : "0.1"},
                      {"deadline", core::text(pace * 8)},
                      {"to.leaders.attempt_timeout", core::text(pace * 2)},
                      {"to.leaders.roam", core::text(rng.chance(0.7))},
                      {"to.leaders.session", only_puts ? "all" : "none"}};
  check::Scenario draw = make_scenario({leaders, clients}, pace, rng, flaws);
  draw.faults.push_back({"skew $ +" + core::text(pace * 5), "skew $ off"});
  draw.faults.push_back({"set $ ship=operations", "set $ ship=deltas"});
  if (!only_puts) {
    draw.faults.push_back({"crash $", "restart $ wipe"});
    return draw;
  }
  using enum check::Promise;
  draw.promises = {read_your_writes, monotonic_reads, monotonic_writes, writes_follow_reads};
  if (is_causal) draw.promises.push_back(causal);
  return draw;
}

}  // namespace catalog
