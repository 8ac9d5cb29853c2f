// Multi-Paxos under every fault, while its members change: its clients always see a linearizable
// store.
#include "mechanisms/consensus/paxos/paxos.h"

#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Scenario paxos_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  const core::Duration timeout = pick_random(rng, {20ms, 40ms, 40ms, 80ms, 150ms});
  const std::size_t count = pick_random<std::size_t>(rng, {3, 3, 3, 4, 5, 5});
  world::Group servers{"servers", require_kind("paxos"), count, {}, {}};
  const auto setting = [&](const char* name, const std::string& value) {
    servers.settings.emplace_back(name, value);
  };
  draw.system.link.delay = scale_duration(timeout, pick_random(rng, {0.01, 0.04, 0.1}));
  draw.system.link.jitter = scale_duration(timeout, pick_random(rng, {0.0, 0.03, 0.1, 0.15}));
  if (rng.chance(0.5))
    draw.system.machine.sync = scale_duration(timeout, pick_random(rng, {0.02, 0.05, 0.1}));
  // A ballot takes two round trips. If timeouts differ by less than that, proposers duel (section
  // 2.4).
  const core::Duration trip =
      draw.system.link.delay + draw.system.link.jitter + draw.system.machine.sync.mean();
  const core::Duration shortest = std::max(timeout, 6 * trip);
  setting("election_timeout", core::text(shortest) + ".." + core::text(shortest * 2 + 6 * trip));
  setting("heartbeat", core::text(scale_duration(timeout, pick_random(rng, {0.15, 0.3, 0.3}))));
  setting("accept_quorum", pick_random(rng, {"0", "0", "0", "1", "2"}));
  setting("snapshot_after", pick_random(rng, {"5", "20", "100", "10000"}));
  setting("snapshot_chunk", pick_random(rng, {"100", "1024", "32768"}));
  const unsigned in_flight = pick_random(rng, {1u, 4u, 16u}),
                 batch = pick_random(rng, {1u, 8u, 256u});
  setting("max_in_flight", std::to_string(in_flight));
  setting("max_batch_entries", std::to_string(batch));
  setting("max_sessions", pick_random(rng, {"8", "1024", "1024"}));
  for (const auto& flaw : flaws) setting(("flaw." + flaw).c_str(), "on");

  draw.gap = scale_duration(timeout, pick_random(rng, {0.3, 1.0, 3.0, 6.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.05, 0.3, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 30, timeout * 30, timeout * 100);
  const double think = pick_random(rng, {0.04, 0.1, 0.3, 1.0});
  const char* keys = pick_random(rng, {"1", "1", "2", "4"});
  const bool narrow = in_flight * batch < 32;
  draw.system.groups = {
      servers, store_users("clients", timeout, think, pick_random(rng, {"0", "0.3", "0.6"}), keys,
                           narrow, rng)};
  if (rng.chance(0.5))
    draw.system.groups.push_back(store_users("readers", timeout, think, "1", keys, narrow, rng));

  draw.faults = rng.chance(0.5) ? leader_faults(timeout) : common_faults(timeout);
  if (rng.chance(0.6)) {
    draw.faults.push_back({"send $ campaign", ""});
    draw.faults.push_back({"send $ snapshot", ""});
    draw.faults.push_back({"jump $ -" + core::text(timeout * 2), ""});
    draw.faults.push_back({"drift $ +50%", "drift $ off"});
  }
  draw.roles = {"leader", "candidate"};
  draw.when_taken = {{"crash leader", "restart all"}, {"isolate leader reset", "heal"},
                     {"crash $", "restart all"},      {"crash followers", "restart all"},
                     {"pause leader", "resume all"},  {"partition $ | followers", "heal"}};
  draw.taken_share = pick_random(rng, {0.0, 0.4, 0.95});
  draw.ahead = [](core::BytesView shown) {
    const auto server = core::decode<paxos::Insides>(shown);
    return std::vector<std::uint64_t>{server.ballot,
                                      server.newest.empty() ? 0 : server.newest.back()};
  };
  draw.soon = trip * pick_random(rng, {1, 2, 3});
  // The flaws show in contested elections, which pre-vote and small memberships make rare. From a
  // copy of the generator, so that older seeds keep their faults.
  core::Rng more = rng;
  auto& settings = draw.system.groups[0].settings;
  settings.emplace_back("pre_vote", flaws.empty() && more.chance(0.5) ? "on" : "off");
  if (flaws.empty() && more.chance(0.5)) {
    settings.emplace_back("voters", pick_random(more, {"0", "1", "3"}));
    for (const char* tell : {"remove $", "add $", "add $", "change $", "change $$", "change $$ $"})
      draw.faults.push_back({std::string("send leader ") + tell, ""});
  }
  return draw;
}

}  // namespace catalog
