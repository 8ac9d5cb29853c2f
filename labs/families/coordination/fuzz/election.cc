// Elections under every fault. The bully and ring algorithms may elect two leaders during a partition; leases never do.
#include "labs/analysis/fuzz/draws.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

namespace {

check::Draw draw_group(core::Rng& rng, const char* kind, core::Duration timeout, world::SettingValues settings,
                       const std::vector<std::string>& flaws) {
  check::Draw draw;
  for (const auto& flaw : flaws) settings.emplace_back("flaw." + flaw, "on");
  draw.system.groups = {{"nodes", require_kind(kind), pick<std::size_t>(rng, {2, 3, 4, 5, 7}), {}, std::move(settings)}};
  draw.system.link.delay = times(timeout, pick(rng, {0.005, 0.03}));
  draw.system.link.jitter = times(timeout, pick(rng, {0.0, 0.03}));
  draw.faults = common_faults(timeout);
  for (const auto& more : leader_faults(timeout)) draw.faults.push_back(more);
  draw.gap = times(timeout, pick(rng, {0.5, 2.0, 5.0}));
  draw.undo = times(draw.gap, pick(rng, {0.3, 1.0, 2.0}));
  draw.safety = timeout * 60;
  draw.converge = timeout * 100;
  draw.promises = {};
  draw.unserved = {"candidate"};
  return draw;
}

}  // namespace

check::Draw draw_election(core::Rng& rng, const std::vector<std::string>& flaws) {
  const core::Duration timeout = pick(rng, {100ms, 500ms});
  const auto about = [&](std::initializer_list<double> factors) { return core::text(times(timeout, pick(rng, factors))); };
  check::Draw draw = draw_group(rng, "elector", timeout,
                                {{"algorithm", pick(rng, {"bully", "ring"})},
                                 {"timeout", core::text(timeout)},
                                 {"heartbeat", about({0.1, 0.3})},
                                 {"answer_timeout", about({0.2, 0.5})},
                                 {"head_start", about({0.0, 0.2})},
                                 {"jitter", about({0.0, 0.5})},
                                 {"sticky", pick(rng, {"on", "off"})},
                                 {"ring_order", pick(rng, {"0", "1", "2"})}},
                                flaws);
  // From a copy of the generator, so that older seeds keep their faults.
  if (core::Rng more = rng; more.chance(0.4))
    draw.system.groups[0].settings.emplace_back("detector", pick(more, {"swim", "lifeguard"}));
  return draw;
}

check::Draw draw_lease_election(core::Rng& rng, const std::vector<std::string>& flaws) {
  const core::Duration lease = pick(rng, {200ms, 1000ms});
  const auto about = [&](std::initializer_list<double> factors) { return core::text(times(lease, pick(rng, factors))); };
  return draw_group(rng, "lease-elector", lease,
                    {{"lease", core::text(lease)},
                     {"answer_timeout", about({0.1, 0.25})},
                     {"renew", "on"},
                     {"retry.jitter", pick(rng, {"full", "equal", "decorrelated"})},
                     {"retry.base", about({0.05, 0.2})},
                     {"retry.cap", about({0.5, 1.0})}},
                    flaws);
}

}  // namespace catalog
