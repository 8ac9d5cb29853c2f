#include "tests/bench/bench.h"

#include <algorithm>

#include "labs/engine/timeline/percentile.h"

namespace bench {
namespace {

void window_bench(Report& report) {
  for (const auto part : {topology_bench, space_time_bench, plots_bench, shell_bench}) part(report);
}

}  // namespace

double median(std::vector<double> of) { return timeline::percentile(of, 0.5); }

const std::vector<Bench>& all() {
  static const std::vector<Bench> list = {
      {"world", world_bench},         {"requests", requests_bench},
      {"costs", costs_bench},         {"ranges", ranges_bench},
      {"checker", checker_bench},     {"record", record_bench},
      {"fuzz", fuzz_bench},           {"loopback", loopback_bench},
      {"gateways", gateways_bench},   {"leaderless", leaderless_bench},
      {"editing", editing_bench},     {"caches", caches_bench},
      {"calls", calls_bench},         {"serving", serving_bench},
      {"templates", templates_bench}, {"sweep", sweep_bench},
      {"exports", exports_bench},     {"timeline", timeline_bench},
      {"locks", locks_bench},         {"agreement", agreement_bench},
      {"gossip", gossip_bench},       {"transactions", transactions_bench},
      {"messaging", messaging_bench}, {"storage", storage_bench},
      {"streams", streams_bench},     {"window", window_bench},
      {"traffic", traffic_bench},     {"attacks", attacks_bench},
      {"delays", delays_bench}};
  return list;
}

}  // namespace bench
