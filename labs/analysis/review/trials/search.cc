#include "labs/analysis/review/trials/search.h"

#include <cctype>
#include <numeric>

#include "labs/analysis/check/delta_debug.h"
#include "labs/analysis/review/blind_spots/failovers.h"
#include "labs/analysis/review/blind_spots/stale_copies.h"
#include "labs/analysis/review/histories/ledger.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/runs/reaction.h"
#include "labs/analysis/review/trials/rare_failures.h"
#include "labs/analysis/review/wording.h"
#include "labs/analysis/trials/fault_schedule.h"
#include "labs/engine/world/wiring.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/endpoint/route.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr char kResumeUsers[] = "load on", kStartRareJobs[] = "rare jobs";

core::Duration search_length(const world::System& system) {
  return std::clamp<core::Duration>(20 * longest_work(system), spans_regions(system) ? 16s : 5s,
                                    60s);
}

// The first seed has no faults, and every fifth has a storm.
Episodes draw_episodes(const world::World& world, std::uint64_t seed, bool prefers_stores) {
  if (seed == 1) return {};
  core::Rng rng(core::derive_seed(seed, "consistency"));
  return check::draw_system_faults(world,
                                   {.length = search_length(world.system()),
                                    .is_storm = seed % 5 == 0,
                                    .turn = seed - 2 - seed / 5,
                                    .prefers_stores = prefers_stores},
                                   rng);
}

// A search that is spread over many groups and shards seldom strikes the one leader that has the key. So all
// leaders that may confirm a write by themselves lose their peers at once, and die with what they have then.
Episodes lose_leaders(const world::World& world) {
  Nodes nodes;
  for (const world::Group& group : world.system().groups)
    if (loss_in_failover(world.system(), {.callee = &group}, Outage::of_one_node))
      std::ranges::copy(nodes_of(world.system(), group.name), std::back_inserter(nodes));
  const Nodes leaders = leaders_among(world, nodes);
  if (leaders.empty()) return {};
  const std::string names = selector_of(world, leaders),
                    who = leaders.size() == 1 ? names : "the leaders";
  const core::Duration length = search_length(world.system());
  return {{length / 20,
           length * 2 / 5,
           {check::cut_from_peers_command(world, leaders), "heal",
            "the peers of " + who + " were out of reach"}},
          {length * 2 / 5, length, {"crash " + names, "restart " + names, who + " crashed"}}};
}

// A leader that answers reads by itself is left with one node of each group that calls it. The other nodes
// follow its successor.
Episodes strand_leaders(const world::World& world) {
  const world::System& system = world.system();
  std::set<core::NodeId> stranded, others;
  bool has_split_callers = false;
  for (const world::Group& store : system.groups) {
    if (!store.kind->has_local_store || store.copies() == 1 ||
        guarantees(store, core::Property::linearizable))
      continue;
    const Nodes leaders = leaders_among(world, nodes_of(system, store.name));
    if (leaders.empty()) continue;
    stranded.insert(leaders.begin(), leaders.end());
    for (const world::Group& group : system.groups) {
      if (is_users(group) || (&group != &store && !has_line(group, store))) continue;
      const Nodes nodes = nodes_of(system, group.name);
      others.insert(nodes.begin(), nodes.end());
      if (!group.kind->calls_interfaces() || nodes.size() == 1) continue;
      stranded.insert(nodes.front());
      has_split_callers = true;
    }
  }
  if (!has_split_callers) return {};
  std::erase_if(others, [&](core::NodeId node) { return stranded.contains(node); });
  const std::string side = selector_of(world, {stranded.begin(), stranded.end()});
  const core::Duration length = search_length(system);
  return {{length / 20,
           length,
           {"partition " + side + " | " + selector_of(world, {others.begin(), others.end()}),
            "heal", side + " were cut off together"}}};
}

// One node of each subscriber sleeps with its messages until others have taken them over, and wakes after
// the last write.
Episodes stall_subscribers(const world::World& world) {
  const world::System& system = world.system();
  Nodes nodes;
  for (const DataUse& use : trace_data(system))
    if (can_be_overtaken_by_peer(use)) nodes.push_back(nodes_of(system, use.service->name).front());
  if (nodes.empty()) return {};
  std::ranges::sort(nodes);
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  const std::string names = selector_of(world, nodes);
  const core::Duration length = search_length(system);
  return {{length / 2,
           length + std::max<core::Duration>(45s, longest_patience(system) * 3 / 2),
           {"pause " + names, "resume " + names, names + " paused until others had taken over"}}};
}

// Each cache beside its callers misses the invalidations of a moment, again and again. The users pause until those have timed
// out, since a later write would make up for them.
Episodes isolate_caches(const world::World& world) {
  constexpr int kCuts = 8;
  constexpr core::Duration kPause = 1500ms;
  Nodes nodes;
  for (const world::Group& group : world.system().groups)
    if (group.contract.offer.is_side_cache)
      std::ranges::copy(nodes_of(world.system(), group.name), std::back_inserter(nodes));
  Episodes episodes;
  for (int i = 0; i < kCuts && !nodes.empty(); ++i) {
    const core::Duration at = i * kPause + (i + 1) * search_length(world.system()) / (kCuts + 1);
    episodes.push_back({at,
                        at + kPause,
                        {check::cut_off_command(world, nodes), "heal", "the caches were cut off"}});
    episodes.push_back(
        {at + 50ms, at + 50ms + kPause, {"load off", kResumeUsers, "the users paused"}});
  }
  return episodes;
}

// Those of the users' keys that a handler, a route or another setting spells out, such as `k500`.
// Also the first that has no initial data.
std::vector<std::string> named_keys(const world::System& system, const world::Group& users) {
  std::set<std::string> keys;
  for (const world::Group& group : system.groups)
    for (auto [name, text] : group.settings) {
      std::ranges::replace_if(
          text, [](unsigned char c) { return std::isalnum(c) == 0; }, ' ');
      for (const std::string& word : core::split_words(text))
        if (double number = 0; !is_users(group) && can_be_same_key(word, "{key}") &&
                               core::parse(word.substr(1), number) &&
                               number < number_of(users, controls_of(users).key_count))
          keys.insert(word);
    }
  for (const world::Group& store : system.groups)
    if (static_cast<double>(store.preload) < number_of(users, controls_of(users).key_count))
      keys.insert("k" + std::to_string(store.preload));
  for (const char* const always_used : {"k0", "k1"}) keys.erase(always_used);
  return {keys.begin(), keys.end()};
}

// Users who contend have only the first few keys. In every second run they get one of the named ones too.
world::System with_named_key(world::System system, const Design& design, std::uint64_t seed) {
  for (world::Group& users : system.groups) {
    const core::WorkloadControls& controls = controls_of(users);
    if (seed % 2 != 0 || !is_active(users) || offered_rate(users) > 0 || controls.hot_key.empty())
      continue;
    const world::Group& drawn = *design.system.find(users.name);
    const std::vector<std::string> keys = named_keys(design.system, drawn);
    if (keys.empty()) continue;
    change_settings(users,
                    {{std::string(controls.key_count), setting_of(drawn, controls.key_count)}});
    apply_setting_list(users, std::string(controls.hot_key) + keys[seed / 2 % keys.size()]);
  }
  return system;
}

// A value that stays cached for the whole run hides what its store would have answered. Returns the story of that.
std::string shorten_ttls(world::System& system) {
  constexpr core::Duration kShort = 100ms;
  std::vector<std::string> names;
  for (const Period& ttl : cache_lifetimes(system))
    for (world::Group& group : system.groups)
      if (group.name == ttl.group && group.contract.has_cache &&
          ttl.length > search_length(system) / 5 &&
          !ttl.setting.starts_with(routes::kSettingPrefix) &&
          change_settings(group, {{ttl.setting, core::text(kShort)}}))
        names.push_back(wording::group(ttl.group + "." + ttl.setting));
  return names.empty() ? ""
                       : " That run has " + wording::time(kShort) + " for " +
                             strings::join_list(names) + ", in place of longer faults.";
}

// The faults that are in force at that moment last that much longer. The users sit out that time, which
// keeps the history short.
void add_lull(Episodes& episodes, core::Duration at, core::Duration length) {
  for (check::Episode& episode : episodes)
    for (core::Duration* const time : {&episode.begins, &episode.ends})
      if (*time > at) *time += length;
  episodes.insert(episodes.begin() + 1,
                  {at, at + length, {"load off", kResumeUsers, wording::time(length) + " passed"}});
}

core::Duration early_in(const check::Episode& episode) {
  return (3 * episode.begins + episode.ends) / 4;
}

// The longest fault lasts until the system has acted on it. The users pause again after its repair, until
// the node is trusted again.
void await_reactions(Episodes& episodes, core::Duration reaction, core::Duration length) {
  const check::Episode longest = std::ranges::max(
      episodes, {}, [](const check::Episode& episode) { return episode.ends - episode.begins; });
  if (const core::Duration repaired = longest.ends + length / 25; repaired < length)
    add_lull(episodes, repaired, reaction);
  add_lull(episodes, early_in(longest), reaction * 3 / 2);
}

// Neighbors are off in opposite directions. Time servers stay right, so that their clients can correct that.
void skew_clocks(Experiment& experiment, core::Duration error, std::uint64_t seed) {
  for (const core::NodeId node : servers_of(experiment.system()))
    if (!group_of(experiment.system(), node)
             .kind->descriptor.provides.contains(core::Interface::clock))
      experiment.give("skew " + selector_of(experiment.world(), {node}) +
                      ((node + seed) % 2 == 0 ? " +" : " -") + core::text(error));
}

// Unless the run was shrunk, some of its faults may be harmless or come too late.
std::string describe_faults(const Episodes& episodes, core::Duration skew, bool is_shrunk) {
  constexpr std::size_t kMaxSuspects = 4;
  std::vector<std::string> story;
  if (skew > 0s) story.push_back("clocks were off by " + wording::time(skew));
  for (const check::Episode& episode : episodes) {
    const bool is_repeated = std::ranges::count(story, episode.fault.words) > 0;
    story.push_back(episode.fault.words + (is_repeated ? " again" : ""));
  }
  if (story.empty()) return "It took no fault.";
  if (!is_shrunk && story.size() > kMaxSuspects)
    return "That run has " + strings::format_integer(story.size(), "fault") +
           ". A full review finds those that matter.";
  return (is_shrunk ? "Before that, " : "In that run, ") + strings::join_list(story) + ".";
}

Finding try_seed(Runner& runner, const Search& search, std::uint64_t seed, bool shrinks) {
  world::System system = with_named_key(search.system(seed), search.design, seed);
  const std::string shortened =
      seed % 3 == 0 && search.past == nullptr && search.aim != isolate_caches ? shorten_ttls(system)
                                                                              : "";
  Experiment start = search.past != nullptr
                         ? *search.past
                         : Experiment(runner, system, seed, Experiment::Start::at_once);
  const core::Duration skew =
      seed % kRunsPerSkewedRun == 0 ? search.design.assumptions.clock_error : 0s;
  if (skew > 0s) skew_clocks(start, skew, seed);
  if (search.past == nullptr) start.await_elections();
  if (seed % 4 == 0) raise_small_chances(start, 0.03);
  // The first runs each meet a timer.
  if (const std::vector<Period> timers = awaited_timers(start.system());
      !timers.empty() && seed <= 4 * timers.size()) {
    const core::Duration period = timers[seed % timers.size()].length;
    const core::Time middle = start.now() + search_length(start.system()) / 2;
    if (period <= search.design.assumptions.longest_run)
      start.run_for(period - (middle - core::kStart) % period);
  }
  const auto judge = [&](const Episodes& episodes) {
    Experiment experiment = start;
    Finding found = search.judge(experiment, episodes);
    found.actions = experiment.action_counts();
    return found;
  };
  Episodes episodes = search.aim != nullptr
                          ? search.aim(start.world())
                          : draw_episodes(start.world(), seed, search.prefers_stores);
  if (search.reaction > 0s && !episodes.empty())
    await_reactions(episodes, search.reaction, search_length(start.system()));
  else if (const core::Duration patience = longest_patience(start.system());
           search.aim != isolate_caches && patience > search_length(start.system()) / 5 &&
           !episodes.empty() && seed % 3 != 0)
    add_lull(episodes, early_in(episodes.front()), patience * 3 / 2);
  if (search.has_long_outages && !episodes.empty() && 2 * seed > search.runs)
    episodes.front().ends += 60s;
  Finding result = judge(episodes);
  if (!result.is_broken) return result;
  if (shrinks)
    episodes = check::shrink_list(episodes, [&](const Episodes& fewer) {
      const Finding smaller = judge(fewer);
      if (smaller.is_broken) result = smaller;
      return smaller.is_broken;
    });
  std::erase_if(episodes, [&](const check::Episode& episode) {
    return !result.run.empty() && start.now() + episode.begins > result.run.focus;
  });
  result.sentence += " " + describe_faults(episodes, skew, shrinks) + shortened;
  return result;
}

Finding try_seeds(Runner& runner, const Search& search, Finding total) {
  // Batches grow, since most anomalies show early.
  for (std::uint64_t first = 1; first <= search.runs; first = 2 * first + 1) {
    std::vector<std::uint64_t> seeds(std::min(first + 1, search.runs - first + 1));
    std::iota(seeds.begin(), seeds.end(), first);
    const std::vector<Finding> results = runner.map(
        seeds, [&](std::uint64_t seed) { return try_seed(runner, search, seed, false); });
    for (const std::uint64_t seed : seeds) {
      const Finding& result = results[seed - first];
      if (result.is_broken) return search.shrinks ? try_seed(runner, search, seed, true) : result;
      total.is_doubtful |= result.is_doubtful;
      total.runs += result.runs;
      total.reads += result.reads;
      total.run = result.run;
      total.actions.add(result.actions);
      if (!result.sentence.empty()) total.sentence = result.sentence;
    }
  }
  return total;
}

Finding try_aim(Runner& runner, const Experiment& ready, Search search, Search::Aim aim,
                std::size_t runs) {
  if (aim(ready.world()).empty()) return {};
  search.aim = aim;
  search.runs = runs;
  return try_seeds(runner, search, {});
}

}  // namespace

world::System contended_system(const Design& design, std::uint64_t seed) {
  world::System system = with_visible_accesses(design, 1);
  system.judge = design.system.judge;
  check::add_contention(system, seed);

  if (seed % 5 == 3) shorten_long_work(system);
  return system;
}

check::Episode longer_load(core::Duration length) {
  return {0s, length, {kResumeUsers, kResumeUsers}};
}

void play(Experiment& experiment, const Episodes& episodes) {
  core::Duration length = search_length(experiment.system());
  for (const auto& [begins, ends, fault] : episodes)
    if (fault.undo == kResumeUsers) length += ends - begins;
  check::Timetable script{{search_length(experiment.system()) / 2, kStartRareJobs},
                          {length, "load off"}};
  check::add_episodes(script, episodes);
  const core::Time start = experiment.now();
  experiment.start_users();
  for (const auto& [at, command] : script) {
    experiment.run_for(start + at - experiment.now());
    if (command == kResumeUsers) experiment.start_users();
    else if (command == kStartRareJobs) experiment.start_rare_jobs();
    else experiment.give(command);
  }
}

Finding run_search(Runner& runner, const Search& search) {
  const Finding brief = try_seeds(runner, search, {});
  if (brief.is_broken) return brief;
  const Experiment ready(runner, search.system(1));
  Search patient = search;
  patient.reaction = reaction_time(ready, servers_of(ready.system()));
  patient.has_long_outages = false;
  Finding aimed = try_aim(runner, ready, patient, lose_leaders, /*runs=*/3);
  if (!aimed.is_broken && search.suspects_leaders)
    aimed = try_aim(runner, ready, patient, strand_leaders, /*runs=*/3);
  if (!aimed.is_broken && search.suspects_subscribers)
    aimed = try_aim(runner, ready, search, stall_subscribers, /*runs=*/6);
  // A checker sees a stale read only if the same user has written the older value too, which takes some luck.
  if (!aimed.is_broken && search.suspects_caches)
    aimed = try_aim(runner, ready, search, isolate_caches, /*runs=*/30);
  if (aimed.is_broken) return aimed;
  if (patient.reaction <= search_length(ready.system()) / 5) return brief;
  Finding all = try_seeds(runner, patient, brief);
  // Callers compare the runs with the number that they have asked for, and quote the reads of those runs.
  all.runs = brief.runs;
  all.reads = brief.reads;
  return all;
}

}  // namespace review
