// A sharded store whose shards are continually split, merged and moved, by the placement driver and
// by hand, while nodes crash and links fail. Each key must be linearizable: no write is lost in a
// move, and no retried write is applied twice. If reads also go to copies they may be stale, and
// only the order of writes per key is promised. Nothing is promised across keys, since each shard
// is copied independently. The invariants check what a copy may hold.
#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"
#include "mechanisms/partitioning/shards/read_replicas.h"

namespace catalog {

using namespace std::chrono_literals;

namespace {

world::Group random_shard_servers(core::Duration pace, const char* remembered, core::Rng& rng) {
  world::Group servers{
      "servers", require_kind("shard"), pick_random<std::size_t>(rng, {2, 3, 3, 4}), {}, {}};
  servers.settings = {
      {"workers", pick_random(rng, {"1", "2", "8"})},
      {"time", varying(core::text(scale_duration(pace, pick_random(rng, {0.01, 0.05, 0.2}))))},
      {"queue.length", "100"},
      {"max_write_ids", remembered},
      {"busy_retry", core::text(scale_duration(pace, pick_random(rng, {0.1, 0.5})))},
      {"load_window", core::text(scale_duration(pace, pick_random(rng, {5.0, 20.0})))},
      {"move.chunk_bytes", pick_random(rng, {"1", "64", "500", "65536"})},
      {"move.rate", "0"},
      {"move.window", pick_random(rng, {"1", "2", "4"})},
      {"move.cutover_rows", pick_random(rng, {"0", "1", "4", "64"})},
      {"move.resend", core::text(scale_duration(pace, pick_random(rng, {1.0, 3.0})))},
      {"move.give_up", core::text(scale_duration(pace, pick_random(rng, {5.0, 20.0})))},
      {"move.write_pause", core::text(pace * 4)}};
  return servers;
}

world::Group random_placement(core::Duration pace, core::Rng& rng) {
  world::Group group{"placement", require_kind("placement"), 1, {"servers"}, {}};
  const char* order = pick_random(rng, {"key", "slot", "hash"});
  group.settings = {
      {"interval", core::text(scale_duration(pace, pick_random(rng, {1.0, 3.0})))},
      {"order", order},
      {"shards", pick_random(rng, {"1", "2", "4", "8"})},
      {"split_points",
       std::string_view(order) == "key" ? pick_random(rng, {"", "k1", "k1,k2,k3"}) : ""},
      {"active", pick_random(rng, {"on", "on", "off"})},
      {"balance", pick_random(rng, {"count", "size", "load", "load"})},
      {"split_bytes", pick_random(rng, {"0", "60", "200"})},
      {"merge_bytes", pick_random(rng, {"0", "50"})},
      {"split_load", pick_random(rng, {"0", "20", "100"})},
      {"merge_load", "19"},
      {"moves_per_node", pick_random(rng, {"1", "3"})},
      {"moves_per_minute", "100000"},
      {"cool_down", core::text(scale_duration(pace, pick_random(rng, {1.0, 5.0, 20.0})))},
      {"order_timeout", core::text(pace * 10)}};
  // Merged shards must not be split again immediately.
  for (auto& [name, value] : group.settings)
    if (name == "merge_bytes" && value == "50" && group.settings[6].second == "0") value = "1000";
  return group;
}

// Draws read copies from a separate generator, so that other seeds are unaffected.
void add_read_replicas(check::Scenario& draw, core::Duration pace, core::Rng& more,
                       world::Group& servers, world::Group& placed, world::Group& users) {
  for (const auto& [name, value] : std::vector<std::pair<const char*, std::string>>{
           {"copy.announce", core::text(scale_duration(pace, pick_random(more, {0.3, 1.0})))},
           {"copy.max_lag", core::text(scale_duration(pace, pick_random(more, {2.0, 10.0})))},
           {"copy.resend", core::text(scale_duration(pace, pick_random(more, {0.5, 2.0})))},
           {"copy.chunk_bytes", pick_random(more, {"1", "64", "65536"})},
           {"copy.backlog", pick_random(more, {"2", "10", "10000"})}})
    servers.settings.emplace_back(name, value);
  placed.settings.emplace_back("replicas", pick_random(more, {"0", "1", "2"}));
  placed.settings.emplace_back("copy_reads", pick_random(more, {"0", "5"}));
  users.settings.emplace_back("to.servers.read_from",
                              pick_random(more, {"owner", "any", "any", "least_busy"}));
  draw.promises.clear();
  if (users.settings.back().second == "owner") draw.promises = {check::Promise::linearizable};
  else if (more.chance(0.5)) {
    // Each read must map to exactly one write (see single_leader.cc), so no appends and no deletes.
    draw.promises = {check::Promise::monotonic_writes, check::Promise::writes_follow_reads};
    for (auto& [name, value] : users.settings)
      if (name == "keys.count") value = "1";
      else if (name == "mix.appends" || name == "mix.deletes") value = "0";
  }
  for (const char* tell :
       {"send placement copy 1 $", "send placement copy 2 $", "send placement copy 1 none"})
    draw.faults.push_back({tell, ""});
}

// A copy's flaw shows only where there are copies.
bool has_read_replica_flaw(const std::vector<std::string>& flaws) {
  return std::any_of(flaws.begin(), flaws.end(), [](const std::string& flaw) {
    constexpr auto& declared = sharding::ReadReplicaFlaws::kDeclared;
    return std::any_of(declared.begin(), declared.end(),
                       [&](const core::Setting& setting) { return setting.name == flaw; });
  });
}

}  // namespace

check::Scenario shards_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration pace = pick_random(rng, {10ms, 20ms, 40ms});
  draw.system.link.delay = scale_duration(pace, pick_random(rng, {0.05, 0.2, 0.5}));
  draw.system.link.jitter = scale_duration(pace, pick_random(rng, {0.0, 0.1, 0.5}));
  if (rng.chance(0.4))
    draw.system.machine.sync = scale_duration(pace, pick_random(rng, {0.05, 0.3}));
  world::Group servers = random_shard_servers(pace, "1000", rng),
               placed = random_placement(pace, rng);
  for (const auto& flaw : flaws) {
    const bool of_shard = require_kind("shard")->check_setting("flaw." + flaw, "on").empty();
    (of_shard ? servers : placed).settings.emplace_back("flaw." + flaw, "on");
  }
  world::Group users{
      "users", require_kind("users"), pick_random<std::size_t>(rng, {1, 2}), {"servers"}, {}};
  users.settings = {{"rate", "0"},
                    {"sessions", pick_random(rng, {"1", "2", "4"})},
                    {"think", core::text(scale_duration(pace, pick_random(rng, {0.1, 0.5, 1.0})))},
                    {"deadline", core::text(pace * 40)},
                    {"keys.count", pick_random(rng, {"1", "3", "6", "10"})},
                    {"mix.reads", pick_random(rng, {"0.3", "0.6"})},
                    {"mix.appends", pick_random(rng, {"0", "0.5", "0.8"})},
                    {"mix.deletes", pick_random(rng, {"0", "0.1"})},
                    {"to.servers.timeout", core::text(pace * 6)},
                    {"to.servers.retry.attempts", "12"},
                    {"to.servers.retry.base", core::text(scale_duration(pace, 0.3))},
                    {"to.servers.retry.cap", core::text(pace * 4)}};
  draw.gap = scale_duration(pace, pick_random(rng, {2.0, 5.0, 15.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.3, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 30, pace * 60, pace * 200);
  draw.converge = 5s;
  draw.faults = faults_not_targeting_leader(pace);
  for (int i = 0; i < 3; ++i)
    for (const char* tell :
         {"send placement move 1 $", "send placement move 2 $", "send placement split 1 at k1",
          "send placement split 2", "send placement merge 1 2"})
      draw.faults.push_back({tell, ""});
  draw.faults.push_back({"crash placement", "restart placement"});
  draw.faults.push_back({"isolate placement", "heal"});
  core::Rng more(core::derive_seed(core::Rng(rng).next(), "copies"));
  if (more.chance(0.4) || has_read_replica_flaw(flaws))
    add_read_replicas(draw, pace, more, servers, placed, users);
  // Not with session guarantees.
  if (flaws.empty() && draw.promises.size() < 2) add_random_operations(users, rng);
  draw.system.groups = {servers, users, placed};
  return draw;
}

}  // namespace catalog
