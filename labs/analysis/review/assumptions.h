// What a review cannot measure: prices, and how often things fail. A design's `assumptions` block
// overrides any of them. The defaults are round figures for a public cloud.
#pragma once
#include "labs/engine/world/machine/machine_spec.h"
#include "mechanisms/core/settings.h"

namespace review {

struct Assumptions {
  double node_price = world::MachineSpec{}.monthly_price();
  double storage_price = 0.1;
  double zone_traffic_price = 0.01, region_traffic_price = 0.02, user_traffic_price = 0.09;
  double failed_request_price = 0.002;
  double node_failures = 6, zone_failures = 1, region_failures = 0.25;
  core::Duration repair_time = std::chrono::hours(1);
  core::Duration warm_up = std::chrono::seconds(1);
  double simulated_rate = 200'000;
  core::Duration longest_run = std::chrono::hours(2);
  std::uint32_t search_runs = 24, seed = 1;
  double soak_events = 3;
  core::Duration clock_error = std::chrono::milliseconds(1);
  FIELDS(Assumptions, node_price, storage_price, zone_traffic_price, region_traffic_price,
         user_traffic_price, failed_request_price, node_failures, zone_failures, region_failures,
         repair_time, warm_up, simulated_rate, longest_run, search_runs, soak_events, clock_error,
         seed)
  static constexpr auto kDeclared = std::array{
      core::Setting{"node_price", "0", "1000000", "$/month",
                    "The price of a medium machine. Other sizes cost more or less, in proportion."},
      core::Setting{"storage_price", "0", "1000", "$/GB",
                    "For a month, and for each copy of the data."},
      core::Setting{"zone_traffic_price", "0", "1000", "$/GB", "For traffic between zones."},
      core::Setting{"region_traffic_price", "0", "1000", "$/GB", "For traffic between regions."},
      core::Setting{"user_traffic_price", "0", "1000", "$/GB", "For traffic to the users."},
      core::Setting{"failed_request_price", "0", "1000000", "$",
                    "What is lost with each request that fails."},
      core::Setting{"node_failures", "0", "100", "/year",
                    "How often each node crashes or is cut off."},
      core::Setting{"zone_failures", "0", "100", "/year", "How often each zone is lost."},
      core::Setting{"region_failures", "0", "100", "/year", "How often each region is lost."},
      core::Setting{"repair_time", "1m", "24h", "",
                    "How long it takes until any of these is repaired."},
      core::Setting{"warm_up", "100ms", "10min", "",
                    "How long caches and autoscalers get before a load is measured."},
      core::Setting{"simulated_rate", "100", "1000000", "/s",
                    "The highest load that is run. A higher one is only estimated."},
      core::Setting{"longest_run", "1m", "1000h", "",
                    "How long a run may wait for a timer, or for a TTL to end."},
      core::Setting{"search_runs", "2", "100000", "runs",
                    "How many runs try to break the consistency."},
      core::Setting{"soak_events", "0", "1000", "million",
                    "How long the design is simply left running. A million take about a second."},
      core::Setting{"clock_error", "0", "1h", "",
                    "How far a server's clock may be off, in the search for anomalies."},
      core::Setting{
          "seed", "1", "1000000", "",
          "Decides who leads and where connections land. Some other seeds are tried briefly."}};
};

}  // namespace review
