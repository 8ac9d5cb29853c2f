#include "labs/analysis/review/trials/search.h"

#include <numeric>

#include "labs/analysis/check/delta_debug.h"
#include "labs/analysis/review/handbook.h"
#include "labs/analysis/review/runs/ledger.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/trials/faults.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using namespace std::chrono_literals;

core::Duration search_length(const world::System& system) {
  return std::clamp<core::Duration>(20 * longest_work(system), spans_regions(system) ? 16s : 5s,
                                    60s);
}

void add_episode(const world::World& world, const Fault& role, std::uint64_t type,
                 core::Duration length, core::Rng& rng, std::vector<Episode>& episodes) {
  const Nodes victim{role.alike[rng.below(role.alike.size())]};
  const std::string node = selector_of(world, victim);
  const std::string from_peers = cut_from_peers_command(world, victim);
  const std::array<std::array<std::string, 3>, 6> faults{
      {{"crash " + node, "restart " + node, " crashed"},
       {cut_off_command(world, victim), "heal", " was cut off"},
       {from_peers, "heal", " lost its peers"},
       {"loss " + node + " 30%", "loss " + node + " off", " lost messages"},
       {"jitter " + node + " 80ms", "jitter " + node + " off", " lagged"},
       {"pause " + node, "resume " + node, " paused"}}};
  const auto& [fault, repair, words] = faults[type % faults.size()];
  const core::Duration begins = length / 100 * static_cast<int>(10 + rng.below(40));
  const core::Duration ends = begins + length / 100 * static_cast<int>(10 + rng.below(30));
  episodes.push_back({begins, ends, fault, repair, node + words});
  // The node that has fallen behind may then be the only one left.
  Nodes peers = nodes_of(world.system(), role.target);
  std::erase(peers, victim.front());
  if (const std::string others = selector_of(world, peers);
      fault == from_peers && !peers.empty() && rng.chance(0.6))
    episodes.push_back({begins + length / 12, ends + length / 5, "crash " + others,
                        "restart " + others, "the peers of " + node + " crashed"});
  // As in lost_writes.h, its last messages may get lost.
  if (fault == faults[0][0])
    episodes.push_back({begins - length / 40, begins, from_peers, "heal", node + faults[2][2]});
}

// The seeds go through every type of fault for each role that holds data, and add up to three at random.
// More would mostly keep the users waiting.
std::vector<Episode> draw_episodes(const world::World& world, std::uint64_t seed,
                                   bool prefers_stores) {
  const core::Duration length = search_length(world.system());
  core::Rng rng(core::derive_seed(seed, "consistency"));
  const std::vector<Fault> roles = faults_of(world, FaultType::node_dies);
  std::vector<Fault> holders = roles;
  std::erase_if(holders, [&](const Fault& role) {
    return prefers_stores && !holds_data(*world.system().find(role.target));
  });
  if (holders.empty()) return {};
  std::vector<Episode> episodes;
  add_episode(world, holders[seed % holders.size()], (seed - 2) / holders.size(), length, rng,
              episodes);
  for (std::uint64_t more = rng.below(4); more > 0; --more) {
    const std::vector<Fault>& choices = rng.chance(0.7) ? holders : roles;
    const Fault& role = choices[rng.below(choices.size())];
    add_episode(world, role, rng.next(), length, rng, episodes);
  }
  std::ranges::stable_sort(episodes, {}, &Episode::begins);
  return episodes;
}

Finding try_seed(Runner& runner, const Search& search, std::uint64_t seed, bool shrinks) {
  Experiment start(runner, search.system(seed), seed);
  // The first runs each meet a timer.
  if (const std::vector<Period> timers = timers_of(start.system());
      !timers.empty() && seed <= 4 * timers.size()) {
    const core::Duration period = timers[seed % timers.size()].length;
    const core::Time middle = start.now() + search_length(start.system()) / 2;
    if (period <= search.longest_wait) start.run_for(period - (middle - core::kStart) % period);
  }
  const auto judge = [&](const std::vector<Episode>& episodes) {
    Experiment experiment = start;
    return search.judge(experiment, episodes);
  };
  const std::vector<Episode> episodes =
      seed == 1 ? std::vector<Episode>()
                : draw_episodes(start.world(), seed, search.prefers_stores);
  Finding result = judge(episodes);
  if (!result.is_broken || !shrinks) return result;
  const std::vector<std::size_t> needed =
      check::delta_debug(episodes.size(), [&](const std::vector<std::size_t>& kept) {
        std::vector<Episode> fewer;
        for (const std::size_t i : kept) fewer.push_back(episodes[i]);
        const Finding smaller = judge(fewer);
        if (smaller.is_broken) result = smaller;
        return smaller.is_broken;
      });
  std::vector<std::string> story;
  for (const std::size_t i : needed) story.push_back(episodes[i].words);
  result.sentence +=
      story.empty() ? " It took no fault." : " Before that, " + strings::join_list(story) + ".";
  return result;
}

}  // namespace

world::System contended_system(const Design& design, std::uint64_t seed) {
  const auto& known = handbook().users;
  world::System system = with_visible_accesses(design, 1);
  system.judge = design.system.judge;
  for (world::Group& users : system.groups) {
    if (!is_active(users)) continue;
    change_settings(users, {{std::string(users.kind->descriptor.load.rate), "0"}});
    change_settings(users, known.own_mix);
    change_settings(users,
                    known.contention[core::derive_seed(seed, "users") % known.contention.size()]);
    for (auto& [setting, weight] : users.settings)
      if (setting.starts_with(known.weights) && weight != "0") weight = "1";
  }
  return system;
}

void play(Experiment& experiment, const std::vector<Episode>& episodes) {
  std::multimap<core::Duration, std::string> script{
      {search_length(experiment.system()), "load off"}};
  for (const Episode& episode : episodes)
    script.insert({{episode.begins, episode.fault}, {episode.ends, episode.repair}});
  const core::Time start = experiment.now();
  experiment.start_users();
  for (const auto& [at, command] : script) {
    experiment.run_for(start + at - experiment.now());
    experiment.give(command);
  }
}

Finding run_search(Runner& runner, const Search& search) {
  Finding total;
  // Batches grow, since most anomalies show early.
  for (std::uint64_t first = 1; first <= search.runs; first = 2 * first + 1) {
    std::vector<std::uint64_t> seeds(std::min(first + 1, search.runs - first + 1));
    std::iota(seeds.begin(), seeds.end(), first);
    for (const Finding& result : runner.map(
             seeds, [&](std::uint64_t seed) { return try_seed(runner, search, seed, false); })) {
      if (result.is_broken)
        return search.shrinks ? try_seed(runner, search, result.run.seed, true) : result;
      total.runs += result.runs;
      total.reads += result.reads;
      total.run = result.run;
      if (!result.sentence.empty()) total.sentence = result.sentence;
    }
  }
  return total;
}

}  // namespace review
