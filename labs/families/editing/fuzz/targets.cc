// Editors under every fault. Their text is short, so that edits often meet at one place.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {
namespace {

check::Scenario editor_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  world::Group editors{
      "editors", require_kind("editor"), pick_random<std::size_t>(rng, {2, 3, 3, 5}), {}, {}};
  editors.settings = {{"merge", pick_random(rng, {"fugue", "transformation", "last_write_wins"})},
                      {"max_length", pick_random(rng, {"24", "80"})},
                      {"sync", "100ms"}};
  world::Group writers{"writers", require_kind("users"), 1, {"editors"}, {}};
  writers.settings = {{"rate", pick_random(rng, {"10", "40"})}};
  check::Scenario draw =
      make_scenario({editors, writers}, std::chrono::milliseconds(200), rng, flaws);
  draw.faults.push_back({"send $ cursor 0", "send $ type ab"});
  draw.faults.push_back({"send $ erase 3", "send $ type xyz"});
  draw.faults.push_back({"skew $ -10s", "skew $ off"});
  draw.unserved = {"unsynced"};
  return draw;
}

}  // namespace

void faultline_fuzz_targets(std::vector<check::FuzzTarget>& targets) {
  targets.push_back({.name = "editor", .draw = editor_scenario, .flaws = flaws_of({"editor"})});
}

}  // namespace catalog
