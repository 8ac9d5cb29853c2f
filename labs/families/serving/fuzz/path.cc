// A request path: users, proxies of both layers, services, and a store replicated by Raft. All
// protections are drawn at random: limits, queues, pools, health checks, ejection, breakers,
// bulkheads, budgets, retries and hedges. Whatever fails, each key is linearizable (so no retried
// write is applied twice), and no part of any node miscounts or admits more than it may
// (serving/invariants.h).
#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/wiring.h"
#include "mechanisms/core/text.h"
#include "mechanisms/serving/service/service.h"

namespace catalog {

namespace {

using namespace std::chrono_literals;
using Values = world::SettingValues;

template <class CandidateSet>
std::string random_enum_name(core::Rng& rng) {
  const auto choices = names(CandidateSet{});
  return std::string(choices[rng.below(choices.size())]);
}

// Configures a node's outgoing calls. `part`: the settings' prefix, such as `to.stores.`. `patient`:
// its callees make calls of their own.
void configure_calls(Values& values, const std::string& part, bool patient, core::Duration pace,
                     core::Rng& rng) {
  const auto set = [&](const char* name, std::string value) {
    values.emplace_back(part + name, std::move(value));
  };
  const auto about = [&](std::initializer_list<double> factors) {
    return core::text(scale_duration(pace, pick_random(rng, factors)));
  };
  set("timeout", patient ? about({8, 15}) : about({4, 8}));
  set("pass_deadline", pick_random(rng, {"on", "on", "off"}));
  set("hash_by", pick_random(rng, {"key", "user", "connection"}));
  set("balance.policy", random_enum_name<balancing::Policy>(rng));
  set("balance.bound", pick_random(rng, {"1", "1.25", "2"}));
  set("pool.panic", pick_random(rng, {"0", "50", "100"}));
  set("pool.slow_start", about({0, 20}));
  set("pool.spare", pick_random(rng, {"0", "0", "1"}));
  set("health_checks", pick_random(rng, {"on", "off"}));
  set("health.interval", core::text(pace * 4));
  set("health.timeout", core::text(pace * 2));
  set("health.rise", pick_random(rng, {"1", "2"}));
  set("health.fall", pick_random(rng, {"1", "2", "3"}));
  set("health.hold_down", about({0, 5}));
  set("health.hold_down_reset", core::text(pace * 50));
  set("health.max_hold_down", core::text(pace * 20));
  set("outlier_detection", pick_random(rng, {"on", "on", "off"}));
  set("outliers.consecutive_failures", pick_random(rng, {"0", "1", "2", "5"}));
  set("outliers.interval", core::text(pace * 10));
  set("outliers.base_ejection", about({3, 10}));
  set("outliers.max_ejected", pick_random(rng, {"34", "50", "100"}));
  set("outliers.rate_backends", "2");
  set("outliers.rate_requests", "5");
  set("retry.attempts", pick_random(rng, {"1", "2", "3"}));
  set("retry.jitter", pick_random(rng, {"none", "full", "equal", "decorrelated"}));
  set("retry.base", about({0, 0.2, 1}));
  set("retry.cap", core::text(pace * 5));
  set("budget.budget", pick_random(rng, {"none", "share", "tokens"}));
  set("budget.share", pick_random(rng, {"0", "10", "50"}));
  set("budget.min_retries", pick_random(rng, {"0", "1", "10"}));
  set("breakers", pick_random(rng, {"off", "all", "each"}));
  set("breaker.window", pick_random(rng, {"calls", "time"}));
  set("breaker.window_calls", "10");
  set("breaker.window_time", core::text(pace * 50));
  set("breaker.minimum_calls", pick_random(rng, {"2", "5"}));
  set("breaker.failure_rate", pick_random(rng, {"20", "50"}));
  set("breaker.slow_call", about({15, 60}));  // Uniform slowness does not indicate a fault.
  set("breaker.open_for", about({2, 10}));
  set("breaker.half_open_calls", pick_random(rng, {"1", "2", "5"}));
  set("breaker.half_open_for", about({0, 10}));
  set("use_bulkhead", pick_random(rng, {"on", "off"}));
  set("bulkhead.by", pick_random(rng, {"semaphore", "pool"}));
  set("bulkhead.calls", pick_random(rng, {"1", "3", "20"}));
  set("bulkhead.wait", about({0, 2}));
  set("bulkhead.workers", pick_random(rng, {"1", "3", "20"}));
  set("bulkhead.queue", pick_random(rng, {"0", "3", "100"}));
  set("hedge.on", pick_random(rng, {"on", "off"}));
  set("hedge.samples", "5");
  set("hedge.percentile", pick_random(rng, {"50", "95"}));
  set("hedge.budget", pick_random(rng, {"5", "100"}));
}

// Configures what a node admits, and how it processes it.
void configure_request_queue(Values& values, core::Duration pace, core::Rng& rng) {
  const auto set = [&](const char* name, std::string value) {
    values.emplace_back(name, std::move(value));
  };
  const auto about = [&](std::initializer_list<double> factors) {
    return core::text(scale_duration(pace, pick_random(rng, factors)));
  };
  set("workers", pick_random(rng, {"1", "2", "8"}));
  const core::Duration mean = scale_duration(pace, pick_random(rng, {0.01, 0.1, 0.3}));
  const char* const shape = pick_random(rng, {"1ms", "uniform(0s,2ms)", "exponential(1ms)"});
  const bool has_tail = pick_random(rng, {false, true});
  const core::Distribution time(has_tail ? "95%*" + std::string(shape) + "+5%*10ms" : shape);
  set("time", time.with_mean(mean).text());
  set("drop_late", pick_random(rng, {"on", "on", "off"}));
  set("queue.length", pick_random(rng, {"0", "2", "10", "100"}));
  set("queue.shed", pick_random(rng, {"length", "codel", "controlled_delay"}));
  set("queue.target", about({0.1, 0.5}));
  set("queue.interval", about({1, 4}));
  set("queue.lifo", pick_random(rng, {"on", "off"}));
  set("queue.priorities", pick_random(rng, {"on", "off"}));
  set("rate_limit", pick_random(rng, {"on", "off", "off"}));
  set("limits.per", pick_random(rng, {"all", "user", "address"}));
  set("limits.keys", pick_random(rng, {"1", "3", "1000"}));
  const std::string by = random_enum_name<resilience::RateLimitAlgorithm>(rng);
  set("limit.by", by);
  set("limit.limit", pick_random(rng, {"50", "200"}));
  // If requests queue for longer than the caller's timeout, they are retried forever and none is
  // served.
  const std::string burst = pick_random(rng, {"1", "10"});
  set("limit.burst", by == "leaky_queue" ? "1" : burst);
  set("adaptive_limit", pick_random(rng, {"on", "off"}));
  set("adapt.algorithm", random_enum_name<resilience::LimitAlgorithm>(rng));
  set("adapt.initial", pick_random(rng, {"2", "10"}));
  set("adapt.max_limit", pick_random(rng, {"10", "50"}));
  set("health", pick_random(rng, {"shallow", "queued", "deep"}));
}

world::Group random_stores(core::Duration pace, core::Rng& rng) {
  world::Group group{"stores", require_kind("ranges"), 3, {}, {}};
  group.settings = {
      {"workers", pick_random(rng, {"1", "4"})},
      {"time", varying(core::text(scale_duration(pace, pick_random(rng, {0.01, 0.05}))))},
      {"queue.length", pick_random(rng, {"5", "100"})},
      {"raft.election_timeout", core::text(pace * 4) + ".." + core::text(pace * 8)},
      {"raft.heartbeat", core::text(pace)},
      {"raft.max_sessions", "100000"}};
  const std::uint64_t variant = rng.below(6);
  if (variant < 4) group.settings.emplace_back("ranges", "1");
  group.settings.emplace_back("agreement", variant % 2 == 0 ? "raft" : "paxos");
  return group;
}

}  // namespace

check::Scenario path_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration pace = pick_random(rng, {10ms, 20ms, 40ms});
  draw.system.link.delay = scale_duration(pace, pick_random(rng, {0.02, 0.1, 0.3}));
  draw.system.link.jitter = scale_duration(pace, pick_random(rng, {0.0, 0.1, 0.3}));

  world::Group services{"services",
                        require_kind("service"),
                        pick_random<std::size_t>(rng, {1, 2, 3}),
                        {"stores"},
                        {}};
  configure_request_queue(services.settings, pace, rng);
  configure_calls(services.settings, "to.stores.", false, pace, rng);
  for (auto& [name, value] : services.settings)
    if (name == "to.stores.retry.attempts")
      value = "6";  // The store is often without a leader here.
  services.settings.emplace_back("hold_workers", pick_random(rng, {"on", "off"}));
  services.settings.emplace_back("errors", pick_random(rng, {"0", "0.05"}));
  draw.system.groups = {services};

  const bool behind_proxies = rng.chance(0.75);
  if (behind_proxies) {
    world::Group proxies{
        "proxies", require_kind("proxy"), pick_random<std::size_t>(rng, {1, 2}), {"services"}, {}};
    configure_request_queue(proxies.settings, pace, rng);
    configure_calls(proxies.settings, "to.services.", true, pace, rng);
    proxies.settings.emplace_back("layer", pick_random(rng, {"requests", "connections"}));
    proxies.settings.emplace_back("connection_lifetime",
                                  core::text(scale_duration(pace, pick_random(rng, {0.0, 10.0}))));
    draw.system.groups.push_back(proxies);
  }
  world::Group users{"users",
                     require_kind("users"),
                     pick_random<std::size_t>(rng, {1, 2}),
                     {behind_proxies ? "proxies" : "services"},
                     {}};
  const std::string users_call = world::connection_prefix(users.to[0]);
  configure_calls(users.settings, users_call, true, pace, rng);
  users.settings.insert(users.settings.end(),
                        {{"rate", pick_random(rng, {"0", "5", "10"})},
                         {"sessions", pick_random(rng, {"1", "4", "10"})},
                         {"think", core::text(scale_duration(pace, pick_random(rng, {0.2, 1.0})))},
                         {"deadline", core::text(pace * 30)},
                         {"users", "5"},
                         {"connections", pick_random(rng, {"1", "5"})},
                         {"critical_share", "0.2"},
                         {"sheddable", "0.3"},
                         {"keys.count", pick_random(rng, {"4", "10"})},
                         {"mix.reads", pick_random(rng, {"0.3", "0.6"})},
                         {"mix.appends", pick_random(rng, {"0", "0.5"})},
                         {"mix.deletes", pick_random(rng, {"0", "0.1"})}});
  if (flaws.empty()) add_random_operations(users, rng);
  draw.system.groups.push_back(users);
  draw.system.groups.push_back(random_stores(pace, rng));
  for (auto& group : draw.system.groups) {
    // Every caller must keep at least one node to call.
    const auto called = std::find_if(
        draw.system.groups.begin(), draw.system.groups.end(),
        [&](const auto& other) { return !group.to.empty() && other.name == group.to[0]; });
    for (auto& [name, value] : group.settings)
      if (name.ends_with("pool.spare") && called->count < 3) value = "0";
    for (const auto& flaw : flaws)
      if (group.kind->check_setting("flaw." + flaw, "on").empty())
        group.settings.emplace_back("flaw." + flaw, "on");
  }
  world::connect_groups(draw.system);
  world::remove_ignored_settings(draw.system);

  draw.gap = scale_duration(pace, pick_random(rng, {2.0, 5.0, 15.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.3, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 30, pace * 60, pace * 200);
  draw.converge = 10s;
  draw.faults = common_faults(pace);
  const std::string slow = core::text(scale_duration(pace, 0.5));
  const std::string set_call = "set users." + users_call;
  draw.faults.insert(
      draw.faults.end(),
      {{"set services.workers=1", "set services.workers=8"},
       {"set services.errors=0.8", "set services.errors=0"},
       {"set services.queue.length=1", "set services.queue.length=50"},
       {"set services.to.stores.use_bulkhead=on", "set services.to.stores.use_bulkhead=off"},
       {"set services.to.stores.breakers=each", "set services.to.stores.breakers=all"},
       {"set services.time=" + slow, "set services.time=1ms"},
       {"set services.adaptive_limit=on", "set services.adaptive_limit=off"},
       {set_call + "use_bulkhead=on", set_call + "use_bulkhead=off"},
       {set_call + "health_checks=on", set_call + "health_checks=off"}});
  if (!behind_proxies) return draw;
  // Admin commands persist after healing, so other servers must remain available.
  for (int i = 0; i < 2 && services.count > 1; ++i)
    draw.faults.insert(draw.faults.end(), {{"send proxies drain 1", "send proxies ready 1"},
                                           {"send proxies maint 1", "send proxies ready 1"},
                                           {"send proxies weigh $ 5", "send proxies weigh $ 1"}});
  draw.faults.insert(
      draw.faults.end(),
      {{"crash proxies", "restart proxies"},
       {"pause proxies", "resume proxies"},
       {"set proxies.layer=connections", "set proxies.layer=requests"},
       {"set proxies.to.services.balance.policy=least_connections",
        "set proxies.to.services.balance.policy=weighted_round_robin"},
       {"set proxies.to.services.health_checks=on", "set proxies.to.services.health_checks=off"},
       {"set proxies.to.services.outlier_detection=on",
        "set proxies.to.services.outlier_detection=off"}});
  return draw;
}

}  // namespace catalog
