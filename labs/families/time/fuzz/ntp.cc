// NTP clients under every fault of links, nodes, disks and clocks. The assumptions behind their
// error bound may be violated at any time; the invariants excuse them then, and only then.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

namespace {

// Link faults: asymmetric delays, and queues that come and go.
std::vector<check::Scenario::Fault> asymmetric_link_faults(core::Duration poll) {
  std::vector<check::Scenario::Fault> faults;
  for (const double factor : {0.1, 0.5, 2.0})
    for (const char* way : {"delay $ -> rest ", "delay rest -> $ ", "delay clients -> servers ",
                            "delay servers -> clients "})
      faults.push_back({way + core::text(scale_duration(poll, factor)), "delay all off"});
  for (const char* cut :
       {"partition clients -> servers", "partition servers -> clients", "partition clients | $$"})
    faults.push_back({cut, "heal"});
  return faults;
}

// Clock faults: some wrong, all wrong, externally set, and drifting by up to `ppm`.
std::vector<check::Scenario::Fault> clock_faults(core::Duration poll, unsigned ppm) {
  const std::string most = core::text(static_cast<double>(ppm) / 10'000) + "%",
                    little = core::text(scale_duration(poll, 0.3));
  return {{"skew $ +" + little, "skew $ off"},
          {"skew $ -5s", "skew $ off"},
          {"skew $$ +2s", "skew $$ off"},
          {"jump $ +" + little, "skew $ off"},
          {"drift $ +" + most, "drift $ off"},
          {"skew clients -" + little, ""},
          {"jump clients +3s", ""},
          {"jump clients -3s", ""},
          {"drift clients +" + most, ""},
          {"drift clients -" + most, ""},
          {"drift clients +20%", "drift clients off"},
          {"strobe-skews " + little + " for " + core::text(poll * 5), ""}};
}

}  // namespace

check::Scenario ntp_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration poll = pick_random(rng, {100ms, 200ms, 500ms});
  const unsigned ppm = pick_random(rng, {500u, 2000u, 20'000u});
  world::Group servers{
      "servers", require_kind("ntp"), pick_random<std::size_t>(rng, {1, 2, 3, 3, 4, 5}), {}, {}};
  world::Group clients{
      "clients", require_kind("ntp"), pick_random<std::size_t>(rng, {1, 2}), {"servers"}, {}};
  clients.settings = {
      {"poll", core::text(poll)},
      {"filter", pick_random(rng, {"1", "4", "8"})},
      {"step_threshold", core::text(scale_duration(poll, pick_random(rng, {0.0, 0.1, 1.0})))},
      {"slew_ppm", pick_random(rng, {"500", "20000", "100000"})},
      {"max_drift_ppm", core::text(ppm)},
      {"compensate_drift", pick_random(rng, {"on", "on", "off"})},
      {"drift_interval", core::text(scale_duration(poll, pick_random(rng, {1.0, 4.0, 16.0})))}};
  for (const auto& flaw : flaws) clients.settings.emplace_back("flaw." + flaw, "on");
  draw.system.groups = {servers, clients};
  draw.system.link.delay = scale_duration(poll, pick_random(rng, {0.001, 0.02, 0.2}));
  draw.system.link.jitter = scale_duration(poll, pick_random(rng, {0.0, 0.02, 0.3}));
  if (rng.chance(0.4))
    draw.system.machine.sync = scale_duration(poll, pick_random(rng, {0.01, 0.2}));

  // Realistic clocks: none is exact, and no two run at the same rate.
  const std::string rate = core::text(static_cast<double>(1 + rng.below(ppm)) / 10'000) + "%";
  const std::string off = core::text(scale_duration(poll, pick_random(rng, {0.01, 0.5, 20.0})));
  draw.begin = {std::string("drift clients ") + pick_random(rng, {"+", "-"}) + rate,
                std::string("skew clients ") + pick_random(rng, {"+", "-"}) + off};
  draw.faults = asymmetric_link_faults(poll);
  for (const auto& more : {faults_not_targeting_leader(poll), clock_faults(poll, ppm)})
    draw.faults.insert(draw.faults.end(), more.begin(), more.end());
  for (const char* who : {"clients", "servers"}) {
    draw.faults.push_back({std::string("crash ") + who, "restart all"});
    draw.faults.push_back({std::string("pause ") + who, "resume all"});
    draw.faults.push_back(
        {std::string("slow ") + who + " " + core::text(scale_duration(poll, 0.05)),
         "slow all off"});
  }
  draw.gap = scale_duration(poll, pick_random(rng, {1.0, 4.0, 10.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.3, 1.0, 2.0}));
  draw.safety = poll * 150;
  draw.converge = poll * 50;
  draw.promises = {};
  // They serve no requests. After healing, each must know the time and which servers to trust.
  draw.unserved = {"unsynchronised", "adrift"};
  return draw;
}

}  // namespace catalog
