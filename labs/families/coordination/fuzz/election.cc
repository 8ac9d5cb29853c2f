// Elections under every fault. The bully and ring algorithms may elect two leaders during a
// partition; leases never do.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

namespace {

check::Scenario group_scenario(core::Rng& rng, const char* kind, core::Duration timeout,
                               world::SettingValues settings,
                               const std::vector<std::string>& flaws) {
  check::Scenario draw;
  for (const auto& flaw : flaws) settings.emplace_back("flaw." + flaw, "on");
  draw.system.groups = {{"nodes",
                         require_kind(kind),
                         pick_random<std::size_t>(rng, {2, 3, 4, 5, 7}),
                         {},
                         std::move(settings)}};
  draw.system.link.delay = scale_duration(timeout, pick_random(rng, {0.005, 0.03}));
  draw.system.link.jitter = scale_duration(timeout, pick_random(rng, {0.0, 0.03}));
  draw.faults = common_faults(timeout);
  for (const auto& more : leader_faults(timeout)) draw.faults.push_back(more);
  draw.gap = scale_duration(timeout, pick_random(rng, {0.5, 2.0, 5.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.3, 1.0, 2.0}));
  draw.safety = timeout * 60;
  draw.converge = timeout * 100;
  draw.promises = {};
  draw.unserved = {"candidate"};
  return draw;
}

}  // namespace

check::Scenario election_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const core::Duration timeout = pick_random(rng, {100ms, 500ms});
  const auto about = [&](std::initializer_list<double> factors) {
    return core::text(scale_duration(timeout, pick_random(rng, factors)));
  };
  check::Scenario draw = group_scenario(rng, "elector", timeout,
                                        {{"algorithm", pick_random(rng, {"bully", "ring"})},
                                         {"timeout", core::text(timeout)},
                                         {"heartbeat", about({0.1, 0.3})},
                                         {"answer_timeout", about({0.2, 0.5})},
                                         {"head_start", about({0.0, 0.2})},
                                         {"jitter", about({0.0, 0.5})},
                                         {"sticky", pick_random(rng, {"on", "off"})},
                                         {"ring_order", pick_random(rng, {"0", "1", "2"})}},
                                        flaws);
  // From a copy of the generator, so that older seeds keep their faults.
  if (core::Rng more = rng; more.chance(0.4))
    draw.system.groups[0].settings.emplace_back("detector",
                                                pick_random(more, {"swim", "lifeguard"}));
  return draw;
}

check::Scenario lease_election_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const core::Duration lease = pick_random(rng, {200ms, 1000ms});
  const auto about = [&](std::initializer_list<double> factors) {
    return core::text(scale_duration(lease, pick_random(rng, factors)));
  };
  return group_scenario(rng, "lease-elector", lease,
                        {{"lease", core::text(lease)},
                         {"answer_timeout", about({0.1, 0.25})},
                         {"renew", "on"},
                         {"retry.jitter", pick_random(rng, {"full", "equal", "decorrelated"})},
                         {"retry.base", about({0.05, 0.2})},
                         {"retry.cap", about({0.5, 1.0})}},
                        flaws);
}

}  // namespace catalog
