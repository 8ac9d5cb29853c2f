// The simulated world's messages per second, compared with a bare binary heap that only orders the
// same traffic.
#include <algorithm>
#include <chrono>
#include <map>
#include <queue>

#include "labs/engine/record/recording.h"
#include "labs/engine/world/simulated.h"
#include "tests/bench/bench.h"
#include "tests/bench/flood_node.h"

namespace bench {
namespace {

const std::uint64_t kMessages = scaled(1'000'000);
const int kWorldRounds = scaled(5);

double messages_per_second(double began) {
  return static_cast<double>(kMessages) / (cpu_seconds() - began);
}

struct Queued {
  std::int64_t at;
  std::uint64_t order;
  std::uint32_t from, to;
  char payload[64];
  bool operator<(const Queued& other) const {
    return at != other.at ? at > other.at : order > other.order;
  }
};

double bare_rate(std::uint32_t nodes) {
  core::Rng rng(1);
  std::priority_queue<Queued> queue;
  std::uint64_t order = 0;
  for (std::uint32_t i = 0; i < nodes; ++i)
    queue.push({static_cast<std::int64_t>(rng.below(1'000'000)),
                ++order,
                i,
                static_cast<std::uint32_t>(rng.below(nodes)),
                {}});
  const double began = cpu_seconds();
  for (std::uint64_t n = 0; n < kMessages; ++n) {
    Queued next = queue.top();
    queue.pop();
    next.from = next.to;
    next.to = static_cast<std::uint32_t>(rng.below(nodes));
    next.at += 1'000'000 + static_cast<std::int64_t>(rng.below(1'000'000));
    next.order = ++order;
    queue.push(next);
  }
  return messages_per_second(began);
}

}  // namespace

double flood_rate(std::uint32_t nodes, bool recorded) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"nodes", flood::kind(), nodes, {}, {}});
  system.link.delay = system.link.jitter = std::chrono::milliseconds(1);
  world::SimulatedWorld world(system, 1);
  record::RunHeader header;
  header.nodes = world.nodes();
  record::Recording recording(header);
  for (std::uint64_t n = 0; n < kMessages; ++n) world.run_one();  // Links are made at first use.
  if (recorded) world.add_listener(&recording);
  const double began = cpu_seconds();
  for (std::uint64_t n = 0; n < kMessages; ++n) world.run_one();
  return messages_per_second(began);
}

// Takes the best of several rounds, since machine noise can only slow things down.
void world_bench(Report& report) {
  struct Rates {
    double bare = 0, off = 0, on = 0;
  };
  std::map<std::uint32_t, Rates> best;
  for (int round = 0; round < kWorldRounds; ++round)
    for (const std::uint32_t nodes : {5u, 50u, 500u}) {
      Rates& rates = best[nodes];
      rates.bare = std::max(rates.bare, bare_rate(nodes));
      rates.off = std::max(rates.off, flood_rate(nodes, false));
      rates.on = std::max(rates.on, flood_rate(nodes, true));
    }
  for (const auto& [nodes, rates] : best) {
    const std::string of = " at " + std::to_string(nodes) + " nodes";
    report.add({"bare heap" + of, rates.bare, "messages/s", ""});
    report.add({"recording off" + of, rates.off, "messages/s", ""});
    report.add({"recording on" + of, rates.on, "messages/s", ""});
    report.add(
        {"recording off / bare" + of, rates.off / rates.bare, "", nodes == 50 ? ">= 0.2" : ""});
    report.add(
        {"recording on / bare" + of, rates.on / rates.bare, "", nodes == 50 ? ">= 0.125" : ""});
  }
  report.add({"recording off at 500 nodes / at 50", best[500].off / best[50].off, "", ">= 0.7"});
  report.add({"recording off at 10,000 nodes / at 50", flood_rate(10'000) / best[50].off, "", ""});
}

}  // namespace bench
