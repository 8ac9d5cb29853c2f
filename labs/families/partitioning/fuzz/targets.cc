#include "labs/analysis/fuzz/scenarios.h"

namespace catalog {

check::ScenarioGenerator shards_scenario, ranges_scenario, zones_scenario, cells_scenario,
    chord_scenario;

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back(
      {.name = "shards", .draw = shards_scenario, .flaws = own_flaws_of({"shard", "placement"})});
  targets.push_back(
      {.name = "ranges",
       .draw = ranges_scenario,
       .flaws = {"split_keeps_keys", "split_forgets_sessions", "merge_without_freeze"}});
  targets.push_back({.name = "zones", .draw = zones_scenario, .flaws = {"moves_ignore_zones"}});
  targets.push_back(
      {.name = "cells", .draw = cells_scenario, .flaws = own_flaws_of({"cell-router"})});
  targets.push_back({.name = "chord", .draw = chord_scenario, .flaws = own_flaws_of({"chord"})});
}

}  // namespace catalog
