// What one simulated request through proxy, service, cache and store costs, with invariants and
// statistics as in `faultline run`: CPU time of all threads, and bytes in the run file.
#include <filesystem>
#include <optional>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/outcome/table_builder.h"
#include "labs/engine/record/run_store.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/lab_state.h"
#include "labs/guide/system_toml.h"
#include "labs/text/format.h"
#include "mechanisms/core/check.h"
#include "tests/bench/bench.h"
#include "tests/bench/scratch.h"

namespace bench {
namespace {

// 42 nodes, with the store's placement driver.
constexpr char kRequestPath[] = R"(
link = { delay = "500us", jitter = "200us" }
machine = "huge"
group = [
  { kind = "users", to = ["proxy"], settings = { keys.count = 10000, keys.skew = 0.9 } },
  { kind = "proxy", count = 4, to = ["service"], settings.workers = 64 },
  { kind = "service", count = 20, to = ["cache", "shard"], settings.workers = 64 },
  { kind = "cache", count = 6, settings = { workers = 64, entries = 10000 } },
  { kind = "shard", count = 10, settings = { workers = 64, time = 'exponential(2ms)' } },
])";
constexpr int kPathRequests = 40'000;

// CPU seconds per request. Without a path, it is not recorded.
double request_cost(int rate, const std::string& path = "", bool has_tables = true) {
  world::System system = guide::parse_system_toml(kRequestPath, catalog::kind_resolver());
  guide::apply_settings(system,
                        {"users.mix.reads=0.9", "service.time=exponential(2ms)", "users.rate=1"});
  world::SimulatedWorld world(system, 1);
  guide::LabState stats(world.nodes());
  stats.limit_retention();
  world.add_listener(&stats);
  record::RunHeader header;
  header.nodes = world.nodes();
  record::Recording recording(header);
  std::optional<record::RunStore> store;
  if (!path.empty()) {
    record::RunStore::Options options{.write_only = true};
    if (has_tables) options.tables = outcome::make_table_builder;
    store.emplace(recording, path, options);
    world.add_listener(&recording);
  }
  world.run_for(std::chrono::seconds(1));  // The routing tables arrive.
  world.apply("set users.rate=" + std::to_string(rate));
  const double began = cpu_seconds();
  world.run_for(std::chrono::milliseconds(1000 * kPathRequests / rate));
  if (store) store->finish();
  const auto served = static_cast<double>(stats.operation_count(core::Outcome::ok));
  CHECK(served > 0.97 * kPathRequests);
  return (cpu_seconds() - began) / served;
}

}  // namespace

void requests_bench(Report& report) {
  for (const int rate : {1'000, 5'000, 20'000, 50'000}) {
    double cost = 1, flood = 0;
    for (int round = 0; round < scaled(3); ++round) {
      cost = std::min(cost, request_cost(rate));
      flood = std::max(flood, flood_rate(50));
    }
    const std::string load = "a request at " + strings::format_number(rate) + "/s";
    report.add({load, cost * 1e6, "us", ""});
    report.add({load + " / a message of flood", cost * flood, "", "<= 200"});
  }
}

void record_bench(Report& report) {
  double plain = 1, recorded = 1, bytes = 0, only_blocks = 1, block_bytes = 0;
  for (int round = 0; round < scaled(4); ++round) {
    const Scratch scratch;
    plain = std::min(plain, request_cost(5'000));
    // The first recording of a round costs more, so they take turns.
    for (const bool has_tables : {round % 2 == 0, round % 2 != 0}) {
      const std::string path = scratch.path + (has_tables ? "/run" : "/blocks");
      double& least = has_tables ? recorded : only_blocks;
      least = std::min(least, request_cost(5'000, path, has_tables));
      (has_tables ? bytes : block_bytes) = static_cast<double>(std::filesystem::file_size(path));
    }
  }
  report.add({"with plain tables / without, in CPU time", recorded / only_blocks, "", "<= 1.1"});
  report.add({"with plain tables / without, in bytes", bytes / block_bytes, "", "<= 2"});
  report.add({"a recorded request", recorded * 1e6, "us", ""});
  report.add({"recorded / not recorded, per CPU second", plain / recorded, "", ">= 0.6"});
  report.add({"run file", bytes / kPathRequests, "bytes/request", "<= 1000"});
}

}  // namespace bench
