// The benchmarks: see tests/bench/run. Each figure has a baseline from the same run, so machine
// noise affects both.
#pragma once
#include <string>
#include <vector>

namespace bench {

struct Figure {
  std::string measure;
  double value = 0;
  std::string unit;
  std::string goal;  // "" or such as ">= 0.2"
};
struct Bench {
  std::string name;
  std::vector<Figure> (*run)();
};
const std::vector<Bench>& all();

double median(std::vector<double> of);
// Round trips per second of 64 bytes between two bare Asio sockets.
double ping_pong_rate();

std::vector<Figure> world_bench();
std::vector<Figure> checker_bench();
std::vector<Figure> record_bench();
std::vector<Figure> fuzz_bench();
std::vector<Figure> loopback_bench();
std::vector<Figure> agreement_bench();
std::vector<Figure> gossip_bench();
std::vector<Figure> gateways_bench();
std::vector<Figure> leaderless_bench();
std::vector<Figure> editing_bench();
std::vector<Figure> locks_bench();
std::vector<Figure> messaging_bench();
std::vector<Figure> transactions_bench();
std::vector<Figure> calls_bench();
std::vector<Figure> timeline_bench();
std::vector<Figure> caches_bench();
std::vector<Figure> serving_bench();
std::vector<Figure> storage_bench();
std::vector<Figure> streams_bench();
std::vector<Figure> sweep_bench();
std::vector<Figure> exports_bench();
std::vector<Figure> traffic_bench();
// UI benchmarks.
std::vector<Figure> topology_bench();
std::vector<Figure> plots_bench();
std::vector<Figure> space_time_bench();
std::vector<Figure> shell_bench();

}  // namespace bench
