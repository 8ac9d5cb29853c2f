// A replicated log with its producers and consumers: what is committed survives every fault, and
// each draw asserts what its acknowledgements and commits promise.
#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {
namespace {

using namespace std::chrono_literals;

enum class DeliveryGuarantee {
  // Acknowledged by all, committed after processing: nothing is lost, but duplicates are possible.
  everything,
  once,     // Committed before processing: no duplicates, but messages may be lost.
  order,    // Acknowledged by the leader alone: no phantoms, and offsets are stable.
  nothing,  // Elections of replicas that are not in sync.
};

std::vector<check::Promise> promises_for_delivery(DeliveryGuarantee promised) {
  using check::Promise;
  switch (promised) {
    case DeliveryGuarantee::everything:
      return {Promise::lossless, Promise::ordered, Promise::phantom_free};
    case DeliveryGuarantee::once:
      return {Promise::duplicate_free, Promise::ordered, Promise::phantom_free};
    case DeliveryGuarantee::order:
      return {Promise::phantom_free};
    case DeliveryGuarantee::nothing:
      return {};
  }
  return {};
}

world::Group random_brokers(core::Duration pace, core::Rng& rng) {
  world::Group group{
      "brokers", require_kind("broker"), pick_random<std::size_t>(rng, {3, 3, 3, 4, 5}), {}, {}};
  const auto setting = [&](const char* name, const std::string& value) {
    group.settings.emplace_back(name, value);
  };
  setting("replica_lag", core::text(scale_duration(pace, pick_random(rng, {1.0, 2.0, 5.0}))));
  setting("fetch_wait", core::text(scale_duration(pace, pick_random(rng, {0.2, 0.5, 1.0}))));
  setting("min_in_sync", pick_random(rng, {"1", "1", "2"}));
  setting("segment_bytes", pick_random(rng, {"200", "1000", "65536"}));
  setting("fetch_bytes", pick_random(rng, {"100", "65536"}));
  setting("clean_every", core::text(scale_duration(pace, pick_random(rng, {1.0, 5.0}))));
  setting("rebalance", pick_random(rng, {"eager", "cooperative"}));
  setting("session_timeout", core::text(scale_duration(pace, pick_random(rng, {4.0, 8.0}))));
  return group;
}

world::Group random_producers(DeliveryGuarantee promised, core::Duration pace, core::Rng& rng) {
  world::Group group{"producers",
                     require_kind("producer"),
                     pick_random<std::size_t>(rng, {1, 2}),
                     {"brokers"},
                     {}};
  group.settings = {
      {"rate", pick_random(rng, {"20", "50", "150"})},
      {"acks", promised == DeliveryGuarantee::order     ? "leader"
               : promised == DeliveryGuarantee::nothing ? pick_random(rng, {"leader", "all"})
                                                        : "all"},
      {"batch", pick_random(rng, {"1", "4", "16"})},
      {"linger", pick_random(rng, {"0ns", "10ms"})},
      {"timeout", core::text(scale_duration(pace, pick_random(rng, {0.5, 1.0, 3.0})))},
      {"give_up", core::text(pace * 30)}};
  return group;
}

world::Group random_consumers(DeliveryGuarantee promised, core::Duration pace, core::Rng& rng) {
  world::Group group{"consumers",
                     require_kind("consumer"),
                     pick_random<std::size_t>(rng, {1, 2, 3}),
                     {"brokers"},
                     {}};
  group.settings = {
      {"commit", promised == DeliveryGuarantee::once ? "before" : "after"},
      {"commit_every", core::text(scale_duration(pace, pick_random(rng, {0.0, 1.0, 3.0})))},
      {"work", pick_random(rng, {"0ns", "1ms"})},
      {"batch", pick_random(rng, {"1", "10", "100"})},
      {"heartbeat", core::text(scale_duration(pace, 0.5))},
      {"timeout", core::text(scale_duration(pace, pick_random(rng, {1.5, 3.0})))}};
  return group;
}

// Sessions assume that clocks do not jump, and that their rates barely differ.
void remove_clock_faults(std::vector<check::Scenario::Fault>& faults) {
  std::erase_if(faults, [](const auto& fault) {
    return fault.command.starts_with("skew") || fault.command.starts_with("jump") ||
           fault.command.starts_with("drift");
  });
}

}  // namespace

check::Scenario log_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const DeliveryGuarantee promised = pick_random(
      rng, {DeliveryGuarantee::everything, DeliveryGuarantee::everything, DeliveryGuarantee::once,
            DeliveryGuarantee::order, DeliveryGuarantee::nothing});
  draw.promises = promises_for_delivery(promised);
  // Everything scales with the broker failure detection timeout.
  const core::Duration pace = pick_random(rng, {50ms, 100ms, 100ms, 200ms});
  draw.system.link.delay = scale_duration(pace, pick_random(rng, {0.01, 0.04, 0.08}));
  draw.system.link.jitter = scale_duration(pace, pick_random(rng, {0.0, 0.03, 0.1}));
  if (rng.chance(0.5))
    draw.system.machine.sync = scale_duration(pace, pick_random(rng, {0.02, 0.1}));
  world::Group controllers{"controllers",
                           require_kind("controller"),
                           pick_random<std::size_t>(rng, {1, 1, 3}),
                           {"brokers"},
                           {}};
  controllers.settings = {
      {"partitions", pick_random(rng, {"1", "1", "2", "3"})},
      {"copies", pick_random(rng, {"2", "3", "3"})},
      {"interval", core::text(scale_duration(pace, 0.25))},
      {"broker_timeout", core::text(pace)},
      {"unclean_election", promised == DeliveryGuarantee::nothing ? "on" : "off"}};
  draw.system.groups = {random_brokers(pace, rng), random_producers(promised, pace, rng),
                        random_consumers(promised, pace, rng), controllers};
  for (const auto& flaw : flaws)
    for (auto& group : draw.system.groups)
      if (group.kind->check_setting("flaw." + flaw, "on").empty())
        group.settings.emplace_back("flaw." + flaw, "on");

  draw.gap = scale_duration(pace, pick_random(rng, {1.0, 3.0, 6.0, 10.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.05, 0.3, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 20, pace * 30, pace * 80);
  draw.converge = std::max<core::Duration>(6s, pace * 60);
  draw.faults = rng.chance(0.5) ? leader_faults(pace) : common_faults(pace);
  remove_clock_faults(draw.faults);
  for (const char* name : {"consumers", "producers", "controllers"}) {
    draw.faults.push_back({"crash " + std::string(name), "restart all"});
    draw.faults.push_back({"partition " + std::string(name) + " | $$", "heal"});
  }
  draw.faults.push_back({"pause consumers", "resume all"});
  // Damage to the last good copy of a record stops consumers for good, so a seed has either damage
  // or the drain. From a copy of the generator, so that the seeds with damage keep their faults.
  if (promised != DeliveryGuarantee::everything || core::Rng(rng).chance(0.6))
    draw.faults.push_back({"send $ damage 1 3", ""});
  else
    draw.drain = {"set producers active=off", "set consumers batch=1000", "set consumers work=0s"};
  draw.roles = {"leader"};
  draw.when_taken = {{"crash leader", "restart all"}, {"isolate leader", "heal"},
                     {"clog leader", "clog all off"}, {"crash $", "restart all"},
                     {"crash $", "restart all"},      {"partition leader | $", "heal"}};
  draw.taken_share = pick_random(rng, {0.0, 0.4, 0.95});
  draw.soon = (draw.system.link.delay + draw.system.link.jitter + draw.system.machine.sync.mean()) *
              pick_random(rng, {1, 2, 3});
  return draw;
}

// Producers, a group that turns their events into results in transactions, and a group that must
// see each result exactly once.
check::Scenario exactly_once_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  constexpr core::Duration kPace = 100ms;
  world::Group log{"brokers", require_kind("broker"), 3, {}, {}};
  log.settings = {{"result_partitions", "2"},
                  {"session_timeout", "300ms"},
                  {"replica_lag", "250ms"},
                  {"max_message_bytes", "200"},
                  {"segment_bytes", pick_random(rng, {"200", "1000"})},
                  {"min_in_sync", pick_random(rng, {"1", "2"})},
                  {"transaction_timeout", pick_random(rng, {"300ms", "2s"})}};
  world::Group controller{"controllers", require_kind("controller"), 1, {"brokers"}, {}};
  controller.settings = {{"partitions", pick_random(rng, {"3", "4"})},
                         {"copies", pick_random(rng, {"2", "3"})},
                         {"interval", "50ms"},
                         {"broker_timeout", "150ms"}};
  world::Group source{"producers", require_kind("producer"), 1, {"brokers"}, {}};
  source.settings = {{"rate", "15"},
                     {"linger", pick_random(rng, {"0ns", "60ms"})},
                     {"oversized", pick_random(rng, {"0", "0.1"})},
                     {"split", pick_random(rng, {"on", "off"})}};
  world::Group workers{"workers", require_kind("consumer"), 2, {"brokers"}, {}};
  workers.settings = {{"group", "workers"},
                      {"results", "transactional"},
                      {"heartbeat", "50ms"},
                      {"batch", pick_random(rng, {"3", "100"})},
                      {"commit_every", pick_random(rng, {"0ns", "100ms"})}};
  // The readers have no transactions themselves, so each draw can show either that no result is
  // repeated or that none is lost.
  const bool once = rng.chance(0.65);
  const world::Group readers{
      "readers",
      require_kind("consumer"),
      1,
      {"brokers"},
      {{"topic", "results"}, {"read_committed", "on"}, {"commit", once ? "before" : "after"}}};

  check::Scenario draw =
      make_scenario({log, source, workers, readers, controller}, kPace, rng, flaws);
  draw.promises =
      promises_for_delivery(once ? DeliveryGuarantee::once : DeliveryGuarantee::everything);
  if (!once) draw.drain = {"set producers active=off"};
  draw.gap = kPace * pick_random(rng, {2, 4});
  draw.undo = kPace * pick_random(rng, {2, 5});
  draw.safety = kPace * 35;
  remove_clock_faults(draw.faults);
  if (rng.chance(0.5)) draw.faults = {{"crash $", "restart all"}, {"partition $ | rest", "heal"}};
  // Transactions are at risk when a writer is replaced while its requests are still in flight.
  for (const std::string worker : {"W1", "W2"}) {
    draw.faults.push_back({"crash " + worker, "restart all"});
    draw.faults.push_back({"clog " + worker + " -> $", "clog all off"});
    draw.faults.push_back({"delay " + worker + " -> brokers 350ms", "delay all off"});
  }
  return draw;
}

}  // namespace catalog
