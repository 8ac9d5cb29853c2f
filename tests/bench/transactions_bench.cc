// The cost of transactions: Spanner with twelve ranges compared with one plain Raft group over real
// sockets, aborts under contention, and commit wait. `bench checker` measures the isolation
// checker.
#include <functional>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "labs/gateways/cluster_client.h"
#include "labs/guide/lab_state.h"
#include "mechanisms/partitioning/table.h"
#include "tests/bench/bench.h"

namespace bench {
namespace {

using namespace std::chrono_literals;

constexpr std::uint32_t kRanges = 12;
using DrawOperation = std::function<clients::KvOperation(core::Rng&)>;

world::System store_of(const char* kind, std::size_t nodes, world::SettingValues settings) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind(kind), nodes, {}, std::move(settings)});
  system.groups.push_back({"clients",
                           catalog::find_kind("users"),
                           1,
                           {"servers"},
                           {{"active", "off"}, {"deadline", "5s"}}});
  system.disk.files = false;
  system.judge = false;
  return system;
}

// A loopback store with its leaders already elected.
class LoadedStore {
 public:
  explicit LoadedStore(const world::System& system)
      : world_(system, 1, "", kStallsCount), cluster_(world_, 4) {
    world_.run_for(1500ms);
  }

  // Operations per second with closed-loop clients.
  double rate(std::uint32_t clients, DrawOperation draw) {
    draw_ = std::move(draw);
    done_ = 0;
    for (std::uint32_t i = 0; i < clients; ++i) ask();
    const core::Time began = world_.now();
    world_.run_for(700ms);
    const double result = done_ / std::chrono::duration<double>(world_.now() - began).count();
    draw_ = nullptr;
    while (cluster_.outstanding_count() > 0) world_.run_for(10ms);
    return result;
  }

 private:
  void ask() {
    cluster_.submit(draw_(rng_), [this](const gateways::OperationResult& answer) {
      if (answer.outcome == core::Outcome::ok) ++done_;
      if (draw_) ask();
    });
  }

  world::LoopbackWorld world_;
  gateways::ClusterClient cluster_;
  core::Rng rng_{1};
  DrawOperation draw_;
  double done_ = 0;
};

std::string any_account(core::Rng& rng) { return "a" + std::to_string(rng.below(10'000)); }

DrawOperation transfers(bool within_a_range) {
  return [=, table = partitioning::even_table(partitioning::KeyOrder::hash, kRanges, {1})](
             core::Rng& rng) {
    const auto range_of = [&](const std::string& key) {
      return table.find(partitioning::point_of(table.order, key))->id;
    };
    const std::string from = any_account(rng);
    std::string to = from;
    while (to == from || (range_of(to) == range_of(from)) != within_a_range) to = any_account(rng);
    const std::string accesses =
        "get " + from + " get " + to + " put " + from + " 0 put " + to + " 2";
    return clients::KvOperation{core::Function::txn, "", accesses, ""};
  };
}

// Its client sends each transaction to the leader of its first key, as the plain store's client
// sends to the leader.
world::System ranged_store(std::uint32_t ranges) {
  world::System system = store_of("spanner", 3,
                                  {{"ranges", std::to_string(ranges)},
                                   {"max_in_flight", "1"},
                                   {"pause", "0s"},
                                   {"clock_error", "0s"}});
  system.groups[1].settings.emplace_back("to.servers.range_cache", "on");
  return system;
}

void measure_throughput(Report& report) {
  const DrawOperation writes = [](core::Rng& rng) {
    return clients::KvOperation{core::Function::put, any_account(rng), "1", ""};
  };
  for (const std::uint32_t clients : {1u, 8u, 64u}) {
    const std::string of = ", " + std::to_string(clients) + (clients == 1 ? " client" : " clients");
    const double plain =
        LoadedStore(store_of("raft", 3, {{"max_in_flight", "1"}})).rate(clients, writes);
    const double one_range = LoadedStore(ranged_store(1)).rate(clients, writes);
    LoadedStore spanner(ranged_store(kRanges));
    const double ranged = spanner.rate(clients, writes);
    report.add({"plain Raft store" + of, plain, "writes/s", ""});
    report.add({"12 ranges, single-key writes / plain" + of, ranged / plain, "", ">= 0.8"});
    // Its two factors: what locks, versions and decisions cost, and what the ranges cost.
    report.add({"Spanner with one range / plain" + of, one_range / plain, "", ""});
    report.add({"12 ranges / one" + of, ranged / one_range, "", ""});
    report.add({"transfers within a range / plain" + of,
                spanner.rate(clients, transfers(true)) / plain, "", ">= 0.7"});
    report.add({"transfers across two / plain" + of,
                spanner.rate(clients, transfers(false)) / plain, "", ">= 0.3"});
  }
}

// One transaction per millisecond reads two keys and writes the first. The given share of accesses
// goes to two hot keys.
double abort_percent(const char* control, const char* isolation, double hot) {
  const int kTransactions = scaled(2000);
  world::SimulatedWorld world(
      store_of(
          "database", 1,
          {{"control", control}, {"isolation", isolation}, {"attempts", "1"}, {"accounts", "0"}}),
      1);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  core::Rng rng(1);
  const auto key = [&] {
    return rng.chance(hot) ? "hot" + std::to_string(rng.below(2)) : any_account(rng);
  };
  for (int i = 0; i < kTransactions; ++i) {
    world.run_for(rng.exponential(1ms));
    const std::string first = key(), second = key();
    world.apply("send clients txn get " + first + " get " + second + " change " + first + " 1");
  }
  world.run_for(2s);
  return 100 * facts.counter_total("database_aborts_total") / kTransactions;
}

double commit_wait(const char* clock_error) {
  world::System system = store_of("spanner", 3, {{"clock_error", clock_error}});
  system.link.delay = 1ms;
  system.groups[1].settings = {{"rate", "0"}, {"sessions", "1"}, {"txn.transfers", "1"}};
  world::SimulatedWorld world(system, 1);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  world.run_for(4s);
  return facts.percentile("spanner_commit_wait_ms", 0.5);
}

}  // namespace

void transactions_bench(Report& report) {
  measure_throughput(report);
  for (const auto& [control, level] : {std::pair{"mvcc", "read-committed"},
                                       {"mvcc", "snapshot"},
                                       {"mvcc", "serializable"},
                                       {"locking", "serializable"}})
    for (const int hot : {1, 10, 50})
      report.add(
          {std::string("aborts, ") + control + ", " + level + ", " + std::to_string(hot) + " % hot",
           abort_percent(control, level, hot / 100.0), "%", ""});
  for (const char* error : {"1ms", "4ms", "7ms", "50ms"})
    report.add({std::string("commit wait after 2 ms of replication, clock error ") + error,
                commit_wait(error), "ms", ""});
}

}  // namespace bench
