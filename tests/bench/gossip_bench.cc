// How much faster than real time 500 gossiping nodes can be simulated.
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "tests/bench/bench.h"

namespace bench {
namespace {

double times_real_time(const char* kind, world::SettingValues settings, const char* every_second) {
  const int kSeconds = scaled(10);
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"nodes", catalog::find_kind(kind), 500, {}, std::move(settings)});
  system.link.delay = std::chrono::milliseconds(2);
  const auto began = std::chrono::steady_clock::now();
  world::SimulatedWorld world(system, 1);
  for (int node = 1; node <= kSeconds; ++node) {
    std::string command = every_second;
    world.apply(command.replace(command.find('$'), 1, std::to_string(node)));
    world.run_for(std::chrono::seconds(1));
  }
  return kSeconds / std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
}

}  // namespace

void gossip_bench(Report& report) {
  report.add({"500 nodes, a rumor every second: simulated / real time",
              times_real_time("gossip", {}, "send $ say news"), "", ">= 1"});
  report.add({"500 SWIM members, a crash every second: simulated / real time",
              times_real_time("member", {{"detector", "swim"}}, "crash $"), "", ">= 1"});
}

}  // namespace bench
