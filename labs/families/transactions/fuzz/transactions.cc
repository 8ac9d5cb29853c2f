// Databases under every fault, with commits constantly in progress: clients always see the chosen isolation level. The invariants
// check that money is conserved, that no commit is lost, and that all databases reach the same decision.
#include <algorithm>

#include "labs/analysis/fuzz/draws.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

namespace {

struct Level {
  const char *control, *isolation;
  check::Promise promise;
};

Level draw_level(core::Rng& rng, bool several) {
  constexpr Level kLocks{"locking", "serializable", check::Promise::strict_serializable};
  if (several) return kLocks;  // There is no common snapshot across databases.
  return pick(rng, {kLocks,
                    {"mvcc", "serializable", check::Promise::strict_serializable},
                    {"mvcc", "serializable", check::Promise::strict_serializable},
                    {"mvcc", "snapshot", check::Promise::snapshot_isolation},
                    {"mvcc", "read-committed", check::Promise::read_committed},
                    {"locking", "read-committed", check::Promise::read_committed}});
}

world::Group transaction_clients(core::Duration pause, core::Duration patience, core::Rng& rng) {
  world::Group clients{"clients", require_kind("transaction-client"), pick<std::size_t>(rng, {1, 2, 3}), {"databases"}, {}};
  clients.settings = {{"sessions", pick(rng, {"2", "3", "4"})},
                      {"think", core::text(times(pause, pick(rng, {0.5, 2.0, 5.0})))},
                      {"keys", pick(rng, {"1", "2", "4"})},
                      {"reads", pick(rng, {"0.3", "0.5", "0.7"})},
                      {"transfers", pick(rng, {"0.2", "0.5"})},
                      {"audits", pick(rng, {"0", "0.1"})},
                      {"accounts", pick(rng, {"2", "3", "6"})},
                      {"update", pick(rng, {"add", "change"})},
                      {"timeout", core::text(times(patience, pick(rng, {0.5, 1.0, 3.0})))},
                      {"give_up", core::text(patience * 20)}};
  return clients;
}

}  // namespace

check::Draw draw_transactions(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Draw draw;
  const core::Duration pause = pick<core::Duration>(rng, {500us, 1ms, 3ms});
  const core::Duration patience = pause * pick(rng, {30, 100});
  world::Group databases{"databases", require_kind("database"), pick<std::size_t>(rng, {1, 1, 2, 3}), {}, {}};
  const Level level = draw_level(rng, databases.count > 1);
  databases.settings = {{"control", level.control},
                        {"isolation", level.isolation},
                        {"deadlocks", pick(rng, {"detect", "detect", "wound-wait", "wait-die", "ignore"})},
                        {"pause", core::text(pause)},
                        {"patience", core::text(patience)},
                        {"attempts", pick(rng, {"1", "3", "10"})},
                        {"escalate_after", pick(rng, {"2", "100"})},
                        {"decisions", pick(rng, {"coordinator", "replicated"})},
                        {"election_timeout", core::text(patience) + ".." + core::text(patience * 2)},
                        {"heartbeat", core::text(times(patience, 0.3))},
                        {"snapshot_after", pick(rng, {"10", "10000"})},
                        {"presumed_abort", pick(rng, {"on", "off"})},
                        {"ask_again", core::text(times(patience, pick(rng, {0.1, 0.5})))},
                        {"collect", core::text(pause * pick(rng, {1, 10}))},
                        {"accounts", "6"}};
  for (const auto& flaw : flaws) databases.settings.emplace_back("flaw." + flaw, "on");
  draw.system.link.delay = times(pause, pick(rng, {0.1, 0.5}));
  draw.system.link.jitter = times(pause, pick(rng, {0.0, 0.3}));
  if (rng.chance(0.5)) draw.system.disk.sync = times(pause, pick(rng, {0.1, 0.5}));
  draw.system.groups = {databases, transaction_clients(pause, patience, rng)};

  draw.promises = {level.promise};
  draw.faults = leaderless_faults(patience);
  draw.gap = times(patience, pick(rng, {0.3, 1.0, 3.0}));
  draw.undo = times(draw.gap, pick(rng, {0.1, 0.3, 0.5}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 20, patience * 5, patience * 15);
  // Also test PostgreSQL's behaviour.
  draw.system.groups[0].settings.emplace_back("write_conflicts", pick(rng, {"at-commit", "at-write"}));
  return draw;
}

// Three-phase commit takes silence for a crash. So nodes crash, and the network loses and delays nothing.
check::Draw draw_three_phase(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Draw draw;
  const core::Duration pause = pick<core::Duration>(rng, {500us, 1ms, 3ms});
  const core::Duration patience = pause * 50;
  world::Group databases{"databases", require_kind("database"), pick<std::size_t>(rng, {2, 3, 3, 4}), {}, {}};
  databases.settings = {{"control", "locking"},
                        {"protocol", "three-phase"},
                        {"deadlocks", pick(rng, {"detect", "wound-wait", "wait-die"})},
                        {"pause", core::text(pause)},
                        {"patience", core::text(patience)},
                        {"presumed_abort", pick(rng, {"on", "off"})},
                        {"ask_again", core::text(pause * pick(rng, {5, 10}))},
                        {"accounts", "6"}};
  for (const auto& flaw : flaws) databases.settings.emplace_back("flaw." + flaw, "on");
  draw.system.link.delay = times(pause, pick(rng, {0.1, 0.5}));
  draw.system.link.jitter = times(pause, pick(rng, {0.0, 0.3}));
  if (rng.chance(0.5)) draw.system.disk.sync = times(pause, 0.1);
  draw.system.groups = {databases, transaction_clients(pause, patience, rng)};
  draw.promises = {check::Promise::strict_serializable};
  draw.faults = {{"crash $", "restart $"}, {"crash $", "restart $"}, {"crash $$", "restart all"}, {"disk $ torn", "restart all"}};
  draw.gap = times(patience, pick(rng, {0.3, 1.0}));
  draw.undo = times(draw.gap, pick(rng, {0.1, 0.5, 1.5}));
  draw.safety = patience * 6, draw.converge = patience * 15;
  return draw;
}

}  // namespace catalog
