// Coordination service locks: handovers per second over real sockets, compared with the service's
// writes per second (a lock takes two writes), and how long a lock stays unavailable after its
// holder dies.
#include <algorithm>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/loopback/loopback.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/lab_state.h"
#include "tests/bench/bench.h"

namespace bench {
namespace {

using namespace std::chrono_literals;

constexpr std::uint32_t kLockClients = 16;

world::System locking(const char* clients, std::uint32_t count,
                      const world::SettingValues& settings) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back(
      {"servers", catalog::find_kind("coordination"), 3, {}, {{"max_in_flight", "1"}}});
  system.groups.push_back({"workers", catalog::find_kind(clients), count, {"servers"}, settings});
  system.disk.files = false;
  return system;
}

// Each user takes one of these locks, and gives it back at once.
world::System taking_locks(const char* locks) {
  world::System system = locking("service", 1, {{"on.take", "servers.acquire"}, {"time", "0s"}});
  system.groups.push_back(
      {"users",
       catalog::find_kind("users"),
       1,
       {"workers"},
       {{"rate", "0"}, {"sessions", std::to_string(kLockClients)}, {"keys.count", locks}}});
  return system;
}

// The counter's rate per second.
double rate_of(const char* metric, const world::System& system) {
  world::LoopbackWorld world(system, 1, "", kStallsCount);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  world.run_for(1s);
  const double before = facts.counter_total(metric);
  const core::Time began = world.now();
  world.run_for(2s);
  const double rate = (facts.counter_total(metric) - before) /
                      std::chrono::duration<double>(world.now() - began).count();
  world.remove_listener(&facts);
  return rate;
}

// Milliseconds from a holder's death until the next client has the lock.
double takeover(const char* timeout, std::uint64_t seed) {
  world::System system = locking("service", 5,
                                 {{"on.every-100ms", "servers.acquire a; work 1h"},
                                  {"to.servers.timeout", "1h"},
                                  {"to.servers.session_timeout", timeout}});
  system.link.delay = 1ms;
  world::SimulatedWorld world(system, seed);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  world.run_for(3s + std::chrono::milliseconds(seed * 37));
  const double before = facts.counter_total("lock_acquired_total");
  world.apply("crash holder");
  const core::Time died = world.now();
  while (facts.counter_total("lock_acquired_total") <= before && world.now() < died + 1min)
    world.run_for(1ms);
  return core::to_ms(world.now() - died);
}

}  // namespace

void locks_bench(Report& report) {
  const double writes = rate_of(
      "user_answers_total",
      locking("users", kLockClients, {{"rate", "0"}, {"sessions", "1"}, {"mix.reads", "0"}}));
  const std::string clients = ", " + std::to_string(kLockClients) + " clients, memory disk";
  report.add({"writes to a coordination service of 3" + clients, writes, "writes/s", ""});
  for (const char* locks : {"1", "100"}) {
    const double rate = rate_of("lock_acquired_total", taking_locks(locks));
    const std::string of = std::string(locks) + (locks[1] == 0 ? " lock" : " locks");
    report.add({of + " contended" + clients, rate, "locks/s", ""});
    report.add({of + ": two writes each / writes", 2 * rate / writes, "", ""});
  }
  for (const char* timeout : {"500ms", "2s"}) {
    std::vector<double> all;
    for (std::uint64_t seed = 1; seed <= 21; ++seed) all.push_back(takeover(timeout, seed));
    const std::string of = std::string(", sessions of ") + timeout;
    report.add({"until a dead holder is replaced, median" + of, median(all), "ms", ""});
    report.add({"maximum" + of, *std::max_element(all.begin(), all.end()), "ms", ""});
  }
}

}  // namespace bench
