// Databases under every fault, with commits constantly in progress: clients always see the chosen
// isolation level. The invariants check that money is conserved, that no commit is lost, and that
// all databases reach the same decision.
#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

namespace {

struct IsolationConfig {
  const char *control, *isolation;
  check::Promise promise;
};

IsolationConfig random_isolation(core::Rng& rng, bool several) {
  constexpr IsolationConfig kLocks{"locking", "serializable", check::Promise::strict_serializable};
  if (several) return kLocks;  // There is no common snapshot across databases.
  return pick_random(rng, {kLocks,
                           {"mvcc", "serializable", check::Promise::strict_serializable},
                           {"mvcc", "serializable", check::Promise::strict_serializable},
                           {"mvcc", "snapshot", check::Promise::snapshot_isolation},
                           {"mvcc", "read-committed", check::Promise::read_committed},
                           {"locking", "read-committed", check::Promise::read_committed}});
}

world::Group transaction_clients(core::Duration pause, core::Duration patience, core::Rng& rng) {
  world::Group clients{"clients",
                       require_kind("users"),
                       pick_random<std::size_t>(rng, {1, 2, 3}),
                       {"databases"},
                       {}};
  clients.settings = {
      {"rate", "0"},
      {"sessions", pick_random(rng, {"2", "3", "4"})},
      {"think", core::text(scale_duration(pause, pick_random(rng, {0.5, 2.0, 5.0})))},
      {"keys.count", pick_random(rng, {"1", "2", "4"})},
      {"mix.reads", pick_random(rng, {"0.3", "0.5", "0.7"})},
      {"txn.transfers", pick_random(rng, {"0.2", "0.5"})},
      {"txn.lists", "0.55"},
      {"txn.audits", pick_random(rng, {"0", "0.1"})},
      {"txn.accounts", pick_random(rng, {"2", "3", "6"})},
      {"txn.update", pick_random(rng, {"add", "change"})},
      {"to.databases.attempt_timeout",
       core::text(scale_duration(patience, pick_random(rng, {0.5, 1.0, 3.0})))},
      {"deadline", core::text(patience * 20)}};
  return clients;
}

}  // namespace

check::Scenario transactions_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration pause = pick_random<core::Duration>(rng, {500us, 1ms, 3ms});
  const core::Duration patience = pause * pick_random(rng, {30, 100});
  world::Group databases{
      "databases", require_kind("database"), pick_random<std::size_t>(rng, {1, 1, 2, 3}), {}, {}};
  const IsolationConfig level = random_isolation(rng, databases.count > 1);
  databases.settings = {
      {"control", level.control},
      {"isolation", level.isolation},
      {"deadlocks", pick_random(rng, {"detect", "detect", "wound-wait", "wait-die", "ignore"})},
      {"pause", core::text(pause)},
      {"attempt_timeout", core::text(patience)},
      {"attempts", pick_random(rng, {"1", "3", "10"})},
      {"escalate_after", pick_random(rng, {"2", "100"})},
      {"decisions", pick_random(rng, {"coordinator", "replicated"})},
      {"election_timeout", core::text(patience) + ".." + core::text(patience * 2)},
      {"heartbeat", core::text(scale_duration(patience, 0.3))},
      {"snapshot_after", pick_random(rng, {"10", "10000"})},
      {"presumed_abort", pick_random(rng, {"on", "off"})},
      {"resend", core::text(scale_duration(patience, pick_random(rng, {0.1, 0.5})))},
      {"gc_interval", core::text(std::max<core::Duration>(pause * pick_random(rng, {1, 10}),
                                                          std::chrono::milliseconds(1)))},
      {"accounts", "6"}};
  for (const auto& flaw : flaws) databases.settings.emplace_back("flaw." + flaw, "on");
  draw.system.link.delay = scale_duration(pause, pick_random(rng, {0.1, 0.5}));
  draw.system.link.jitter = scale_duration(pause, pick_random(rng, {0.0, 0.3}));
  if (rng.chance(0.5))
    draw.system.machine.sync = scale_duration(pause, pick_random(rng, {0.1, 0.5}));
  draw.system.groups = {databases, transaction_clients(pause, patience, rng)};

  draw.promises = {level.promise};
  draw.faults = faults_not_targeting_leader(patience);
  draw.gap = scale_duration(patience, pick_random(rng, {0.3, 1.0, 3.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.1, 0.3, 0.5}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 20, patience * 5, patience * 15);
  // Also test PostgreSQL's behavior.
  draw.system.groups[0].settings.emplace_back("write_conflicts",
                                              pick_random(rng, {"at-commit", "at-write"}));
  return draw;
}

// Three-phase commit takes silence for a crash. So nodes crash, and the network loses and delays
// nothing.
check::Scenario three_phase_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration pause = pick_random<core::Duration>(rng, {500us, 1ms, 3ms});
  const core::Duration patience = pause * 50;
  world::Group databases{
      "databases", require_kind("database"), pick_random<std::size_t>(rng, {2, 3, 3, 4}), {}, {}};
  databases.settings = {{"control", "locking"},
                        {"protocol", "three-phase"},
                        {"deadlocks", pick_random(rng, {"detect", "wound-wait", "wait-die"})},
                        {"pause", core::text(pause)},
                        {"attempt_timeout", core::text(patience)},
                        {"presumed_abort", pick_random(rng, {"on", "off"})},
                        {"resend", core::text(pause * pick_random(rng, {5, 10}))},
                        {"accounts", "6"}};
  for (const auto& flaw : flaws) databases.settings.emplace_back("flaw." + flaw, "on");
  draw.system.link.delay = scale_duration(pause, pick_random(rng, {0.1, 0.5}));
  draw.system.link.jitter = scale_duration(pause, pick_random(rng, {0.0, 0.3}));
  if (rng.chance(0.5)) draw.system.machine.sync = scale_duration(pause, 0.1);
  draw.system.groups = {databases, transaction_clients(pause, patience, rng)};
  draw.promises = {check::Promise::strict_serializable};
  draw.faults = {{"crash $", "restart $"},
                 {"crash $", "restart $"},
                 {"crash $$", "restart all"},
                 {"disk $ torn", "restart all"}};
  draw.gap = scale_duration(patience, pick_random(rng, {0.3, 1.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.1, 0.5, 1.5}));
  draw.safety = patience * 6;
  draw.converge = patience * 15;
  return draw;
}

}  // namespace catalog
