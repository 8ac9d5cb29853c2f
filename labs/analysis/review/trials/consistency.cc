#include "labs/analysis/review/trials/consistency.h"

#include <numeric>

#include "labs/analysis/check/delta_debug.h"
#include "labs/analysis/check/promise.h"
#include "labs/analysis/review/handbook.h"
#include "labs/analysis/review/runs/ledger.h"
#include "labs/analysis/review/runs/workload.h"
#include "labs/analysis/review/trials/faults.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using namespace std::chrono_literals;
using check::Promise;

constexpr std::array kPromises{Promise::convergent,       Promise::monotonic_reads,
                               Promise::read_your_writes, Promise::causal,
                               Promise::linearizable,     Promise::serializable};

struct Episode {
  core::Duration begins, ends;
  std::string fault, repair;
  std::string words;
};

// Throws guide::BadLab if transactions are needed, and the system has none.
world::System contended_system(const Design& design, std::uint64_t seed) {
  const auto& known = handbook().users;
  world::System system = with_visible_accesses(system_under_load(design, 1));
  system.judge = design.system.judge;
  for (world::Group& users : system.groups) {
    if (!is_active(users)) continue;
    change_settings(users, {{std::string(users.kind->descriptor.load.rate), "0"}});
    change_settings(users, known.own_mix);
    change_settings(users,
                    known.contention[core::derive_seed(seed, "users") % known.contention.size()]);
    for (auto& [setting, weight] : users.settings)
      if (setting.starts_with(known.weights) && weight != "0") weight = "1";
    if (design.requirements.consistency != Consistency::serializable) continue;
    const bool has_statements =
        std::ranges::any_of(users.connections, [](const core::Connection& to) {
          return to.offer.operations.contains(core::Function::statements);
        });
    change_settings(users, has_statements ? known.statements : known.transactions);
  }
  return system;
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
std::vector<Episode> draw_episodes(const world::World& world, core::Duration length,
                                   std::uint64_t seed) {
  core::Rng rng(core::derive_seed(seed, "consistency"));
  const std::vector<Fault> roles = faults_of(world, FaultType::node_dies);
  std::vector<Fault> holders = roles;
  std::erase_if(holders,
                [&](const Fault& role) { return !holds_data(*world.system().find(role.target)); });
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

void play(Experiment& experiment, const std::vector<Episode>& episodes, core::Duration length) {
  std::multimap<core::Duration, std::string> script{{length, "load off"}};
  for (const Episode& episode : episodes)
    script.insert({{episode.begins, episode.fault}, {episode.ends, episode.repair}});
  const core::Time start = experiment.now();
  experiment.start_users();
  for (const auto& [at, command] : script) {
    experiment.run_for(start + at - experiment.now());
    experiment.give(command);
  }
}

// Several readers ask for the last keys at once. Returns the last event before the final round: an
// earlier one lets a store repair what it reads.
std::uint64_t read_when_quiet(Experiment& experiment, Ledger& ledger) {
  experiment.run_for(8s);
  std::map<std::pair<std::string, core::NodeId>, Access> writes;
  for (const Access& access : ledger.accesses())
    if (!access.is_read() && writes.size() < 12)
      writes.emplace(std::pair(access.call.key, access.node), access);
  std::uint64_t quiet = 0;
  for (int round = 0; round < 2; ++round) {
    ledger.empty_caches();
    quiet = experiment.world().event_count();
    for (const auto& [name, write] : writes)
      for (int reader = 0; reader < 2; ++reader) ledger.read_again(write);
    experiment.run_for(2s);
  }
  return quiet;
}

bool has_separate_shards(const world::System& system) {
  return std::ranges::any_of(system.groups,
                             [](const world::Group& group) { return group.cluster_count() > 1; });
}

// Keys that nobody reads, such as one for each order, only cost the checker time.
void keep_read_keys(Accesses& accesses) {
  std::set<std::string> read;
  const auto reads = [](const Access& access) { return !core::is_overwrite(access.call.function); };
  for (const Access& access : accesses)
    if (reads(access)) read.insert(access.key);
  if (std::ranges::count(accesses, core::Function::txn,
                         [](const Access& a) { return a.call.function; }) == 0)
    std::erase_if(accesses, [&](const Access& access) { return !read.contains(access.key); });
}

// The last access before the read that has written or seen a newer value; null if there is none.
const Access* proof_of_staleness(const Accesses& accesses, const Access& read, bool by_same_user) {
  const Access* proof = nullptr;
  std::set<std::string> newer;
  for (const Access& other : accesses) {
    if (other.key != read.key || other.store != read.store || other.began > read.ended) continue;
    if (!other.is_read() && read.has_returned(other.call.value)) {
      proof = nullptr;
      newer.clear();
      continue;
    }
    if (!other.is_read()) newer.insert(other.call.value);
    const bool counts = other.is_ok() && other.last_event < read.first_event &&
                        (!by_same_user || other.call.process == read.call.process);
    if (counts &&
        (!other.is_read() || (proof == nullptr && newer.contains(other.result.value.value_or("")))))
      proof = &other;
  }
  return proof;
}

std::string describe_anomaly(const Accesses& accesses, const Access& read,
                             const check::Verdict& verdict, Promise promise) {
  if (promise == Promise::convergent)
    return "Long after the last write, users read different values of " + read.key + ".";
  if (promise == Promise::linearizable && read.result.value && !read.result.siblings.empty())
    return "A user read " + std::to_string(read.result.siblings.size() + 1) +
           " conflicting values of " + read.key + " at once.";
  const bool is_session =
      promise == Promise::read_your_writes || promise == Promise::monotonic_reads;
  const Access* const proof =
      read.is_read() && read.is_ok() ? proof_of_staleness(accesses, read, is_session) : nullptr;
  if (proof == nullptr)
    return "The history is not " + core::text(promise) + ": " +
           core::abbreviate(verdict.reason, 200) + ".";
  return "A user read an old " + read.key +
         (read.cache.empty() ? "" : " from " + wording::group(read.cache)) + ", " +
         wording::time(read.ended - proof->ended) +
         (proof->call.process == read.call.process ? " after having " : " after another had ") +
         (proof->is_read() ? "seen" : "written") + " a newer one.";
}

// The weaker promises are defined only for plain reads and writes. With counters, sets or transactions,
// they are kept if the history is even linearizable.
check::Verdict check_history(const check::History& history, Promise promise) {
  using Answer = check::Verdict::Answer;
  check::Verdict verdict;
  try {
    verdict = check::check_promise(history, promise, check::Model::kv,
                                   {.configurations = 10'000, .smallest = false});
  } catch (const check::BadHistory& bad) {
    verdict.answer = Answer::unknown;
    verdict.reason = bad.what();
  }
  const bool is_weaker = promise != Promise::linearizable && promise != Promise::serializable;
  if (verdict.answer == Answer::unknown && is_weaker &&
      check_history(history, Promise::linearizable).answer == Answer::kept)
    return {};
  return verdict;
}

ConsistencyResult try_episodes(Experiment experiment, Promise promise,
                               const std::vector<Episode>& episodes, core::Duration length) {
  Ledger ledger(experiment);
  play(experiment, episodes, length);
  std::optional<std::uint64_t> quiet;
  if (promise == Promise::convergent) quiet = read_when_quiet(experiment, ledger);
  ConsistencyResult result{.run =
                               experiment.evidence("A search for stale reads", experiment.now())};
  if (!ledger.violation().empty())
    return {.is_broken = true,
            .sentence = "An invariant is violated: " + ledger.violation() + ".",
            .run = result.run};
  const outcome::Requests requests = experiment.requests(core::kStart, experiment.now());
  if (promise == Promise::serializable && episodes.empty() && requests.failed > 0 &&
      has_separate_shards(experiment.system()))
    return {.is_broken = true,
            .sentence = "Transactions are refused" + wording::because(requests.reason),
            .run = result.run};
  Accesses accesses = ledger.accesses();
  keep_read_keys(accesses);
  const check::Verdict verdict = check_history(history_of(accesses, quiet), promise);
  if (verdict.answer == check::Verdict::Answer::unknown)
    return {.sentence = verdict.reason, .run = result.run};
  result.runs = 1;
  result.reads = std::ranges::count_if(accesses, [&](const Access& access) {
    if (promise == Promise::serializable)
      return access.is_ok() && access.call.function == core::Function::txn;
    const bool has_met_value =
        access.result.outcome == core::Outcome::failed && access.result.reason.empty();
    return (access.is_ok() && access.result.value) || has_met_value;
  });
  if (verdict.answer == check::Verdict::Answer::kept) return result;
  const Access& read = accesses[std::min(verdict.operation, accesses.size() - 1)];
  result.is_broken = true;
  result.sentence = describe_anomaly(accesses, read, verdict, promise);
  result.store = read.store;
  result.cache = read.cache;
  result.run = experiment.evidence("A run that is not " + core::text(promise), read.ended);
  auto& commands = result.run.commands;
  const auto is_later = [&](const auto& command) { return command.first > result.run.focus; };
  commands.emplace(
      std::ranges::find_if(commands, is_later), result.run.focus,
      world::command_text(world::MarkCommand{.text = "the anomaly shows at the key " + read.key}));
  return result;
}

// The first seed has no faults.
ConsistencyResult try_seed(Runner& runner, const Design& design, std::uint64_t seed, bool shrinks) {
  const Experiment start(runner, contended_system(design, seed), seed);
  const Promise promise = kPromises[static_cast<std::size_t>(*design.requirements.consistency)];
  const core::Duration length = spans_regions(start.system()) ? 16s : 5s;
  const std::vector<Episode> episodes =
      seed == 1 ? std::vector<Episode>() : draw_episodes(start.world(), length, seed);
  ConsistencyResult result = try_episodes(start, promise, episodes, length);
  if (!result.is_broken || !shrinks) return result;
  const std::vector<std::size_t> needed =
      check::delta_debug(episodes.size(), [&](const std::vector<std::size_t>& kept) {
        std::vector<Episode> fewer;
        for (const std::size_t i : kept) fewer.push_back(episodes[i]);
        const ConsistencyResult smaller = try_episodes(start, promise, fewer, length);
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

ConsistencyResult search_consistency(Runner& runner, const Design& design, std::size_t runs,
                                     bool shrinks) try {
  ConsistencyResult total;
  // Batches grow, since most anomalies show early.
  for (std::uint64_t first = 1; first <= runs; first = 2 * first + 1) {
    std::vector<std::uint64_t> seeds(std::min(first + 1, runs - first + 1));
    std::iota(seeds.begin(), seeds.end(), first);
    for (const ConsistencyResult& result : runner.map(
             seeds, [&](std::uint64_t seed) { return try_seed(runner, design, seed, false); })) {
      if (result.is_broken)
        return shrinks ? try_seed(runner, design, result.run.seed, true) : result;
      total.runs += result.runs;
      total.reads += result.reads;
      total.run = result.run;
      if (!result.sentence.empty()) total.sentence = result.sentence;
    }
  }
  return total;
} catch (const guide::BadLab& bad) {
  const bool needs_transactions = design.requirements.consistency == Consistency::serializable;
  return {.sentence =
              needs_transactions ? "the users cannot run transactions on this system" : bad.what()};
}

}  // namespace review
