// How the cost of simulating a store grows with its nodes and ranges. The start, with all its elections, and the invariants are included.
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "tests/bench/bench.h"

namespace bench {
namespace {

// CPU seconds for each simulated one. A range has three copies, and gets one request a second.
double range_store_cost(std::size_t nodes, std::size_t ranges) {
  const int kSimulatedSeconds = scaled(10);
  const std::string count = std::to_string(ranges);
  world::System system{.machine = world::ideal_machine()};
  system.link.delay = std::chrono::milliseconds(1);
  system.groups.push_back({"stores",
                           catalog::find_kind("ranges"),
                           nodes,
                           {},
                           {{"ranges", count}, {"copies", "3"}, {"rebalance", "1s"}}});
  system.groups.push_back({"users", catalog::find_kind("users"), 1, {"stores"}, {{"rate", count}}});
  const double began = cpu_seconds();
  world::SimulatedWorld world(system, 1);
  world.run_for(std::chrono::seconds(kSimulatedSeconds));
  return (cpu_seconds() - began) / kSimulatedSeconds;
}

}  // namespace

void ranges_bench(Report& report) {
  std::vector<double> costs, ratios;
  for (int round = 0; round < scaled(5); ++round) {
    costs.push_back(range_store_cost(15, 100));
    ratios.push_back(range_store_cost(30, 200) / costs.back());
  }
  report.add({"15 nodes with 100 ranges, CPU / simulated time", median(costs), "", ""});
  report.add({"30 nodes with 200 ranges / 15 with 100, CPU", median(ratios), "", "<= 2.6"});
  report.add({"100 nodes with 1,000 ranges, CPU / simulated time", range_store_cost(100, 1000), "",
              "<= 1"});
}

}  // namespace bench
