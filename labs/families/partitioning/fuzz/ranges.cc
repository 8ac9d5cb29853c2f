// A store on many Raft or Multi-Paxos groups, whose ranges are split, merged and moved under every fault.
#include <algorithm>

#include "labs/analysis/fuzz/draws.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Draw draw_ranges(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Draw draw;
  const core::Duration pace = pick(rng, {10ms, 20ms, 40ms});
  draw.system.link.delay = times(pace, pick(rng, {0.02, 0.1, 0.3}));
  draw.system.link.jitter = times(pace, pick(rng, {0.0, 0.1, 0.3}));
  if (rng.chance(0.3)) draw.system.disk.sync = times(pace, pick(rng, {0.05, 0.2}));
  world::Group stores{"stores", require_kind("ranges"), pick<std::size_t>(rng, {3, 4, 5}), {}, {}};
  stores.settings = {{"ranges", pick(rng, {"1", "2", "4"})},
                     {"copies", pick(rng, {"0", "3", "3"})},
                     {"rebalance", core::text(pace * pick(rng, {3, 10}))},
                     {"return_leads", pick(rng, {"0", "1s"})},
                     {"split_load", pick(rng, {"0", "20"})},
                     {"split_keys", pick(rng, {"0", "3"})},
                     {"merge_load", pick(rng, {"0", "9"})},
                     {"replace_after", core::text(pace * pick(rng, {0, 30}))},
                     {"workers", "8"},
                     {"time", core::text(times(pace, 0.01))},
                     {"raft.election_timeout", core::text(pace * 4) + ".." + core::text(pace * 8)},
                     {"raft.heartbeat", core::text(pace)},
                     {"raft.snapshot_after", pick(rng, {"10", "10000"})},
                     {"raft.max_sessions", "100000"}};
  for (const auto& flaw : flaws) stores.settings.emplace_back("flaw." + flaw, "on");
  world::Group users{"users", require_kind("users"), pick<std::size_t>(rng, {1, 2}), {"stores"}, {}};
  users.settings = {{"rate", "0"},
                    {"sessions", pick(rng, {"2", "4"})},
                    {"think", core::text(times(pace, pick(rng, {0.1, 0.5, 1.0})))},
                    {"patience", core::text(pace * 40)},
                    {"keys.count", pick(rng, {"3", "6", "10"})},
                    {"mix.reads", pick(rng, {"0.3", "0.6"})},
                    {"mix.appends", pick(rng, {"0.5", "0.9"})},
                    {"call.route", "table"},
                    {"call.timeout", core::text(pace * 4)},
                    {"call.retry.attempts", "12"},
                    {"call.retry.base", core::text(times(pace, 0.3))},
                    {"call.retry.cap", core::text(pace * 4)}};
  if (flaws.empty()) with_more_operations(users, rng);
  draw.system.groups = {stores, users};
  draw.gap = times(pace, pick(rng, {2.0, 5.0, 15.0}));
  draw.undo = times(draw.gap, pick(rng, {0.3, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 30, pace * 60, pace * 200);
  draw.converge = 10s;
  if (rng.chance(0.3)) draw.system.groups[0].settings.emplace_back("agreement", "paxos");
  draw.faults = leaderless_faults(pace);
  for (int i = 0; i < 3; ++i)
    for (const char* tell : {"tell 1 split 1", "tell 2 split 2", "tell $ split 3", "tell $ merge 2", "tell $ merge 3",
                             "tell $ merge 4", "tell $ move 1 1 4", "tell $ move 2 2 $", "tell $ move 1 $ 1"})
      draw.faults.push_back({tell, ""});
  return draw;
}

}  // namespace catalog
