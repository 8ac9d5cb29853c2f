#include "labs/analysis/review/trials/search.h"

#include <cctype>
#include <numeric>

#include "labs/analysis/check/delta_debug.h"
#include "labs/analysis/review/histories/ledger.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/runs/reaction.h"
#include "labs/analysis/review/trials/rare_failures.h"
#include "labs/analysis/review/wording.h"
#include "labs/analysis/trials/fault_schedule.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/endpoint/route.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr char kStartRareJobs[] = "rare jobs";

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
  const bool is_exact = search.aim != nullptr && search.aim->timing == Aim::Timing::exact;
  world::System system = with_named_key(search.system(seed), search.design, seed);
  const std::string shortened =
      seed % 3 == 0 && search.past == nullptr && !is_exact ? shorten_ttls(system) : "";
  Experiment start = search.past != nullptr
                         ? *search.past
                         : Experiment(runner, system, seed, Experiment::Start::at_once);
  const core::Duration skew =
      seed % kRunsPerSkewedRun == 0 ? search.design.assumptions.clock_error : 0s;
  if (skew > 0s) skew_clocks(start, skew, seed);
  if (search.past == nullptr) start.await_elections();
  const auto raised = seed % 4 == 0 ? raise_small_chances(start, 0.03) : std::vector<std::string>();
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
                          ? search.aim->episodes(start.world())
                          : draw_episodes(start.world(), seed, search.prefers_stores);
  if (search.reaction > 0s && !episodes.empty())
    await_reactions(episodes, search.reaction, search_length(start.system()));
  else if (const core::Duration patience = longest_patience(start.system());
           !is_exact && patience > search_length(start.system()) / 5 && !episodes.empty() &&
           seed % 3 != 0)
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
  if (!raised.empty())
    result.sentence +=
        " That run had a higher " + strings::join_list(raised) + ", to meet rare failures sooner.";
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
  for (const Aim& aim : search.aims) {
    if (aim.episodes(ready.world()).empty()) continue;
    Search aimed = aim.timing == Aim::Timing::awaits_reactions ? patient : search;
    aimed.aim = &aim;
    aimed.runs = aim.runs;
    if (Finding found = try_seeds(runner, aimed, {}); found.is_broken) return found;
  }
  if (patient.reaction <= search_length(ready.system()) / 5) return brief;
  Finding all = try_seeds(runner, patient, brief);
  // Callers compare the runs with the number that they have asked for, and quote the reads of those runs.
  all.runs = brief.runs;
  all.reads = brief.reads;
  return all;
}

}  // namespace review
