// Raft under every fault: its clients always see a linearizable store.
#include "mechanisms/consensus/raft/raft.h"

#include <algorithm>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

namespace {

// Clocks whose rates differ by no more than `bound`: the fastest runs 1 / (1 - bound) times as fast
// as the slowest.
void add_bounded_drift(double bound, std::size_t nodes, core::Duration pace, core::Rng& rng,
                       check::Scenario& draw) {
  const auto rate = [&](double factor) {
    return core::text(static_cast<double>(static_cast<int>(bound / (2 - bound) * factor * 1000)) /
                      10) +
           "%";
  };
  // The node with the fastest clock is elected first. For a leader to have a slow clock, it must
  // slow down after the election.
  if (rng.chance(0.7)) {
    draw.when_taken = {{"drift leader -" + rate(1), "drift followers +" + rate(1)}};
    draw.taken_share = 0.95;
    // To test a lease, the leader must be undisturbed at first, and then isolated for longer than
    // the lease.
    draw.faults = {{"isolate leader", "heal"},
                   {"isolate leader", "heal"},
                   {"partition leader | followers", "heal"},
                   {"pause $", "resume $"},
                   {"crash $", "restart $"}};
    draw.gap = scale_duration(pace, 5);
    draw.undo = scale_duration(pace, pick_random(rng, {2.0, 3.0}));
    return;
  }
  for (const char* who : {"leader", "followers", "$", "$$"})
    for (const char* sign : {" -", " +"})
      draw.faults.push_back({std::string("drift ") + who + sign + rate(1), "drift all off"});
  // Like real machines, each has its own rate.
  if (rng.chance(0.5))
    for (std::size_t id = 1; id <= nodes; ++id) {
      const std::string sign = rng.chance(0.5) ? " +" : " -";
      draw.begin.push_back("drift " + std::to_string(id) + sign +
                           rate(pick_random(rng, {0.3, 1.0, 1.0, 1.0})));
    }
}

}  // namespace

check::Scenario raft_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  // Everything scales with the election timeout. A short one gives many elections in little time.
  const core::Duration timeout = pick_random(rng, {20ms, 40ms, 40ms, 80ms, 150ms});
  const std::size_t count = pick_random<std::size_t>(rng, {3, 3, 3, 4, 5, 5, 5});
  world::Group servers{"servers", require_kind("raft"), count, {}, {}};
  const auto setting = [&](const char* name, const std::string& value) {
    servers.settings.emplace_back(name, value);
  };
  const std::string read_mode =
      pick_random(rng, {"log", "read_index", "read_index", "lease", "lease"});
  const bool lease = read_mode == "lease";
  const double drift_bound = pick_random(rng, {0.1, 0.3, 0.5});
  draw.system.link.delay = scale_duration(
      timeout, lease ? pick_random(rng, {0.01, 0.04}) : pick_random(rng, {0.01, 0.04, 0.1, 0.2}));
  draw.system.link.jitter = scale_duration(timeout, pick_random(rng, {0.0, 0.03, 0.1, 0.15}));
  // A slow disk and a slow network together would exceed the election timeout.
  if (rng.chance(0.5))
    draw.system.machine.sync = scale_duration(
        timeout,
        pick_random(rng, {0.02, 0.1, draw.system.link.delay < timeout / 20 ? 0.25 : 0.05}));
  // If timeouts differ by less than a round trip, votes split repeatedly (section 5.6).
  const core::Duration trip =
      draw.system.link.delay + draw.system.link.jitter + draw.system.machine.sync.mean();
  const core::Duration longest = std::max(
      scale_duration(timeout, pick_random(rng, {1.1, 1.5, 2.0, 2.0, 3.0})), timeout + 4 * trip);
  setting("election_timeout", core::text(timeout) + ".." + core::text(longest));
  setting("heartbeat", core::text(scale_duration(timeout, pick_random(rng, {0.15, 0.3, 0.3}))));
  const bool pre_vote = rng.chance(0.6), check_quorum = rng.chance(0.75);
  setting("pre_vote", pre_vote ? "on" : "off");
  setting("check_quorum", check_quorum ? "on" : "off");
  setting("snapshot_after", pick_random(rng, {"5", "20", "100", "10000"}));
  setting("snapshot_chunk", pick_random(rng, {"100", "1024", "32768"}));
  unsigned in_flight = pick_random(rng, {1u, 4u, 16u});
  const unsigned batch = pick_random(rng, {1u, 1u, 8u, 256u});
  if (trip > timeout / 10) in_flight = std::max(in_flight, 4u);
  const bool narrow = in_flight * batch < 32;
  setting("max_in_flight", std::to_string(in_flight));
  setting("max_batch_entries", std::to_string(batch));
  setting("max_sessions", pick_random(rng, {"8", "1024", "1024"}));
  setting("read_mode", read_mode);
  setting("lease_drift_bound", core::text(drift_bound));
  if (rng.chance(0.2)) setting("voters", "3");
  for (const auto& flaw : flaws) setting(("flaw." + flaw).c_str(), "on");

  draw.gap = scale_duration(timeout, pick_random(rng, {0.3, 1.0, 3.0, 3.0, 6.0}));
  // Faults overlap in some seeds, and act alone in others.
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.05, 0.3, 0.5, 1.0}));
  draw.safety = std::clamp<core::Duration>(draw.gap * 30, timeout * 30, timeout * 100);

  const double think =
      lease ? pick_random(rng, {0.04, 0.1}) : pick_random(rng, {0.04, 0.1, 0.3, 1.0});
  const char* keys = pick_random(rng, {"1", "1", "2", "4"});
  draw.system.groups = {
      servers, store_users("clients", timeout, think, pick_random(rng, {"0", "0.3", "0.6"}), keys,
                           narrow, rng)};
  // Read-only clients stay with an isolated leader for longer than writers do.
  if (lease || rng.chance(0.5))
    draw.system.groups.push_back(store_users("readers", timeout, think, "1", keys, narrow, rng));

  draw.faults = rng.chance(0.5) ? leader_faults(timeout) : common_faults(timeout);
  const bool few = rng.chance(0.4);
  if (!few)
    for (const char* tell : {"send leader transfer $", "send $ campaign", "send $ snapshot"})
      draw.faults.push_back({tell, ""});
  // Without pre-vote or check-quorum, a server that does not know it was removed can disrupt the
  // others forever (section 6).
  if (!few && (pre_vote || check_quorum))
    for (const char* tell : {"send leader remove $", "send leader add $", "send leader change $$",
                             "send leader change $$ $"})
      draw.faults.push_back({tell, ""});
  draw.roles = rng.chance(0.5) ? std::vector<std::string>{"leader"}
                               : std::vector<std::string>{"leader", "candidate"};
  draw.when_taken = {{"crash leader", "restart all"},  {"crash leader", "restart all"},
                     {"crash leader", "restart all"},  {"crash leader", "restart all"},
                     {"isolate leader reset", "heal"}, {"isolate leader reset", "heal"},
                     {"isolate leader reset", "heal"}, {"clog leader", "clog all off"},
                     {"crash $", "restart all"},       {"crash followers", "restart all"},
                     {"pause leader", "resume all"},   {"partition $ | followers", "heal"}};
  draw.taken_share = pick_random(rng, {0.0, 0.4, 0.95, 0.95});
  draw.ahead = [](core::BytesView shown) {
    const auto server = core::decode<raft::Insides>(shown);
    return std::vector<std::uint64_t>{server.term,
                                      server.newest.empty() ? 0 : server.newest.back()};
  };
  // Lease reads assume that clocks do not jump, and that their rates stay within the declared
  // bound.
  if (lease) {
    add_bounded_drift(drift_bound, count, timeout, rng, draw);
  } else if (!few) {
    draw.faults.push_back({"skew $ +" + core::text(scale_duration(timeout, 1.2)), "skew $ off"});
    draw.faults.push_back({"jump $ -" + core::text(timeout * 2), ""});
    draw.faults.push_back({"drift $ +50%", "drift $ off"});
    draw.faults.push_back(
        {"strobe-skews " + core::text(timeout) + " for " + core::text(timeout * 5), ""});
  }
  draw.soon = trip * pick_random(rng, {1, 2, 3});
  return draw;
}

}  // namespace catalog
