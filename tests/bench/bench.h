// The benchmarks: see tests/bench/run. Each figure has a baseline from the same run, so machine
// noise affects both.
#pragma once
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <string>
#include <vector>

#include "labs/engine/world/loopback/real_time_clock.h"
#include "tests/bench/report.h"

namespace bench {

const std::vector<Bench>& all();

// With FAULTLINE_BRIEF set, the groups only show that they still work, and their figures mean little.
inline bool is_brief() { return std::getenv("FAULTLINE_BRIEF") != nullptr; }
// A count, or a duration in milliseconds: a fiftieth of it in a brief run.
template <class Amount>
Amount scaled(Amount full) {
  return is_brief() ? std::max<Amount>(full / 50, Amount(1)) : full;
}

// For a loopback world whose own time is measured. A rate would look better than it is if the clock
// left out the machine's stalls.
inline constexpr world::StallLimits kStallsCount{.work = std::chrono::hours(1),
                                                 .sync = std::chrono::hours(1)};

double median(std::vector<double> of);
// Of all threads of this process.
inline double cpu_seconds() { return static_cast<double>(std::clock()) / CLOCKS_PER_SEC; }
// Messages per second of CPU time between nodes that do nothing else: flood_node.h.
double flood_rate(std::uint32_t nodes, bool recorded = false);
// Round trips per second of 64 bytes between two bare Asio sockets.
double ping_pong_rate();

void world_bench(Report& report);
void requests_bench(Report& report);
void costs_bench(Report& report);
void ranges_bench(Report& report);
void checker_bench(Report& report);
void record_bench(Report& report);
void fuzz_bench(Report& report);
void loopback_bench(Report& report);
void agreement_bench(Report& report);
void gossip_bench(Report& report);
void gateways_bench(Report& report);
void leaderless_bench(Report& report);
void editing_bench(Report& report);
void locks_bench(Report& report);
void messaging_bench(Report& report);
void transactions_bench(Report& report);
void calls_bench(Report& report);
void timeline_bench(Report& report);
void caches_bench(Report& report);
void serving_bench(Report& report);
void templates_bench(Report& report);
void storage_bench(Report& report);
void streams_bench(Report& report);
void sweep_bench(Report& report);
void exports_bench(Report& report);
void traffic_bench(Report& report);
void attacks_bench(Report& report);
void delays_bench(Report& report);
// UI benchmarks.
void topology_bench(Report& report);
void plots_bench(Report& report);
void space_time_bench(Report& report);
void shell_bench(Report& report);

}  // namespace bench
