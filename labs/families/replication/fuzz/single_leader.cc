// A primary and its replicas: each draw asserts what its mode promises.
#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

namespace {

// The promises to clients that a draw asserts. The invariants apply in every case, since they know
// each write's acknowledged copy count.
enum class ConsistencyLevel {
  // Reads at the primary, a lease, and failovers that consult as many nodes as the acknowledgements
  // require.
  linearizable,
  one_primary,  // Reads at the primary and no failover, so no entry is lost in any mode.
  sequential,   // The same, but reads anywhere, with tokens.
  // Reads anywhere, with tokens, and careful failovers, which may lose a value that was only read;
  // it may be rewritten later.
  own_writes,
  order,    // Reads anywhere, without tokens, and no failover.
  nothing,  // Any mode, careless failovers and promotions by hand, reads anywhere.
};

std::vector<check::Promise> promises_of(ConsistencyLevel promised) {
  using check::Promise;
  switch (promised) {
    case ConsistencyLevel::linearizable:
    case ConsistencyLevel::one_primary:
      return {Promise::linearizable};
    case ConsistencyLevel::sequential:
      return {Promise::sequential};
    case ConsistencyLevel::own_writes:
      return {Promise::read_your_writes, Promise::monotonic_writes};
    case ConsistencyLevel::order:
      return {Promise::monotonic_writes, Promise::writes_follow_reads};
    case ConsistencyLevel::nothing:
      return {};
  }
  return {};
}

// Whatever was acknowledged survives every failover.
bool survives_failover(ConsistencyLevel promised) {
  return promised == ConsistencyLevel::linearizable || promised == ConsistencyLevel::own_writes;
}
bool allows_failover(ConsistencyLevel promised) {
  return survives_failover(promised) || promised == ConsistencyLevel::nothing;
}

ConsistencyLevel random_consistency(core::Rng& rng) {
  const ConsistencyLevel promised =
      pick_random(rng, {ConsistencyLevel::linearizable, ConsistencyLevel::linearizable,
                        ConsistencyLevel::sequential, ConsistencyLevel::nothing});
  if (promised != ConsistencyLevel::nothing) return promised;
  // Uses a separate generator, so that other seeds, some of which found bugs, are unaffected.
  core::Rng more(core::derive_seed(core::Rng(rng).next(), "promised"));
  return pick_random(
      more, {ConsistencyLevel::one_primary, ConsistencyLevel::own_writes, ConsistencyLevel::order,
             ConsistencyLevel::nothing, ConsistencyLevel::nothing});
}

void configure_replicas(world::Group& replicas, ConsistencyLevel promised, core::Duration pace,
                        std::size_t acks, core::Rng& rng) {
  const auto setting = [&](const char* name, const std::string& value) {
    replicas.settings.emplace_back(name, value);
  };
  const bool weak = !survives_failover(promised);
  setting("mode", weak ? pick_random(rng, {"async", "async", "semi_sync", "sync"})
                  : acks + 1 == replicas.count && rng.chance(0.5) ? "sync"
                                                                  : "semi_sync");
  setting("acks", std::to_string(acks));
  if (weak && rng.chance(0.4)) {
    setting("on_timeout", "async");
    setting("ack_timeout", core::text(scale_duration(pace, pick_random(rng, {0.3, 1.0}))));
  }
  setting("heartbeat", core::text(scale_duration(pace, pick_random(rng, {0.1, 0.2, 0.3}))));
  if (promised == ConsistencyLevel::linearizable) setting("lease", core::text(pace));
  setting("when_behind", pick_random(rng, {"wait", "forward", "refuse"}));
  setting("behind_timeout", core::text(scale_duration(pace, 1.5)));
  setting("workers", pick_random(rng, {"1", "2", "8"}));
  if (rng.chance(0.4))
    setting("apply_cost", core::text(scale_duration(pace, pick_random(rng, {0.003, 0.02}))));
  setting("keep_entries", pick_random(rng, {"4", "20", "10000"}));
  setting("snapshot_chunk", pick_random(rng, {"100", "1024", "32768"}));
  setting("max_batch_entries", pick_random(rng, {"1", "8", "256"}));
  setting("max_in_flight", pick_random(rng, {"1", "4", "16"}));
  if (rng.chance(0.3)) setting("verify_every", core::text(pace * 3));
}

world::Group replica_clients(const char* name, ConsistencyLevel promised, core::Duration pace,
                             const char* reads, core::Rng& rng) {
  world::Group clients{
      name, require_kind("users"), pick_random<std::size_t>(rng, {1, 2, 2}), {"servers"}, {}};
  // Session guarantees are checked by matching each read to a write, which deletes can make
  // ambiguous. So can appends: a replica may show writes that a failover discards and the client
  // then repeats in a different order.
  const bool matched =
      promised == ConsistencyLevel::own_writes || promised == ConsistencyLevel::order;
  clients.settings = {
      {"rate", "0"},
      {"sessions", pick_random(rng, {"1", "2", "3"})},
      {"think", core::text(scale_duration(pace, pick_random(rng, {0.04, 0.1, 0.3})))},
      {"keys.count", pick_random(rng, {"1", "2", "4"})},
      {"mix.reads", reads},
      {"mix.appends", matched ? "0" : pick_random(rng, {"0", "0.5", "0.8"})},
      {"mix.cas", "0.1"},
      {"mix.deletes", matched ? "0" : "0.05"},
      {"to.servers.attempt_timeout",
       core::text(scale_duration(pace, pick_random(rng, {0.5, 1.0, 2.0})))},
      {"deadline", core::text(pace * 20)}};
  // Uses a separate generator, so that other seeds draw what they did before counters were added.
  if (core::Rng other = rng; promised == ConsistencyLevel::linearizable && other.chance(0.1))
    use_counters_and_sets(clients);
  if (promised == ConsistencyLevel::linearizable || promised == ConsistencyLevel::one_primary)
    return clients;
  clients.settings.emplace_back("to.servers.read_from", pick_random(rng, {"replicas", "any"}));
  const bool tokens =
      promised == ConsistencyLevel::sequential || promised == ConsistencyLevel::own_writes;
  clients.settings.emplace_back("to.servers.session",
                                tokens ? "token"
                                : promised == ConsistencyLevel::order
                                    ? pick_random(rng, {"none", "sticky"})
                                    : pick_random(rng, {"none", "token", "token", "sticky"}));
  return clients;
}

}  // namespace

check::Scenario single_leader_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const ConsistencyLevel promised = random_consistency(rng);
  draw.promises = promises_of(promised);
  // Everything scales with the primary failure detection timeout.
  const core::Duration pace = pick_random(rng, {40ms, 80ms, 80ms, 150ms});
  const std::size_t count = pick_random<std::size_t>(rng, {2, 3, 3, 3, 4, 5});
  const std::size_t acks = 1 + rng.below(count - 1);
  const bool lease = promised == ConsistencyLevel::linearizable;
  draw.system.link.delay = scale_duration(pace, pick_random(rng, {0.01, 0.04, 0.08}));
  draw.system.link.jitter = scale_duration(pace, pick_random(rng, {0.0, 0.03, 0.1}));
  if (rng.chance(0.5))
    draw.system.machine.sync = scale_duration(pace, pick_random(rng, {0.02, 0.1}));
  world::Group replicas{"servers", require_kind("replica"), count, {}, {}};
  configure_replicas(replicas, promised, pace, acks, rng);
  world::Group monitor{"watch", require_kind("monitor"), 1, {"servers"}, {}};
  monitor.settings = {
      {"interval", core::text(scale_duration(pace, 0.25))},
      {"threshold", pick_random(rng, {"3", "4"})},
      {"quorum", std::to_string(survives_failover(promised) ? count - acks : 0)},
      {"switchover_timeout", core::text(scale_duration(pace, pick_random(rng, {0.3, 1.0, 3.0})))},
      {"lease", lease ? core::text(pace) : "0ns"},
      {"ask_replicas", pick_random(rng, {"on", "off"})},
      {"active", allows_failover(promised) ? "on" : "off"}};
  if (core::Rng other = rng; flaws.empty() && other.chance(0.2))
    monitor.settings.emplace_back("detector", "swim");
  // Replicas may renew the lease too, provided that a fence leaves too few of them to do so.
  if (lease && rng.chance(0.3))
    replicas.settings.emplace_back("lease_replicas", std::to_string(acks));
  for (const auto& flaw : flaws) {
    const bool of_monitor = require_kind("monitor")->check_setting("flaw." + flaw, "on").empty();
    (of_monitor ? monitor : replicas).settings.emplace_back("flaw." + flaw, "on");
  }
  draw.system.groups = {
      replicas,
      replica_clients("clients", promised, pace, pick_random(rng, {"0", "0.3", "0.6"}), rng),
      replica_clients("readers", promised, pace, "1", rng), monitor};

  draw.gap = scale_duration(pace, pick_random(rng, {1.0, 3.0, 6.0, 10.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.05, 0.3, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 20, pace * 30, pace * 100);
  draw.converge = std::max<core::Duration>(5s, pace * 40);
  draw.faults =
      rename_leader_role(rng.chance(0.5) ? leader_faults(pace) : common_faults(pace), "primary");
  for (const char* cut : {"partition watch | primary", "partition watch | $$"})
    draw.faults.push_back({cut, "heal"});
  draw.faults.push_back({"crash watch", "restart watch"});
  if (lease) {
    // Leases assume that clocks do not jump, and that their rates stay within the declared bound.
    std::erase_if(draw.faults,
                  [](const auto& fault) { return fault.command.starts_with("drift"); });
    draw.faults.push_back({"drift $ +3%", "drift $ off"});
    draw.faults.push_back({"drift primary -4%", "drift all off"});
  }
  if (survives_failover(promised))
    for (const char* tell : {"send watch failover", "send watch switchover $"})
      draw.faults.push_back({tell, ""});
  if (promised == ConsistencyLevel::nothing)
    for (const char* tell :
         {"send $ promote", "send primary verify", "send $ change k0 by-hand",
          "send watch failover", "send watch switchover $", "send watch switchover $"})
      draw.faults.push_back({tell, ""});
  draw.roles = {"primary"};
  draw.when_taken = rename_leader_role({{"crash leader", "restart all"},
                                        {"crash leader", "restart all"},
                                        {"isolate leader", "heal"},
                                        {"isolate leader reset", "heal"},
                                        {"clog leader", "clog all off"},
                                        {"crash $", "restart all"},
                                        {"partition leader | $", "heal"}},
                                       "primary");
  draw.taken_share = pick_random(rng, {0.0, 0.4, 0.95});
  draw.soon = (draw.system.link.delay + draw.system.link.jitter + draw.system.machine.sync.mean()) *
              pick_random(rng, {1, 2, 3});
  return draw;
}

}  // namespace catalog
