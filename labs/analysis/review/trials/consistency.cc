#include "labs/analysis/review/trials/consistency.h"

#include "labs/analysis/check/promise.h"
#include "labs/analysis/review/handbook.h"
#include "labs/analysis/review/runs/groups.h"
#include "labs/analysis/review/runs/ledger.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using namespace std::chrono_literals;
using check::Promise;

constexpr std::array kPromises{Promise::convergent,       Promise::monotonic_reads,
                               Promise::read_your_writes, Promise::causal,
                               Promise::linearizable,     Promise::serializable};

// Throws guide::BadLab if transactions are needed, and the system has none.
world::System system_for_checker(const Design& design, std::uint64_t seed) {
  const auto& known = handbook().users;
  world::System system = contended_system(design, seed);
  for (world::Group& users : system.groups) {
    if (!is_active(users) || design.requirements.consistency != Consistency::serializable) continue;
    const bool has_statements =
        std::ranges::any_of(users.connections, [](const core::Connection& to) {
          return to.offer.operations.contains(core::Function::statements);
        });
    change_settings(users, has_statements ? known.statements : known.transactions);
  }
  return system;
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

Finding try_episodes(Experiment& experiment, Promise promise,
                     const std::vector<Episode>& episodes) {
  Ledger ledger(experiment);
  play(experiment, episodes);
  std::optional<std::uint64_t> quiet;
  if (promise == Promise::convergent) quiet = read_when_quiet(experiment, ledger);
  Finding result{.run = experiment.evidence("A search for stale reads", experiment.now())};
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
  Accesses accesses = quiet ? ledger.accesses() : ledger.accesses_as_promised();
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

}  // namespace

Finding search_consistency(Runner& runner, const Design& design, std::size_t runs,
                           bool shrinks) try {
  const Promise promise = kPromises[static_cast<std::size_t>(*design.requirements.consistency)];
  const auto judge = [&](Experiment& experiment, const std::vector<Episode>& episodes) {
    return try_episodes(experiment, promise, episodes);
  };
  return run_search(runner,
                    {.system = [&](std::uint64_t seed) { return system_for_checker(design, seed); },
                     .judge = judge,
                     .runs = runs,
                     .shrinks = shrinks,
                     .longest_wait = design.assumptions.longest_run});
} catch (const guide::BadLab& bad) {
  const bool needs_transactions = design.requirements.consistency == Consistency::serializable;
  return {.sentence =
              needs_transactions ? "the users cannot run transactions on this system" : bad.what()};
}

}  // namespace review
