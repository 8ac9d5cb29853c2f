// Caches in every mode and at every level, while nodes crash and links fail. The promise depends on
// their position:
//
//   before   one cache in front of a store, handling all reads and writes. It is linearizable in
//            every mode, whatever is late, stale or evicted. In write-back mode this holds until it
//            crashes; its invariants then count what the crash lost.
//   beside   services that read from a cache and a store, and notify the cache of each write. As
//            long as no message is lost, an overwritten value soon disappears despite a time to
//            live of an hour: leases and versions keep a value fetched before a write from being
//            cached after it.
//   levels   users, edges, and a cache beside the store. Regardless of invalidations and message
//            loss, no read is staler than the sum of all levels' times to live, plus the fetch
//            time.
#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

namespace {

// A fetch is tried twice, with this timeout and a pause; its result may be delayed as long again in
// transit.
constexpr double kTimeout = 4, kFetch = 25;

struct CacheScenarioBuilder {
  core::Rng& rng;
  core::Duration pace;
  check::Scenario draw{};
  core::Duration oldest{};  // The total staleness across all levels.

  std::string random_duration(std::initializer_list<double> factors) const {
    return core::text(scale_duration(pace, pick_random(rng, factors)));
  }

  void add_store(const char* name, bool shards) {
    if (!shards) {
      draw.system.groups.push_back({name,
                                    require_kind("service"),
                                    1,
                                    {},
                                    {{"workers", pick_random(rng, {"1", "4"})},
                                     {"time", varying(random_duration({0.02, 0.1, 0.3}))}}});
      return;
    }
    draw.system.groups.push_back({name,
                                  require_kind("shard"),
                                  pick_random<std::size_t>(rng, {1, 2, 3}),
                                  {},
                                  {{"workers", "4"},
                                   {"time", varying(random_duration({0.02, 0.1}))},
                                   {"max_write_ids", "1000"},
                                   {"move.rate", "0"}}});
    draw.system.groups.push_back({"placement",
                                  require_kind("placement"),
                                  1,
                                  {name},
                                  {{"interval", core::text(pace)},
                                   {"shards", pick_random(rng, {"1", "4"})},
                                   {"order", pick_random(rng, {"slot", "hash"})}}});
    draw.faults.push_back({std::string("crash ") + name, std::string("restart ") + name});
  }

  // Configures a node's calls to this group. They take turns, so each cache may hold each key.
  void configure_calls(world::Group& group, const std::string& callee) {
    const std::string to = world::connection_prefix(callee);
    group.settings.insert(group.settings.end(),
                          {{to + "timeout", core::text(scale_duration(pace, kTimeout))},
                           {to + "retry.attempts", pick_random(rng, {"1", "2"})},
                           {to + "retry.base", random_duration({0.1, 0.5})},
                           {to + "retry.cap", core::text(pace)},
                           {to + "balance.policy", "round_robin"},
                           {to + "health_checks", "off"}});
  }

  // Configures how a cache reads, and returns how long it may serve a fetched value.
  core::Duration configure_reads(world::Group& group, const std::string& part,
                                 std::initializer_list<double> ttls) {
    const core::Duration ttl = scale_duration(pace, pick_random(rng, ttls));
    const core::Duration stale =
        rng.chance(0.3) ? scale_duration(pace, pick_random(rng, {2.0, 10.0})) : core::Duration{};
    const core::Duration error =
        rng.chance(0.3) ? scale_duration(pace, pick_random(rng, {2.0, 10.0})) : core::Duration{};
    group.settings.insert(group.settings.end(),
                          {{part + "ttl", core::text(ttl)},
                           {part + "jitter_percent", pick_random(rng, {"0", "0", "50"})},
                           {part + "early_beta", pick_random(rng, {"0", "0", "1", "20"})},
                           {part + "refresh_ahead_percent", pick_random(rng, {"0", "0", "50"})},
                           {part + "stale_while_revalidate", core::text(stale)},
                           {part + "stale_if_error", core::text(error)},
                           {part + "policy", pick_random(rng, {"fifo", "clock", "lru", "lfu", "arc",
                                                               "s3-fifo", "sieve", "w-tinylfu"})},
                           {part + "entries", pick_random(rng, {"1", "2", "3", "100"})}});
    return ttl + std::max(stale, error);
  }

  world::Group make_cache_group(const char* name, std::size_t count, const char* mode,
                                std::initializer_list<double> ttls) {
    world::Group group{name, require_kind("cache"), count, {}, {}};
    oldest += configure_reads(group, "", ttls) + scale_duration(pace, kFetch);
    group.settings.insert(group.settings.end(),
                          {{"mode", mode},
                           {"workers", pick_random(rng, {"1", "8"})},
                           {"time", varying(random_duration({0.0, 0.01, 0.1}))},
                           {"lock", pick_random(rng, {"on", "on", "off"})},
                           {"lock_timeout", random_duration({2.0, 10.0})}});
    return group;
  }

  void add_users(const char* name, const char* whom, bool writes, core::Duration patience) {
    world::Group users{
        name, require_kind("users"), pick_random<std::size_t>(rng, {1, 2}), {whom}, {}};
    const std::string to = world::connection_prefix(whom);
    users.settings = {{"rate", "0"},
                      {"sessions", pick_random(rng, {"1", "2", "4"})},
                      {"think", random_duration({0.1, 0.5, 1.0})},
                      {"deadline", core::text(patience)},
                      {"keys.count", pick_random(rng, {"1", "2", "5"})},
                      {"mix.reads", writes ? pick_random(rng, {"0.3", "0.6", "0.8"}) : "1"},
                      {"mix.appends", pick_random(rng, {"0", "0.5"})},
                      {"mix.deletes", pick_random(rng, {"0", "0.1"})},
                      {to + "timeout", core::text(scale_duration(pace, 2 * kTimeout))},
                      {to + "retry.attempts", pick_random(rng, {"1", "3"})},
                      {to + "retry.base", core::text(scale_duration(pace, 0.3))},
                      {to + "retry.cap", core::text(pace * 2)},
                      {to + "balance.policy", "round_robin"},
                      {to + "health_checks", "off"}};
    draw.system.groups.push_back(std::move(users));
    draw.faults.push_back({std::string("crash ") + name, std::string("restart ") + name});
  }
  void add_isolation_faults(const char* group) {
    draw.faults.push_back({std::string("isolate ") + group, "heal"});
    draw.faults.push_back({std::string("loss ") + group + " 40%", "loss all off"});
  }
};

void enable_flaws(world::Group& caches, const std::vector<std::string>& flaws) {
  for (const auto& flaw : flaws) caches.settings.emplace_back("flaw." + flaw, "on");
}

void build_inline_cache(CacheScenarioBuilder& c, const std::vector<std::string>& flaws) {
  const char* mode =
      pick_random(c.rng, {"read_through", "write_through", "write_back", "write_back"});
  const bool back = std::string_view(mode) == "write_back", crashes = !back || c.rng.chance(0.3),
             shards = c.rng.chance(0.4);
  world::Group caches = c.make_cache_group("caches", 1, mode, {1, 5, 50});
  caches.to = {"store"};
  c.configure_calls(caches, "store");
  const char* count = pick_random(c.rng, {"1", "3", "100"});
  caches.settings.insert(caches.settings.end(),
                         {{"flush_after", c.random_duration({0.0, 2.0, 10.0})},
                          {"flush_count", count},
                          {"batch", pick_random(c.rng, {"1", "2", "100"})},
                          {"dirty_limit", pick_random(c.rng, {count, "1000"})}});
  enable_flaws(caches, flaws);
  c.draw.system.groups.push_back(caches);
  c.draw.faults = faults_not_targeting_leader(c.pace);
  // A service without a store keeps everything in its memory.
  if (!shards)
    std::erase_if(c.draw.faults, [](const auto& fault) { return fault.command == "crash 1..3"; });
  if (!crashes)
    std::erase_if(c.draw.faults, [](const auto& fault) {
      return fault.command.starts_with("crash") || fault.undo.starts_with("restart");
    });
  if (back && crashes) c.draw.promises.clear();
  c.add_store("store", shards);
  c.add_users("users", "caches", true, c.pace * 40);
  world::Group& users = c.draw.system.groups.back();
  if (flaws.empty()) add_random_operations(users, c.rng);
  // A write-back cache has no transactions.
  if (back && users.settings.back().first == "mix.transactions") users.settings.pop_back();
  c.add_isolation_faults("store");
  c.draw.faults.push_back({"send $ clear", ""});
  const auto entries = std::find_if(caches.settings.begin(), caches.settings.end(),
                                    [](const auto& entry) { return entry.first == "entries"; });
  c.draw.faults.push_back({"set caches entries=1", "set caches entries=" + entries->second});
  c.draw.faults.push_back({"send $ warm 3", ""});
}

// Faults after which every message still arrives, and soon.
std::vector<check::Scenario::Fault> mild_faults(core::Duration pace) {
  const auto about = [&](double factor) { return core::text(scale_duration(pace, factor)); };
  return {{"delay $ " + about(0.3), "delay $ off"},
          {"delay $ -> rest " + about(1), "delay $ -> rest off"},
          {"jitter all " + about(0.2), "jitter all off"},
          {"jitter all " + about(1), "jitter all off"},
          {"duplicate all 15%", "duplicate all off"},
          {"reorder all 40%", "reorder all off"},
          {"slow $ " + about(0.02), "slow $ off"}};
}

void build_cache_aside(CacheScenarioBuilder& c, const std::vector<std::string>& flaws) {
  world::Group caches = c.make_cache_group("caches", 1, "aside", {100'000});
  // Also exercise old leases and forgotten tombstones.
  caches.settings.insert(caches.settings.end(),
                         {{"tombstone", c.random_duration({1.0, 100.0})},
                          {"tombstones", pick_random(c.rng, {"1", "2", "1000"})}});
  enable_flaws(caches, flaws);
  c.draw.system.groups.push_back(caches);
  c.draw.faults = mild_faults(c.pace);
  c.draw.faults.push_back({"crash $", "restart $"});
  const bool shards = c.rng.chance(0.3);
  c.add_store("store", shards);
  std::erase_if(c.draw.faults, [](const auto& fault) { return fault.command == "crash store"; });
  world::Group services{"services",
                        require_kind("service"),
                        pick_random<std::size_t>(c.rng, {1, 2, 3}),
                        {"caches", "store"},
                        {}};
  services.settings = {{"time", varying(c.random_duration({0.01, 0.1}))},
                       {"workers", "8"},
                       {"on_write", pick_random(c.rng, {"invalidate", "invalidate", "update"})}};
  c.configure_calls(services, "store");
  c.configure_calls(services, "caches");
  c.draw.system.groups.push_back(std::move(services));
  c.add_users("users", "services", true, c.pace * 100);
  c.draw.promises.clear();
  c.draw.oldest = scale_duration(c.pace, 2 * kFetch);
}

void build_multi_level(CacheScenarioBuilder& c, const std::vector<std::string>& flaws) {
  const bool shards = c.rng.chance(0.3), edges = c.rng.chance(0.7),
             local_cache = !edges || c.rng.chance(0.5);
  world::Group shared =
      c.make_cache_group("caches", pick_random<std::size_t>(c.rng, {1, 2}), "aside", {1, 5, 20});
  enable_flaws(shared, flaws);
  c.draw.system.groups.push_back(shared);
  c.draw.faults = mild_faults(c.pace);
  for (const char* lossy : {"loss all 10%", "loss all 40%"})
    c.draw.faults.push_back({lossy, "loss all off"});
  for (const char* cut : {"isolate $", "partition $ -> rest", "partition rest -> $"})
    c.draw.faults.push_back({cut, "heal"});
  c.draw.faults.push_back({"crash $", "restart $"});
  c.add_store("store", shards);
  c.add_isolation_faults("store");
  world::Group services{"services",
                        require_kind("service"),
                        pick_random<std::size_t>(c.rng, {1, 2}),
                        {"caches", "store"},
                        {}};
  const char* tracks = pick_random(c.rng, {"on", "off"});
  services.settings = {{"time", varying(c.random_duration({0.01, 0.1}))},
                       {"workers", "8"},
                       {"on_write", pick_random(c.rng, {"invalidate", "update", "keep"})},
                       {"track.on", tracks},
                       {"track.keys", pick_random(c.rng, {"1", "100"})}};
  c.configure_calls(services, "store");
  c.configure_calls(services, "caches");
  c.draw.system.groups.push_back(std::move(services));
  if (edges) {
    // One draw per statement: argument evaluation order depends on the compiler.
    const char* mode = pick_random(c.rng, {"read_through", "write_through"});
    const auto count = pick_random<std::size_t>(c.rng, {1, 2});
    world::Group edge = c.make_cache_group("edges", count, mode, {1, 5, 20});
    edge.to = {"services"};
    edge.settings.emplace_back("track.on", tracks);
    c.configure_calls(edge, "services");
    c.draw.system.groups.push_back(std::move(edge));
    c.draw.faults.push_back({"crash edges", "restart edges"});
    c.add_isolation_faults("edges");
  }
  c.add_users("readers", edges ? "edges" : "services", c.rng.chance(0.5), c.pace * 40);
  if (local_cache) {
    auto& readers = c.draw.system.groups.back();
    readers.settings.emplace_back("own.on", "on");
    c.oldest += c.configure_reads(readers, "own.", {1, 5, 20}) + scale_duration(c.pace, kFetch);
  }
  c.add_users("writers", "services", true, c.pace * 40);
  c.draw.promises.clear();
  c.draw.oldest = c.oldest;
}

}  // namespace

check::Scenario cache_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  CacheScenarioBuilder c{rng, pick_random(rng, {10ms, 20ms, 40ms})};
  c.draw.system.link.delay = scale_duration(c.pace, pick_random(rng, {0.02, 0.1, 0.3}));
  c.draw.system.link.jitter = scale_duration(c.pace, pick_random(rng, {0.0, 0.1, 0.5}));
  const std::size_t shape = rng.below(10);
  if (shape < 5) build_inline_cache(c, flaws);
  else if (shape < 7) build_cache_aside(c, flaws);
  else build_multi_level(c, flaws);
  c.draw.gap = scale_duration(c.pace, pick_random(rng, {2.0, 5.0, 15.0}));
  c.draw.undo = scale_duration(c.draw.gap, pick_random(rng, {0.3, 0.5, 1.0}));
  c.draw.safety = std::clamp<core::Duration>(c.draw.gap * 30, c.pace * 60, c.pace * 200);
  c.draw.converge = 5s;
  return std::move(c.draw);
}

}  // namespace catalog
